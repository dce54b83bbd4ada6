import { deepEqual, equal } from "node:assert/strict";
import { Pauses } from "./pauses.ts";

Deno.test("a check that fails during a pause is repeated after it, and other failures count", async () => {
  const [pauses, ref] = [new Pauses(), { namespace: "default", service: "shop" }];
  const [timeout, thaw] = [Promise.withResolvers(), Promise.withResolvers()];
  let runs = 0;
  const checked = pauses.check(
    ref,
    () => ++runs === 1 ? timeout.promise : Promise.resolve({ ok: true }),
  );
  void pauses.during(ref, () => thaw.promise);
  timeout.resolve({ ok: false });
  const failing = () => Promise.resolve({ ok: false });
  deepEqual(await pauses.check({ ...ref, service: "other" }, failing), { ok: false });
  equal(runs, 1);
  thaw.resolve();
  deepEqual(await checked, { ok: true });
  deepEqual(await pauses.check(ref, failing), { ok: false });
});
