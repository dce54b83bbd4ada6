import assert from "node:assert/strict";
import { copy } from "./_examples.ts";
import { nameService } from "./dns_names.ts";

Deno.test("nameService() gives a DNS name to each node with a port, and to each of its replicas", () => {
  const web = [copy("web", 0, { ports: { http: 80 } }), copy("web", 1, { ports: { http: 81 } })];
  const { names, unnamed } = nameService({
    all: { web, job: [copy("job", 0)], none: [] },
    to: { web: [web[1]], job: [copy("job", 0)], none: [] },
  });
  assert.deepEqual([...names.keys()], ["web", "web-0", "web-1", "none"]);
  assert.deepEqual(names.get("web")?.copies.map(({ label }) => label), ["web-1"]);
  assert.deepEqual(names.get("web-0")?.copies.map(({ label }) => label), ["web-0"]);
  assert.equal(unnamed.size, 0);
});

Deno.test("nameService() converts node names to DNS labels, and omits labels that collide", () => {
  const ports = { http: 80 };
  const of = (...nodes: string[]) => {
    const all = Object.fromEntries(nodes.map((each) => [each, [copy(each, 0, { ports })]]));
    const { names, unnamed } = nameService({ all, to: all });
    return { names: [...names.keys()], unnamed: [...unnamed.keys()] };
  };
  assert.deepEqual(of("Web_Server"), { names: ["web-server", "web-server-0"], unnamed: [] });
  assert.deepEqual(of("a_b", "a.b", "c"), { names: ["c", "c-0"], unnamed: ["a_b", "a.b"] });
  assert.deepEqual(of("web", "web-0"), {
    names: ["web", "web-0-0"],
    unnamed: ["web", "web-0"],
  });
  assert.deepEqual(of("データ"), { names: [], unnamed: ["データ"] });
  assert.deepEqual(of("x".repeat(64)), { names: [], unnamed: ["x".repeat(64)] });
});
