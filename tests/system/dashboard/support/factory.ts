/**
 * Fixture of a large cluster: 300 hosts in twelve racks, 1,000 services and about 7,000 processes, generated from a
 * seed.
 */
import type { CauseView, EventSummaryView, OverviewHost } from "../../../../core/api/mod.ts";
import { minutesAgo, type Scene, type SceneNode, type SceneService } from "./scene.ts";

const racks = 12;
const hostsInRack = 25;
const wanted = 1_000;
const things = ["ad", "chat", "feed", "file", "image", "invoice", "log", "order", "page", "pay"]
  .concat(["price", "search", "stock", "tax", "user"]);
const parts = ["cache", "gate", "hook", "index", "queue", "store", "sync", "web"];

export interface FactorySizes {
  readonly seed?: number;
  readonly services?: number;
}

/** Returns a seeded random number generator (Mulberry32). */
function randomOf(seed: number): () => number {
  let state = seed;
  return () => {
    state = state + 0x6d2b79f5 | 0;
    let mixed = Math.imul(state ^ state >>> 15, 1 | state);
    mixed = mixed + Math.imul(mixed ^ mixed >>> 7, 61 | mixed) ^ mixed;
    return ((mixed ^ mixed >>> 14) >>> 0) / 2 ** 32;
  };
}

export function factory({ seed = 7, services = wanted }: FactorySizes = {}): Scene {
  const random = randomOf(seed);
  const hosts = Array.from({ length: racks * hostsInRack }, (_, at): OverviewHost => {
    const [rack, place] = [Math.floor(at / hostsInRack) + 1, at % hostsInRack + 1];
    const name = `h${String(rack).padStart(2, "0")}-${String(place).padStart(2, "0")}`;
    const isDead = name === "h06-13";
    return {
      name,
      address: `10.0.${rack}.${place}`,
      labels: { rack: `r${rack}`, ssd: String(random() < 0.5) },
      ...isDead
        ? { liveness: "dead" }
        : { load: { cpu: random(), memory: random() * 0.8, disk: 0.2 + random() * 0.66 } },
    };
  });
  const alive = hosts.filter(({ liveness }) => !liveness);
  const generated = Array.from({ length: services }, (_, at): SceneService => {
    const thing = things[at % things.length];
    const part = parts[Math.floor(at / things.length) % parts.length];
    const round = Math.floor(at / things.length / parts.length);
    const count = [1, 2, 3, 4, 6, 12, 30][Math.floor(random() ** 2 * 7)];
    // Most services are confined to a few racks.
    const from = Math.floor(random() * alive.length);
    const spread = random() < 0.3 ? alive.length : 60;
    const on = Array.from(
      { length: count },
      () => alive[(from + Math.floor(random() * spread)) % alive.length].name,
    );
    const node: SceneNode = {
      on,
      ...at < 2 &&
        { overrides: Object.fromEntries(on.slice(0, 2).map((_, index) => [index, full])) },
      ...at > 1 && at < 24 && { overrides: { 0: { state: "waits", phase: "starting" } } },
    };
    return { name: `${thing}-${part}${round ? `-${round + 1}` : ""}`, nodes: { [part]: node } };
  });
  return { cluster: "factory", hosts, services: generated, causes: causesOf(generated), stories };
}

const logLine = "cannot open the index: No space left on device";
const full = {
  state: "failed",
  since: minutesAgo(26),
  reason: "It ended with exit code 1",
} as const;

function causesOf(services: readonly SceneService[]): CauseView[] {
  const failed = services.flatMap(({ name, nodes }) =>
    Object.entries(nodes).flatMap(([node, { on, overrides = {} }]) =>
      on.flatMap((host, index) =>
        overrides[index]?.state === "failed"
          ? [{ ref: { namespace: "default", service: name }, id: `${node}-${index}`, host }]
          : []
      )
    )
  );
  return [
    {
      id: "instances-full",
      kind: "instances",
      title: `${
        failed.map(({ ref }) => ref.service).slice(0, 1)
      } and others have failed on ${failed.length} hosts`,
      since: minutesAgo(26),
      reason: "Each ended with exit code 1",
      log: [logLine],
      failed,
      count: failed.length,
      waiting: [],
      command: `khutulun why ${failed[0]?.ref.service}/${failed[0]?.id}`,
    },
    {
      id: "host-dead",
      kind: "host",
      title: "h06-13 is down",
      since: minutesAgo(27),
      reason: "Its instances have moved to other hosts.",
      fix: "Start h06-13. If it will not return: khutulun host lost h06-13 --confirm",
      log: [],
      failed: [],
      count: 0,
      waiting: [],
      host: "h06-13",
      command: "khutulun host show h06-13",
    },
  ];
}

const stories: readonly EventSummaryView[] = [
  {
    id: "2",
    at: minutesAgo(26),
    state: "failed",
    title: "index of search-index failed",
    more: [logLine],
  },
  {
    id: "1",
    at: minutesAgo(27),
    state: "failed",
    title: "h06-13 is down",
    more: [],
    host: "h06-13",
  },
];
