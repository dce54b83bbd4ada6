import { deepEqual, equal, match } from "node:assert/strict";
import type { Clout, Vertex } from "../../clout/mod.ts";
import { mayHoldData } from "../instances/held_data.ts";
import { storageOf, withStorage } from "./storage.ts";

function node(id: string, more: Partial<Vertex> = {}): Vertex {
  const metadata = new Map([["khutulun.storage", "true"]]);
  const plain = { id, name: id, metadata, properties: new Map(), edges: [] };
  return { ...plain, ...more } as Vertex;
}

function graph(...all: Vertex[]): Clout {
  return { vertexes: new Map(all.map((each) => [each.id, each])) } as unknown as Clout;
}

Deno.test("a machine gets a storage directory, which holds data unless the machine is scratch", () => {
  const scratch = node("ci", { properties: new Map([["content", "scratch"]]) });
  const { vertexes } = withStorage(graph(node("vm"), scratch)).value;
  const found = ["vm", "ci"].map((id) => vertexes.get(storageOf(vertexes.get(id)!)!)!);
  deepEqual(found.map((it) => [it.id, mayHoldData(it)]), [["vm-storage", true], [
    "ci-storage",
    false,
  ]]);
});

Deno.test("a machine that already has a storage directory gets no second directory", () => {
  const once = withStorage(graph(node("vm"))).value;
  equal(withStorage(once).value, once);
});

Deno.test("an unrelated node with the name of a machine's storage directory causes an error", () => {
  const { problems } = withStorage(graph(node("vm"), node("vm-storage", { metadata: new Map() })));
  match(problems[0].fix!, /storage: vm-storage/);
});
