import assert from "node:assert/strict";
import { problem, ProblemError } from "../../../base/mod.ts";
import { VirtualClock } from "../../../sim/mod.ts";
import { askOwned } from "./owned_resources.ts";

const ref = { namespace: "default", service: "shop" };
const api = { host: "10.0.0.1", port: 7947 };

Deno.test("askOwned() uses one timeout for all hosts, and tolerates hosts that fail", async () => {
  const clock = new VirtualClock();
  const owned = [`unit:web.service`];
  const answers: Record<string, () => Promise<unknown>> = {
    quick: () => Promise.resolve([{ ref, instance: "web-0", owned }]),
    older: () => Promise.reject(new ProblemError(problem("API_NOT_FOUND", { what: "older" }))),
  };
  const context = {
    host: "self",
    clock,
    own: {
      ledger: {
        services: () => Promise.resolve([ref]),
        of: () => Promise.resolve(new Map([["web-1", owned]])),
      },
    },
    membership: { liveness: () => "alive", api: () => api },
    peers: {
      of: ({ id }: { id: string }) => ({ owned: answers[id] ?? (() => new Promise(() => {})) }),
    },
  } as unknown as Parameters<typeof askOwned>[0];
  const silent = Array.from({ length: 100 }, (_, index) => `silent-${index}`);
  const beganMs = clock.monotonicMs();
  const found = await clock.run(askOwned(context, ["quick", "older", ...silent, "self"], {}));
  assert.deepEqual(found("quick", "shop", "web-0"), owned);
  assert.deepEqual(found("self", "shop", "web-1"), owned);
  assert.deepEqual(found("silent-1", "shop", "web-1"), []);
  assert.equal(clock.monotonicMs() - beganMs, 2_000);
});
