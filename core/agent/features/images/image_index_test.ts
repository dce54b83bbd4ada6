import assert from "node:assert/strict";
import type { ImageLeaseSpec, StoredImageSpec } from "../../../store/mod.ts";
import { pruned, type PruningFacts } from "./image_index.ts";

const key = (source: string, node = "web") => ({ node, source, architecture: "x86_64" });

function image(
  source: string,
  requests: number[],
  parts: Partial<StoredImageSpec> = {},
): StoredImageSpec {
  const rest = { id: source, directory: source, format: "oci", host: "a", generation: 1 };
  return { ...key(source), ...rest, requests, ...parts };
}

const facts: PruningFacts = {
  host: "a",
  generation: 40,
  request: 30,
  history: [3, 29, 30],
  instances: [
    { id: "web-0", node: "web", host: "a", isActive: true },
    { id: "web-1", node: "web", host: "b", isActive: true },
    { id: "web-2", node: "web", host: "dead", isActive: false },
    { id: "db-0", node: "db", host: "b", isActive: false },
  ],
  needs: ["current", "building"].map((source) => ({
    key: key(source),
    isBuilt: true,
    item: { id: "web-0", revision: 1 },
  })),
  lost: new Set(["lost"]),
};

Deno.test("pruned() keeps an image while the history, a stopped node or a newer graph needs it", () => {
  const images = [
    image("expired", [1, 2]),
    image("in history", [2, 3]),
    image("current", [4]),
    image("lost", [29]),
    image("old of a stopped node", [4], { node: "db" }),
    image("of a stopped node", [5], { node: "db" }),
    image("of a removed node", [5], { node: "cache" }),
    image("of a newer graph", [], { node: "new", generation: 41 }),
  ];
  const kept = pruned({ images, leases: [] }, facts).images;
  assert.deepEqual(kept.map(({ source, requests }) => [source, requests]), [
    ["in history", [3]],
    ["current", [30]],
    ["of a stopped node", []],
    ["of a newer graph", []],
  ]);
});

Deno.test("pruned() drops an older image of the same name after its last instance is gone", () => {
  const images = [
    image("tag", [30], { id: "scaled down", instances: { "web-9": 1 } }),
    image("tag", [30], { id: "running", instances: { "web-1": 1 } }),
    image("tag", [30], { id: "newest", instances: {} }),
  ];
  assert.deepEqual(pruned({ images, leases: [] }, facts).images.map(({ id }) => id), [
    "running",
    "newest",
  ]);
});

Deno.test("pruned() revokes the leases of dead hosts, of obsolete builds and of interrupted exports", () => {
  const lease = (
    source: string,
    host: string,
    parts: Partial<ImageLeaseSpec> = {},
  ): ImageLeaseSpec => ({ ...key(source), host, generation: 40, ...parts });
  const kept = [lease("other", "b", { directory: "b" }), lease("next", "a", { generation: 41 })];
  const leases = [
    ...kept,
    lease("other", "dead"),
    lease("obsolete", "a"),
    lease("building", "a", { directory: "a" }),
  ];
  assert.deepEqual(pruned({ images: [], leases }, facts).leases, [...kept, lease("building", "a")]);
});
