import { match } from "node:assert/strict";
import { VirtualClock } from "../../../../sim/mod.ts";
import { DiskPressure } from "./disk_pressure.ts";

Deno.test("the users of a full disk are measured again after data is set aside", async () => {
  const clock = new VirtualClock();
  let name = "service shop";
  const pressure = new DiskPressure(
    { clock, host: "h1", options: { hostName: "h1" } },
    () => Promise.resolve([{ name, amount: 95 }]),
  );
  const details = async (setAsideCount) => {
    const check = () => pressure.failuresOf([{ at: "/", used: 95, total: 100 }], setAsideCount);
    check();
    await clock.advance(1);
    return Object.values(check())[0].details;
  };
  match(await details(0), /service shop/);
  name = "set-aside data";
  match(await details(0), /service shop/);
  match(await details(1), /set-aside data/);
});
