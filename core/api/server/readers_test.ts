import assert from "node:assert/strict";
import { fakeAgent, serveInMemory } from "../../../tests/support/fake_agent.ts";
import { declarations } from "../../agent/mod.ts";
import { type OperationName, operations, type OperationShape } from "../operations.ts";

const reader = { role: "reader", name: "wall", from: "10.0.0.9" } as const;

/** The operations whose declarations confirm that they are safe for a read-only context. */
const readable = (Object.keys(operations) as OperationName[]).filter((name) =>
  ["metrics", "viewer", "reader"].includes(declarations[name].access.role)
);

Deno.test("readers may call exactly the operations that are declared safe for readers", async () => {
  const agent = fakeAgent();
  const connection = serveInMemory(agent, { caller: reader });
  const open: string[] = [];
  for (const [name, shape] of Object.entries<OperationShape>(operations)) {
    if (name === "join") continue;
    const address = shape.path.replaceAll(/\{kind\}/g, "plugin").replaceAll(/\{\w+\}/g, "one");
    const body = shape.method === "GET" ? undefined : "{}";
    const answer = await connection.fetch(address, { method: shape.method, body });
    const text = answer.headers.get("content-type") === "text/event-stream"
      ? void await answer.body!.cancel()
      : await answer.text();
    if (!text?.includes("TRUST_ROLE_REFUSED")) open.push(name);
  }
  assert.deepEqual(open.sort(), [...readable].sort());
});

Deno.test("operations that readers may call change nothing", () => {
  for (const name of readable) {
    const { kind, method, isReading }: OperationShape = operations[name];
    assert.ok(kind !== "duplex" && (method === "GET" || isReading), name);
  }
});

Deno.test("readers may plan deployed services, but not their own templates or inputs", async () => {
  const agent = fakeAgent();
  const connection = serveInMemory(agent, { caller: reader });
  const ask = async (address: string, body: object) => {
    const init = { method: "POST", body: JSON.stringify(body) };
    return (await connection.fetch(address, init)).status;
  };
  const ref = { namespace: "default", service: "hello" };
  const ways = [
    (asked: object) => ask("/v1/service/default/hello/plan", asked),
    (asked: object) => ask("/v1/service/default/hello/script", asked),
    (asked: object) => ask("/v1/rehearsal", { ask: true, service: { ref, ...asked } }),
  ];
  for (const plan of ways) {
    assert.equal(await plan({}), 200);
    const handled = () =>
      agent.calls.filter(([name]) => !["trust.audit", "services.hasPrivateValues"].includes(name));
    const { length } = handled();
    assert.equal(await plan({ inputs: { path: "/etc/shadow" } }), 403);
    assert.equal(await plan({ template: { name: "hello" } }), 403);
    assert.equal(handled().length, length);
  }
});

Deno.test("status and board responses include the caller's role", async () => {
  for (const address of ["/v1/status", "/v1/board"]) {
    const roleFor = async (caller?: typeof reader) => {
      const answer = await serveInMemory(fakeAgent(), { caller }).fetch(address, {});
      return (await answer.json()).role;
    };
    assert.deepEqual([await roleFor(), await roleFor(reader)], ["administrator", "reader"]);
  }
});
