import { type Clout, Scalar } from "../clout/mod.ts";
import { isProgram, requestsOf } from "../plan/mod.ts";

/**
 * Returns a graph in which each program without a memory request requests its measured usage. `bytes` is keyed by
 * vertex id.
 */
export function withMemory(clout: Clout, bytes: ReadonlyMap<string, number>): Clout {
  const vertexes = [...clout.vertexes].map(([id, vertex]) => {
    const used = bytes.get(id);
    const hasNoRequest = isProgram(vertex) && requestsOf(vertex).memoryBytes === 0;
    if (used === undefined || !hasNoRequest) return [id, vertex] as const;
    const memory = new Scalar(BigInt(Math.ceil(used)), "B");
    return [id, {
      ...vertex,
      properties: new Map([...vertex.properties, ["memory", memory]]),
    }] as const;
  });
  return { ...clout, vertexes: new Map(vertexes) };
}
