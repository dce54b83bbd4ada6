import { stableJson } from "../../../../base/mod.ts";
import { type Value, valueMapToJson, type Vertex } from "../../../../clout/mod.ts";
import { sha256 } from "../../../../store/mod.ts";

/** Properties that control how a job runs, and are therefore not part of its version. */
const besides = new Set([
  ...["schedule", "retries", "retry_delay", "time_limit", "restart", "restart_delay"],
  ...["stop_timeout", "drain_timeout", "exclusive", "memory", "cpus", "memory_limit", "cpu_limit"],
]);

const digitsKept = 16;

/**
 * Returns a host-independent digest of a job's program. A `once` job runs again if the digest changes. Host-specific
 * values, such as addresses, are hashed as unevaluated expressions.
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

/** Empty properties are ignored, so that a property added by an upgrade does not make a job run again. */
function isEmpty(value: Value): boolean {
  return value === null || value === false || value instanceof Map && value.size === 0 ||
    Array.isArray(value) && value.length === 0;
}
