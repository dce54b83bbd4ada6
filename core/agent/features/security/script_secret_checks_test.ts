import { deepEqual } from "node:assert/strict";
import { type CapabilityFields, ownCapabilities } from "../../../base/mod.ts";
import { Call, type Clout, type Value } from "../../../clout/mod.ts";
import type { Instance } from "../../../plan/mod.ts";
import type { Store } from "../../../store/mod.ts";
import { olderSecretHosts } from "./secret_use_checks.ts";

const hosts: Record<string, CapabilityFields> = { current: ownCapabilities, older: {} };

async function refusedHosts(input: Value): Promise<(string | undefined)[]> {
  const create = { implementation: { primary: "a.sh" }, inputs: new Map([["PASSWORD", input]]) };
  const interfaces = new Map([["standard", { operations: new Map([["create", create]]) }]]);
  const vertexes = new Map([["db", {
    id: "db",
    types: [],
    properties: new Map(),
    interfaces,
    edges: [],
  }]]);
  const clout = { service: { policies: [] }, vertexes } as unknown as Clout;
  const instances = Object.keys(hosts).map((
    host,
  ) => ({ host, vertex: "db", want: "running" } as Instance));
  const host = (name: string) => ({ read: () => Promise.resolve({ name, ...hosts[name] }) });
  const problems = await olderSecretHosts({ host } as unknown as Store, { clout, instances });
  return problems.map(({ where }) => where?.host);
}

Deno.test("an older agent is refused only for a service whose scripts read secrets", async () => {
  deepEqual(await refusedHosts(new Call("secret", ["password"])), ["older"]);
  deepEqual(await refusedHosts("plain"), []);
});
