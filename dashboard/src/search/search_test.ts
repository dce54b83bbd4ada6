import { deepEqual, equal } from "node:assert/strict";
import type { ConnectionView, InstanceView } from "../api/types.ts";
import { search, type SearchIndex } from "./search.ts";

const ref = { namespace: "staging", service: "shop" };
const instance = (id: string, more: Partial<InstanceView>): InstanceView => ({
  ...{ ref, id, type: "", host: "alpha", want: "running", phase: "ready", state: "ready" },
  ...{ plugin: "", claims: [], owned: [], attributes: {} },
  ...more,
} as InstanceView);

const known: SearchIndex = {
  board: {
    hosts: [{ name: "alpha", address: "10.0.7.11" }],
    services: [{ name: "shop", namespace: "staging" }, { name: "workshop" }],
  },
  instances: [
    instance("web-0", { runs: true, attributes: { pid: 4711 } }),
    instance("port-0", { attributes: { port: 22960 } }),
  ],
  connections: [{ ref, source: "web-0", target: "port-0" } as ConnectionView],
};
const found = (words: string) => search(words, known).map(({ kind, name }) => `${kind} ${name}`);

Deno.test("search() ranks an exact name above partial matches", () => {
  deepEqual(found("shop"), [
    "service staging/shop",
    "service workshop",
    "process staging/shop/web-0",
  ]);
  deepEqual(found("  "), []);
});

Deno.test("search() finds the owner of a port, an address or a pid", () => {
  deepEqual(found("http://10.0.7.11:22960"), ["port 22960"]);
  deepEqual(found("10.0.7"), ["host alpha"]);
  deepEqual(found("4711"), ["process staging/shop/web-0"]);
  const [{ detail: more, to }] = search("22960", known);
  equal(more, "reserved by staging/shop/web-0 on alpha");
  equal(to, "/service/staging/shop?at=web-0");
});
