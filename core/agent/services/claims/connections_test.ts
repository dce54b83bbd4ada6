import assert from "node:assert/strict";
import { parseConnections } from "./connections.ts";

Deno.test("parseConnections() distinguishes open from closed connections, and skips listeners and other ports", () => {
  const line = (ends: string, state: string) =>
    `   0: ${ends} ${state} 00000000:00000000 00:00000000 00000000     0        0 12 1 0`;
  const text = [
    "  sl  local_address rem_address   st tx_queue rx_queue tr tm->when retrnsmt   uid  timeout inode",
    line("0200000A:1F90 00000000:0000", "0A"),
    line("0200000A:1F90 0300000A:C001", "01"),
    line("0200000A:1F90 0300000A:C002", "06"),
    line("0200000A:C003 0300000A:1F90", "01"),
    "",
  ].join("\n");
  assert.deepEqual(parseConnections(text, new Set([8080])), [
    { ends: "0200000A:1F90 0300000A:C001", isOpen: true },
    { ends: "0200000A:1F90 0300000A:C002", isOpen: false },
  ]);
});
