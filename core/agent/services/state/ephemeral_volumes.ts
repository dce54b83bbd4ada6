import {
  type JsonObject,
  type Message,
  message,
  type Problem,
  problem,
  setting,
} from "../../../base/mod.ts";
import { partsOfInstanceId } from "../../../plan/mod.ts";

export const directorySetting: Message = setting("Directory", "volume");

/** Warns about image volumes that have no Directory, and so lose their data on restart. Uses the attribute `unkept`. */
export function ephemeralVolumeWarnings(
  found: Iterable<readonly [instance: string, attributes: JsonObject | undefined]>,
): Problem[] {
  const pathsOf = new Map<string, Set<string>>();
  for (const [instance, attributes] of found) {
    const unkept = attributes?.unkept;
    if (!Array.isArray(unkept) || unkept.length === 0) continue;
    const node = partsOfInstanceId(instance).node;
    const paths = pathsOf.get(node) ?? new Set();
    for (const each of unkept) paths.add(String(each));
    pathsOf.set(node, paths);
  }
  return [...pathsOf].map(([node, paths]) => {
    const named = [...paths].map((each) => `"${each}"`);
    return problem("AGENT_DATA_UNKEPT", {
      severity: "warning",
      what: `Data that "${node}" writes to ${named.join(", ")} is lost at each restart`,
      why: message(
        "Its image declares a volume there, but no ",
        directorySetting,
        " is mounted at that path",
      ),
      fix: setting(
        `Add a node of type Directory, and to the requirements of "${node}": ` +
          `directory: { node: NAME, relationship: { properties: { inside: ${named[0]} } } }`,
        `Mount a named volume: add NAME:${
          [...paths][0]
        } to the service's "volumes", and NAME to the top-level "volumes"`,
      ),
    });
  });
}
