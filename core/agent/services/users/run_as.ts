/** The safe defaults of the profile `org.khutulun:1.1`, as the properties that the agent adds for plugins. */
import type { JsonObject } from "../../../base/mod.ts";
import { type Clout, hasType, type Vertex } from "../../../clout/mod.ts";
import { isInside } from "../../../plan/mod.ts";
import { hasTrait, type Item } from "../../../plugin/mod.ts";
import type { ServiceUser } from "./service_user.ts";
import { rootIdOf } from "./id_ranges.ts";

const processType = "org.khutulun:1.1::Process";
const directoryType = "org.khutulun:1.1::Directory";

/**
 * The value of the property `run_as`. The plugins refuse a 1.1 item without it, because an earlier agent would run the item as root.
 *
 * - `service`: the service's user. `user` holds its name, and `user_id` its id.
 * - `mapped`: the users of the image, in the service's user namespace. `root_id` is the host id of its root.
 * - `named`: the account that the template names.
 * - `agent`: the agent's user instead of the service's user, because this agent creates no accounts.
 * - `unchanged`: as in 1.0. The program runs as root, inside another instance, or as the user of its image.
 */
export type RunAs = "service" | "mapped" | "named" | "agent" | "unchanged";

export function runAsOf(item: Pick<Item, "types" | "properties">): RunAs | undefined {
  const isCurrent = hasType(item, processType) || hasTrait(item, "offersServiceUser");
  return isCurrent ? item.properties.run_as as RunAs | undefined : undefined;
}

/** Whether a process sees only its own part of the data directory, if the host has a system manager. */
export function isSandboxed(item: Pick<Item, "types" | "properties">): boolean {
  const runAs = runAsOf(item);
  return hasType(item, processType) && item.properties.sandbox !== false &&
    (runAs === "service" || runAs === "named");
}

/** Whether a graph may need its service's user. A property may be a function call, whose value is known only later. */
export function needsServiceUser({ vertexes }: Clout): boolean {
  return [...vertexes.values()].some((vertex) =>
    hasType(vertex, processType) ||
    hasTrait(vertex, "offersServiceUser") &&
      ["service_user", "user_namespace"].some((name) =>
        (vertex.properties.get(name) ?? false) !== false
      )
  );
}

/** Returns the properties with `run_as` and the user. `user` is `undefined` if this agent creates no accounts. */
export function withRunAs(
  vertex: Vertex | undefined,
  properties: JsonObject,
  user: ServiceUser | undefined,
): JsonObject {
  if (vertex === undefined) return properties;
  if (hasType(vertex, directoryType)) return withDirectoryMode(properties);
  const isProcess = hasType(vertex, processType);
  if (!isProcess && !hasTrait(vertex, "offersServiceUser")) return properties;
  const as = (run_as: RunAs, more?: JsonObject): JsonObject => ({ ...properties, ...more, run_as });
  if (!isProcess && user && properties.user_namespace === true) {
    return as("mapped", { user_id: user.id, root_id: rootIdOf(user.id) });
  }
  if (isProcess ? vertex.edges.some(isInside) : properties.service_user !== true) {
    return as("unchanged");
  }
  const named = String(properties.user ?? "");
  if (named !== "") return as(isProcess && /^(root|0+)$/.test(named) ? "unchanged" : "named");
  return user ? as("service", { user: user.name, user_id: user.id }) : as("agent");
}

/**
 * The default mode "750" suits only a directory whose owner is known. Without `owner`, the plugin gets its own default, which it never
 * enforces, and `is_closed` makes the agent close the directory together with the change of its owner.
 */
function withDirectoryMode(properties: JsonObject): JsonObject {
  const { mode, owner } = properties;
  const isDefault = mode === "750" && owner === undefined;
  return {
    ...properties,
    mode: isDefault ? "0755" : mode === "0755" ? "755" : mode,
    is_closed: isDefault,
  };
}

/** Whether a program needs the account of its service. A build in a user namespace runs as that account. */
export function hasServiceIds(item: Pick<Item, "types" | "properties">): boolean {
  return runAsOf(item) === "service" || runAsOf(item) === "mapped";
}
