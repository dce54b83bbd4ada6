import assert from "node:assert/strict";
import { modelLanguage } from "../../../../tests/support/simulation/simulated_host.ts";
import { jsonToClout } from "../../../clout/mod.ts";
import type { Instance } from "../../../plan/mod.ts";
import type { HostFacts } from "../../../plugin/mod.ts";
import { type PinnedPlugin, PluginResolver } from "../packages/plugin_resolver.ts";
import type { ServiceSnapshot } from "./built_item.ts";
import { buildItems } from "./items.ts";

const type = (name: string) => `org.khutulun:1.0::${name}`;

/** A node with a mesh socket, optionally inside another node. */
function node(id: string, kind: string, target = "", mesh = true) {
  const edge = {
    ...{ name: "inside", index: 0, target, capability: "enterable" },
    ...{ types: [type("Inside"), type("Dependency")], metadata: { "khutulun.follows": "target" } },
  };
  const parts = { types: [type(kind)], properties: { mesh }, edges: target ? [edge] : [] };
  return { id, name: id, index: 0, count: 1, ...parts };
}

function snapshotOf(
  vertexes: readonly ReturnType<typeof node>[],
  instances: readonly Partial<Instance>[],
): ServiceSnapshot {
  return {
    ref: { namespace: "default", service: "shop" },
    clout: jsonToClout({ format: 1, vertexes }),
    instances: instances.map((each) => ({ index: 0, want: "running", claims: [], ...each })),
    ...{ addresses: new Map(), attributes: new Map(), owned: new Map() },
    resolver: new PluginResolver([{
      manifest: {
        name: "all",
        realises: { nodes: vertexes.flatMap(({ types }) => types), edges: [] },
      },
    } as unknown as PinnedPlugin]),
    evaluate: modelLanguage.evaluate,
    nameOf: (id: string) => id,
  } as unknown as ServiceSnapshot;
}

const host = { id: "alpha", paths: { runtime: "/run/khutulun" } } as HostFacts;

Deno.test("buildItems() gives a program a mesh socket on its host, or in a container that also has one", () => {
  const vertexes = [
    node("alone", "Process"),
    node("box", "Container", "pod"),
    node("job", "Process", "box"),
    node("pod", "Pod"),
    node("quiet", "Container", "", false),
    node("visitor", "Process", "quiet"),
  ];
  const instances = vertexes.map(({ id }) => ({ id: `${id}-0`, vertex: id, host: "alpha" }));
  const built = buildItems(snapshotOf(vertexes, instances), host);
  const sockets = built.map(({ item, socket }) => [item.id, socket?.path, socket?.seenAt]);
  assert.deepEqual(sockets.filter(([, path]) => path !== undefined), [
    ["alone-0", "/run/khutulun/mesh/alone-0/socket", "/run/khutulun/mesh/alone-0/socket"],
    ["box-0", "/run/khutulun/mesh/box-0/inside/socket", "/run/khutulun/socket"],
    ["job-0", "/run/khutulun/mesh/box-0/inside/job-0", "/run/khutulun/job-0"],
  ]);
  assert.deepEqual(built.find(({ item }) => item.id === "box-0")!.item.properties, {
    environment: { KHUTULUN_MESH: "/run/khutulun/socket" },
    mesh: true,
    mesh_directory: "/run/khutulun/mesh/box-0/inside",
  });
});

Deno.test("buildItems() distinguishes a moved instance from a deleted instance", () => {
  const left = { id: "db-0", vertex: "db", host: "alpha", epoch: 1, want: "absent" } as const;
  const moved = (other: Partial<Instance>) =>
    buildItems(
      snapshotOf([node("db", "Software")], [left, { ...left, host: "beta", ...other }]),
      host,
    )
      .map(({ item }) => item.isMoved);
  assert.deepEqual(moved({ epoch: 2, want: "running" }), [true]);
  assert.deepEqual(moved({ epoch: 2 }), [true]);
  assert.deepEqual(moved({ epoch: 0 }), [undefined]);
});

Deno.test("buildItems() does not change a moved instance when its old entry leaves the graph", () => {
  const web = {
    ...node("web", "Process"),
    types: ["org.khutulun:1.1::Process", type("Process")],
    properties: { user: "web" },
  };
  const now = { id: "web-0", vertex: "web", host: "alpha", epoch: 2 };
  const left = { ...now, host: "beta", epoch: 1, want: "absent" };
  const itemOf = (instances) =>
    buildItems(snapshotOf([web], instances), { ...host, paths: { data: "/data" } })[0].item;
  assert.deepEqual(itemOf([now]).properties.visible_paths, ["/data/web-0"]);
  for (const [slot, oldSlot] of [[undefined, "web-0b"], ["web-0b", undefined]]) {
    assert.deepEqual(
      itemOf([{ ...left, slot: oldSlot }, { ...now, slot }]),
      itemOf([{ ...now, slot }]),
    );
  }
});
