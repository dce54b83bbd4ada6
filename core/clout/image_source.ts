import type { Vertex } from "./model.ts";
import { valueMapToJson } from "./write.ts";

/**
 * Returns the values of a container that select its image, and that inputs can change. An image that came with a template is used
 * only while they stay the same.
 */
export function imageSourceOf({ properties, artifacts }: Vertex): string {
  const options = artifacts.get("containerfile")?.properties ?? new Map();
  const name = new Map([...properties].filter(([key]) => key === "image"));
  return JSON.stringify([valueMapToJson(name), valueMapToJson(options)]);
}
