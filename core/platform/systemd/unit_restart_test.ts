import assert from "node:assert/strict";
import type { BusCall, ConnectBus } from "./bus.ts";
import { isUnitRestarting } from "./unit_restart.ts";

/** Returns a fake manager in which the unit of process 7 has a job of this type, or no job. */
function managerWith(jobType?: string) {
  let open = 0;
  const connect: ConnectBus = () => {
    open++;
    const call = ({ body = [], member, path }: BusCall) => {
      if (member === "GetUnitByPID") {
        return body[0] === 7
          ? Promise.resolve(["/unit/agent"])
          : Promise.reject(new Error("org.freedesktop.systemd1.NoUnitForPID"));
      }
      const values: Readonly<Record<string, unknown>> = {
        "/unit/agent Job": jobType ? [42, "/job/42"] : [0, "/"],
        "/job/42 JobType": jobType,
      };
      return Promise.resolve([[[], [values[`${path} ${body[1]}`]]]]);
    };
    const close = () => void open--;
    return Promise.resolve({
      closed: new Promise(() => {}),
      addMatch: async () => {},
      call,
      close,
    });
  };
  return { connect, open: () => open };
}

Deno.test("isUnitRestarting() is true for a restart job, and false for a stop job or no job", async () => {
  for (
    const [type, expected] of [["restart", true], ["stop", false], [undefined, false]] as const
  ) {
    const { connect, open } = managerWith(type);
    assert.equal(await isUnitRestarting(connect, "/bus", 7), expected, type);
    assert.equal(open(), 0);
  }
});

Deno.test("isUnitRestarting() rejects for a process outside any unit, and closes its connection", async () => {
  const { connect, open } = managerWith("restart");
  await assert.rejects(isUnitRestarting(connect, "/bus", 8), /NoUnitForPID/);
  assert.equal(open(), 0);
});
