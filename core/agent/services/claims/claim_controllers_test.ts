import assert from "node:assert/strict";
import { problem, ProblemError, type ServiceRef } from "../../../base/mod.ts";
import { RecordingLogger, VirtualClock } from "../../../sim/mod.ts";
import type { Deployer } from "../../engine/deploy/deployer.ts";
import type { EngineContext } from "../../engine/engine_context.ts";
import { Bus } from "../../runtime/context/bus.ts";
import { claimReviewController } from "./claim_controllers.ts";

function claimOf(service: string, key: string) {
  const holder = { namespace: "default", service, instance: "web-0", epoch: 1, at: "then" };
  return { kind: "tcp", key, holder };
}

/** A host with one claim of a service whose graph is damaged, and one claim of a deleted service. */
function hostWithClaims(clock: VirtualClock, freed: string[]): EngineContext {
  const nothing = () => Promise.resolve(undefined);
  const listed = ({ service }: ServiceRef) =>
    service === "broken"
      ? Promise.reject(
        new ProblemError(problem("STATE_DAMAGED", { what: "A file cannot be understood" })),
      )
      : nothing();
  return {
    clock,
    bus: new Bus(),
    host: "alpha",
    logger: new RecordingLogger(),
    membership: { liveness: () => "alive" },
    listeners: { find: () => Promise.resolve([]) },
    own: {
      ledger: { of: () => Promise.resolve(new Map()), services: () => Promise.resolve([]) },
    },
    store: {
      listeners: () => ({ read: nothing, write: nothing }),
      asked: () => ({ listed: nothing }),
      graph: (ref: ServiceRef) => ({ listed: () => listed(ref), newest: nothing }),
      observed: () => ({ read: nothing }),
      claims: () => ({
        list: () => Promise.resolve([claimOf("broken", "80"), claimOf("gone", "81")]),
        free: (_kind: string, key: string) => Promise.resolve(void freed.push(key)),
      }),
    },
  } as unknown as EngineContext;
}

Deno.test("the claim review frees the claims of a deleted service, and keeps those of a damaged service", async () => {
  const clock = new VirtualClock();
  const freed: string[] = [];
  const context = hostWithClaims(clock, freed);
  const deployer = { isUnderway: () => false } as unknown as Deployer;
  const controller = claimReviewController(context, deployer);
  for (let minute = 0; minute < 3; minute++) {
    await clock.advance(60_000);
    await controller.reconcile(undefined, new AbortController().signal);
  }
  assert.deepEqual([...new Set(freed)], ["81"]);
});
