import { deepEqual } from "node:assert/strict";
import { parseRoutes } from "./routes.ts";

Deno.test("a host's routes are listed largest first, without default routes", () => {
  const table = [
    "Iface\tDestination\tGateway\tFlags\tRefCnt\tUse\tMetric\tMask\tMTU\tWindow\tIRTT",
    "eth0\t00000000\t0102A8C0\t0003\t0\t0\t0\t00000000\t0\t0\t0",
    "tun0\t00000080\t00000000\t0001\t0\t0\t0\t00000080\t0\t0\t0",
    "eth0\t0002A8C0\t00000000\t0001\t0\t0\t0\t00FFFFFF\t0\t0\t0",
    "wg0\t0000300A\t00000000\t0001\t0\t0\t0\t0000F0FF\t0\t0\t0",
    "",
  ];
  deepEqual(parseRoutes(table.join("\n")), [{ destination: "10.48.0.0/12", device: "wg0" }, {
    destination: "192.168.2.0/24",
    device: "eth0",
  }]);
});
