import assert from "node:assert/strict";
import { problem, ProblemError, type ServiceRef } from "../../../base/mod.ts";
import { RecordingLogger, VirtualClock } from "../../../sim/mod.ts";
import { Bus } from "../../runtime/context/bus.ts";
import type { Deployer } from "../../engine/deploy/deployer.ts";
import type { Isolation } from "../../runtime/fencing/isolation.ts";
import { keepHouse } from "../../engine/reconcile/housekeeping.ts";
import type { ReconcileContext } from "../../engine/reconcile/reconcile_context.ts";

function claimOf(service: string, key: string) {
  const holder = { namespace: "default", service, instance: "web-0", epoch: 1, at: "then" };
  return { kind: "tcp", key, holder };
}

/** A host with a claim of a service whose graph is damaged, and one of a service that is gone. */
function hostWithClaims(clock: VirtualClock, freed: string[]): ReconcileContext {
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
      observers: () => Promise.resolve([]),
      claims: () => ({
        list: () => Promise.resolve([claimOf("broken", "80"), claimOf("gone", "81")]),
        free: (_kind: string, key: string) => Promise.resolve(void freed.push(key)),
      }),
    },
  } as unknown as ReconcileContext;
}

Deno.test("keepHouse() frees what nobody has any more, and leaves alone what a damaged service may have", async () => {
  const clock = new VirtualClock();
  const freed: string[] = [];
  const context = hostWithClaims(clock, freed);
  const deployer = { isUnderway: () => false } as unknown as Deployer;
  const isolation = { problem: undefined, consider() {} } as unknown as Isolation;
  const ended = new AbortController();
  const ticks = { only: (signal: AbortSignal) => clock.sleep(20_000, signal).catch(() => {}) };
  const running = keepHouse(context, deployer, isolation, ticks, ended.signal);
  await clock.advance(200_000);
  assert.deepEqual([...new Set(freed)], ["81"]);
  ended.abort();
  await clock.advance(5_000);
  await running;
});
