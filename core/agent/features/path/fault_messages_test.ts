import assert from "node:assert/strict";
import { describeFailures } from "./fault_messages.ts";

Deno.test("a network between an IPv4 host and an IPv6 host is reported as a known cause", () => {
  const check = {
    ...{ kind: "network", key: "k", services: [], host: "h2", to: { host: "10.60.1.2", port: 9 } },
    mixedAddresses: ["fd00::1", "10.0.0.2"],
  };
  const [fault] = describeFailures("h1", [{ check, failure: { outcome: "silent" } }]);
  assert.match(fault.why, /fd00::1 and 10\.0\.0\.2, but a network cannot span IPv4 and IPv6/);
  assert.equal(fault.isSymptom, undefined);
});
