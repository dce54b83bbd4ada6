import { stableJson } from "../../../../base/mod.ts";
import { type Value, valueMapToJson, type Vertex } from "../../../../clout/mod.ts";
import { sha256 } from "../../../../store/mod.ts";

/** What says how a job runs, and not what runs. */
const besides = new Set([
  ...["schedule", "retries", "retry_delay", "time_limit", "restart", "restart_delay"],
  ...["stop_timeout", "drain_timeout", "exclusive", "memory", "cpus", "memory_limit", "cpu_limit"],
]);

const digitsKept = 16;

/**
 * Returns what tells a version of a job from others, on whichever host: a job that runs once runs again for another one. What is
 * evaluated where it runs, such as an address, counts as it is written.
 */
export function jobVersion(
  { properties, artifacts }: Pick<Vertex, "properties" | "artifacts">,
  digestOf: (file: string) => string | undefined,
): string {
  const program = new Map(
    [...properties].filter(([name, value]) => !besides.has(name) && !isEmpty(value)),
  );
  const files = [...artifacts].map(([name, { file }]) => [name, digestOf(file) ?? file]);
  const text = stableJson([valueMapToJson(program), files]);
  return sha256(text).slice("sha256:".length).slice(0, digitsKept);
}

/** What is not set says nothing: newer versions of Khutulun know more properties, and have nothing run again for that. */
function isEmpty(value: Value): boolean {
  return value === null || value === false || value instanceof Map && value.size === 0 ||
    Array.isArray(value) && value.length === 0;
}
