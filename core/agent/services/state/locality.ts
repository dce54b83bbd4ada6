/**
 * The allow list of the types and properties whose instances need no status from other hosts. Anything that
 * `profiles/locality.json` does not list as local makes each host read all statuses, which is slower but always correct.
 */
import locality from "../../../../profiles/locality.json" with { type: "json" };
import { ownNames, type Vertex } from "../../../clout/mod.ts";
import { isDirectoryNode, isOpenToServices, isSitePort } from "../../../plan/mod.ts";
import { isOpenToConnections } from "./open_ports.ts";

const localTypes: ReadonlySet<string> = new Set(locality.localTypes);
const localProperties: ReadonlySet<string> = new Set(locality.localProperties);

export function involvesOtherHosts(node: Vertex): boolean {
  // A template's own node types and properties mean nothing to the built-in plugins.
  const types = [
    ...node.types.filter((type) => type.startsWith("org.khutulun:")),
    ...node.edges.flatMap((edge) => edge.types),
  ];
  const own = ownNames(node);
  const hasOtherProperty = [...node.properties].some(([name, value]) =>
    !localProperties.has(name) && !own.has(name) &&
    (Array.isArray(value) ? value.length > 0 : (value ?? false) !== false)
  );
  return hasOtherProperty || types.some((type) => !localTypes.has(type)) || isDirectoryNode(node) ||
    isOpenToServices(node) || isOpenToConnections(node) && !isSitePort(node);
}
