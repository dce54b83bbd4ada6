import type { BoardHost } from "../../core/agent/services/overview/views.ts";
import type { ServiceSummary } from "../../core/agent/services/state/kept_summaries.ts";

const words = ["ad", "pay", "price", "page", "image", "chat", "user", "log", "file", "tax"];
const parts = ["gate", "web", "sync", "store", "cache", "hook", "queue", "index", "feed", "job"];

/**
 * Generates the service summaries of a large cluster with racks. One host is down, with two instances that cannot fail
 * over, and five instances of two services have run out of space.
 */
export function largeCluster(
  { hosts, services, processes }: {
    readonly hosts: number;
    readonly services: number;
    readonly processes: number;
  },
): { readonly hosts: BoardHost[]; readonly summaries: ServiceSummary[] } {
  const names = Array.from({ length: hosts }, (_, index) => {
    const [rack, place] = [Math.floor(index / 25) + 1, index % 25 + 1];
    return { name: `h${pad(rack)}-${pad(place)}`, address: `10.0.${rack}.${place}`, rack };
  });
  const down = names[Math.floor(hosts / 2)].name;
  const found = names.map(({ name, address, rack }, index): BoardHost => ({
    name,
    address,
    labels: { rack: `r${rack}` },
    ...(name === down
      ? { liveness: "dead" }
      : { load: { cpu: part(index * 7), memory: part(index * 13), disk: part(index * 29) } }),
  }));
  const alive = names.filter(({ name }) => name !== down);
  const summaries = Array.from({ length: services }, (_, index): ServiceSummary => {
    const kind = parts[index % parts.length];
    const service = `${words[Math.floor(index / 10) % words.length]}-${kind}-${
      Math.floor(index / 100)
    }`;
    const copies = Math.floor(processes * (index + 1) / services) -
      Math.floor(processes * index / services);
    const on = Array.from(
      { length: copies },
      (_, copy) => alive[(index * 17 + copy * 3) % alive.length].name,
    );
    const ref = { namespace: "default", service };
    const view = { ref, template: kind, generation: 1, changed: "2026-01-02T03:04:05.000Z" };
    const standing = standingOf(index, kind, on, down);
    const phase = standing.troubles.length > 0 ? "failed" : "ready";
    return { view: { ...view, phase, ready: copies, wanted: copies }, hosts: [], standing };
  });
  return { hosts: found, summaries };
}

function standingOf(
  index: number,
  node: string,
  on: readonly string[],
  down: string,
): ServiceSummary["standing"] {
  const failing = [3, 2][index] ?? 0;
  if (failing > 0) {
    return {
      copies: { ready: { [node]: on.slice(failing) }, failed: { [node]: on.slice(0, failing) } },
      troubles: on.slice(0, failing).map((host, copy) => ({
        ...{ id: `${node}-${copy}`, host, how: "failed", isProgram: true },
        ...{ reason: "It ended with exit code 1", exitCode: 1, since: "2026-01-02T03:04:05.000Z" },
        log: [`${copy}: cannot open the index: No space left on device`],
      })),
    };
  }
  if (index === 5 || index === 6) {
    return {
      copies: { ready: { [node]: on.slice(1) }, waits: { [node]: [down] } },
      troubles: [{ id: `${node}-0`, host: down, how: "lost", isProgram: true, hasData: true }],
    };
  }
  return { copies: { ready: { [node]: on } }, troubles: [] };
}

const pad = (number: number) => String(number).padStart(2, "0");
const part = (number: number) => number % 100 / 100;
