import { type Problem, problem } from "../../../base/mod.ts";
import type { BuiltItem } from "../../services/items/built_item.ts";
import type { ItemRecord } from "./item_records.ts";

/** Returns what is wrong with a plugin that neither removes an item nor says that it is gone: its service would stay for ever. */
export function neverGone(
  { item, plugin, leaving }: BuiltItem,
  { answer, busy, held, outdated, problem: known, waiting }: ItemRecord,
  host: string,
): Problem | undefined {
  if (item.want !== "absent" || answer === undefined || leaving) return undefined;
  if (answer.again || busy || held || known || outdated || waiting) return undefined;
  const { owned = [], phase = "absent" } = answer;
  if (phase === "absent" && owned.length === 0) return undefined;
  const { name } = plugin.manifest;
  return problem("AGENT_NEVER_DONE", {
    what: `Plugin "${name}" does not finish the removal of "${item.id}"`,
    where: { host, subject: item.id },
    why: `It has no more steps, but says that the phase is "${phase}"${
      owned.length > 0 ? ` and that "${item.id}" still has ${owned.join(", ")}` : ""
    }`,
    fix:
      `Report it to the author of the plugin: its last answer to "remove" has to be "absent", with nothing owned`,
  });
}
