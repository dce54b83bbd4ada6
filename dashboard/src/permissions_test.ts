import assert from "node:assert/strict";
import { hasRole } from "./permissions.ts";

Deno.test("hasRole() gives each role its actions, and a deployer's only in her confined namespaces", () => {
  const rights = (board: Parameters<typeof hasRole>[0], namespace = "shop") =>
    (["operator", "deployer", "admin"] as const).filter((role) => hasRole(board, role, namespace));
  assert.deepEqual(rights({ role: "administrator" }), ["operator", "deployer", "admin"]);
  assert.deepEqual(rights({ role: "reader" }), []);
  assert.deepEqual(rights({ role: "reader", context: { role: "viewer" } }), []);
  assert.deepEqual(rights({ role: "reader", context: { role: "operator" } }), ["operator"]);
  const deployer = { role: "reader", context: { role: "deployer", deploysIn: ["shop"] } } as const;
  assert.deepEqual(rights(deployer), ["operator", "deployer"]);
  assert.deepEqual(rights(deployer, "blog"), ["operator"]);
});
