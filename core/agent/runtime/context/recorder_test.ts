import assert from "node:assert/strict";
import { RecordingLogger, VirtualClock } from "../../../sim/mod.ts";
import type { StateEvent, Store } from "../../../store/mod.ts";
import { Bus } from "./bus.ts";
import type { AgentEvent } from "./events.ts";
import { Recorder } from "./recorder.ts";

Deno.test("record() writes an event's type, values and message, with the reason only in the message", async () => {
  const written: unknown[] = [];
  const append = (event: StateEvent) => Promise.resolve(written.push(event));
  const store = { events: { append } } as unknown as Store;
  const recorder = new Recorder({
    clock: new VirtualClock(),
    store,
    bus: new Bus(),
    logger: new RecordingLogger(),
  });
  const record = async (happening: AgentEvent) => {
    await recorder.record(happening);
    return written.pop();
  };
  const ref = { namespace: "default", service: "shop" };
  const data = { code: "WAIT_VALUE", why: "its port is not known" } as const;
  assert.deepEqual(await record({ ref, item: "web-0", request: 2, type: "pending", data }), {
    ...ref,
    item: "web-0",
    type: "pending",
    message: "web-0 is pending: its port is not known",
    data: { request: 2, code: "WAIT_VALUE" },
  });
  assert.deepEqual(await record({ ref, type: "deleted", data: {} }), {
    ...ref,
    type: "deleted",
    message: 'Deleted service "shop"',
  });
});
