import { deepEqual } from "node:assert/strict";
import { Deployer } from "../../core/agent/engine/deploy/deployer.ts";
import type { EngineContext } from "../../core/agent/engine/engine_context.ts";
import { fail, type ProblemCode } from "../../core/base/mod.ts";
import { SeededRandom, VirtualClock } from "../../core/sim/mod.ts";

/** Runs a change whose attempts fail with the given codes. Returns the codes that no attempt has reached. */
async function unreached(codes: ProblemCode[], shutdown = new AbortController()) {
  const clock = new VirtualClock();
  const asked = () => fail(codes.shift()!, { what: "Injected" });
  const store = { asked, observers: () => Promise.resolve([]) };
  const context = {
    clock,
    random: new SeededRandom(1),
    shutdown,
    store,
  } as unknown as EngineContext;
  await clock.run(
    new Deployer(context).restart({ namespace: "default", service: "shop" }, []).catch(String),
  );
  return codes;
}

Deno.test("conflicts over claims do not use up the retries for a conflict over the state", async () => {
  deepEqual(
    await unreached([...Array(6).fill("AGENT_CLAIM_HELD"), "STATE_CONFLICT", "STATE_IO"]),
    [],
  );
});

Deno.test("a shutdown ends the backoff after a conflict over a claim", async () => {
  const shutdown = new AbortController();
  shutdown.abort();
  deepEqual(await unreached(["AGENT_CLAIM_HELD", "STATE_IO"], shutdown), ["STATE_IO"]);
});
