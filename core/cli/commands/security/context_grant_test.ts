import assert from "node:assert/strict";
import { runInMemory } from "../../../../tests/support/cli/fake_environment.ts";
import { fakeAgent, serveInMemory } from "../../../../tests/support/fake_agent.ts";
import type { Grant } from "../../../base/mod.ts";

const contextFile = JSON.stringify({
  ...{ format: 1, name: "ann", cluster: { id: "0123", name: "home" }, endpoints: [] },
  ...{ authority: "", certificate: "", privateKey: "" },
});

/** Runs `context create`. The cluster has issued `ci` as a deployer in `shop`, and the user has a context `ann`. */
function create(line: string, grant?: Grant, files = {}) {
  const connection = serveInMemory(fakeAgent());
  const world = { connection, grant, files, contextFiles: { ann: contextFile } };
  return runInMemory(["context", "create", ...line.split(" ")], world);
}

Deno.test("context create rejects unknown roles and contradictory options", async () => {
  const cases = {
    "bob --role deployr": /Invalid value "deployr" for --role: use one of metrics, viewer/,
    "bob --namespace shop": /Cannot limit the role "admin"/,
    "bob --read-only --namespace shop": /Cannot limit the role "reader"/,
    "bob --read-only --role operator": /--read-only and --role operator/,
    "bob --role viewer --namespace Shop": /"Shop" is not a name/,
    "bob --role viewer --namespace shop --all-namespaces": /--namespace and --all-namespaces/,
  };
  for (const [line, message] of Object.entries(cases)) {
    const { code, stderr, written } = await create(line);
    assert.deepEqual([code, written.size], [2, 0], line);
    assert.match(stderr, message);
  }
});

Deno.test("context create widens the rights of an earlier context only if an option says so", async () => {
  for (const line of ["ci", "ci --role deployer"]) {
    const { code, stderr, written } = await create(line);
    assert.deepEqual([code, written.size], [2, 0], line);
    assert.match(stderr, /To keep the rights, add: --role deployer --namespace shop/);
  }
  assert.match((await create("ann", { role: "viewer" })).stderr, /add: --role viewer\./);
  assert.equal((await create("ann", { role: "admin" })).code, 0);
  const explicit = [
    "--role deployer --namespace shop",
    "--role deployer --all-namespaces",
    "--role admin",
  ];
  for (const options of explicit) assert.equal((await create(`ci ${options}`)).code, 0, options);
});

Deno.test("context create without a role renews a reader as a reader, and gives a new name the role admin", async () => {
  const cases = {
    "ann --pem ann": "reader",
    "ann --to new.json": "reader",
    "ann --to new.json --role admin": "admin",
    "bob --to new.json": "admin",
  };
  for (const [line, role] of Object.entries(cases)) {
    const files = { "ann/cert.pem": "" };
    const { code, stdout } = await create(line, { role: "reader" }, files);
    assert.deepEqual([code, /\b(read-only|reader)\b/.test(stdout)], [0, role === "reader"], line);
  }
});

Deno.test("a context with one namespace makes that namespace the default", async () => {
  const grant = { role: "viewer", namespaces: ["shop"] } as const;
  const firstCall = async (line: string) => {
    const agent = fakeAgent();
    const world = {
      contexts: { ann: serveInMemory(agent) },
      grant,
      contextFiles: { ann: contextFile },
    };
    await runInMemory(["--context", "ann", ...line.split(" ")], world);
    return agent.calls[0].slice(1);
  };
  assert.deepEqual(await firstCall("service show web"), [{ namespace: "shop", service: "web" }]);
  assert.deepEqual(await firstCall("service show blog/web"), [{
    namespace: "blog",
    service: "web",
  }]);
  assert.deepEqual(await firstCall("why shop/web"), ["web", "shop"]);
  assert.deepEqual(await firstCall("why web/web-0"), ["web/web-0", "shop"]);
  assert.deepEqual(await firstCall("template show web"), ["template", "web", "shop"]);
  assert.deepEqual(await firstCall("plugin show tcp"), ["plugin", "tcp", "common"]);
});
