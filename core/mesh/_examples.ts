import type { Replica } from "./view.ts";

/** Creates a replica for tests. Each index gets its own host: `web-1` is at 10.0.0.2. */
export function copy(node: string, index: number, parts: Partial<Replica> = {}): Replica {
  return {
    instance: `${node}-${index}`,
    index,
    host: `host-${index}`,
    address: `10.0.0.${index + 1}`,
    ports: {},
    phase: "ready",
    attributes: {},
    ...parts,
  };
}
