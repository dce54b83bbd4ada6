import type { Vertex } from "../clout/mod.ts";

/** Reads the node metadata `khutulun.follows`: whether the node has one instance per using instance, or per host. */
export function followsOf(vertex: Vertex): "instance" | "host" | undefined {
  const follows = vertex.metadata.get("khutulun.follows");
  return follows === "instance" || follows === "host" ? follows : undefined;
}
