import { Float } from "../../../base/mod.ts";
import { Call, Scalar, type Value, valueToJson } from "../../../clout/mod.ts";

/**
 * Formats a TOSCA value as it would be written in a template: `"on-failure"`, `10 s`, `[1, 2]`. A value known only at
 * run time is shown as its function call.
 */
export function formatToscaValue(value: Value): string {
  if (typeof value === "string") return JSON.stringify(value);
  if (value instanceof Scalar || value instanceof Float) return value.toString();
  if (value instanceof Call) return JSON.stringify(valueToJson(value));
  if (Array.isArray(value)) return `[${value.map(formatToscaValue).join(", ")}]`;
  if (value instanceof Map) {
    const entries = [...value].map(([key, each]) =>
      `${JSON.stringify(key)}: ${formatToscaValue(each)}`
    );
    return entries.length === 0 ? "{}" : `{ ${entries.join(", ")} }`;
  }
  return String(value);
}
