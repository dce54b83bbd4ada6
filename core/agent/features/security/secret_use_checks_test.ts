import { deepEqual } from "node:assert/strict";
import { ownCapabilities } from "../../../base/mod.ts";
import { Call } from "../../../clout/mod.ts";
import { olderSecretHosts } from "./secret_use_checks.ts";

Deno.test("olderSecretHosts() refuses only an older host of a node with a secret argument or a dotted secret variable", async () => {
  const store = {
    host: (name) => ({ read: () => ({ name, ...name === "new" && ownCapabilities }) }),
  };
  const codes = async (properties, host) => {
    const vertex = {
      ...{ id: "web", name: "web", types: ["org.khutulun:1.0::Container"] },
      ...{ properties: new Map(Object.entries(properties)), interfaces: new Map(), edges: [] },
    };
    const clout = { vertexes: new Map([["web", vertex]]), service: { policies: [], groups: [] } };
    const instances = [{ vertex: "web", host }, { vertex: "other", host: "old" }];
    return (await olderSecretHosts(store, { clout, instances })).map(({ code }) => code);
  };
  const uses = [
    { command: ["serve", new Call("secret", ["key"])] },
    { secret_values: new Map([["app.key", "key"]]) },
  ];
  for (const properties of uses) {
    deepEqual(await codes(properties, "old"), ["AGENT_HOST_OLDER"]);
    deepEqual(await codes(properties, "new"), []);
  }
  deepEqual(await codes({ secret_values: new Map([["APP_KEY", "key"]]) }, "old"), []);
});
