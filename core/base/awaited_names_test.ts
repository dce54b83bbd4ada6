import assert from "node:assert/strict";
import { awaitedNames } from "./awaited_names.ts";

Deno.test("awaitedNames() omits a relationship whose target replica is also listed", () => {
  const edges = ["balancer-0.connection.0.web-0", "balancer-0.connection.0.a.web-1"];
  assert.deepEqual(awaitedNames(["web-0", edges[0], "a.web-1", edges[1]]), ["web-0", "a.web-1"]);
  const one = ["db-0", "web-0.connection.0", "cache-0.connection.0.db-1"];
  assert.deepEqual(awaitedNames(one), one);
});
