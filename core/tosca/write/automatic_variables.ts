/** The names and values of the variables that the property `auto_environment` derives from a node's relationships. */
import { Call, graphCall, type GraphPath, type Value } from "../../clout/mod.ts";
import { toValue } from "../functions/datum.ts";
import type { GraphEdge, GraphNode } from "../nodes/graph.ts";

export interface AutomaticVariable {
  readonly name: string;
  readonly value: Value;
  /** The relationship that the variable describes. */
  readonly edge: GraphEdge;
}

type Suffixed = readonly (readonly [suffix: string, value: Value])[];

/** Returns a node's variables in the order of its relationships. A name may occur more than once. */
export function automaticVariables(node: GraphNode): AutomaticVariable[] {
  const own = edgesOf(node);
  const port = own.find((edge) => isOf(edge, "Reserves"));
  // A program inside another node uses that node's ports and directories.
  const enclosing = own.filter((edge) => isOf(edge, "Inside"))
    .flatMap(({ target }) => edgesOf(target)).filter((edge) => !isToPeer(edge));
  const edges = [...own, ...enclosing];
  const targets = Map.groupBy(new Set(edges.map(({ target }) => target)), (each) => each.template);
  return [
    ...(port ? [{ name: "PORT", value: listeningPort(port), edge: port }] : []),
    ...edges.flatMap((edge) => {
      const prefix = prefixOf(edge, targets.get(edge.target.template)!.length > 1);
      return valuesOf(edge).map(([suffix, value]) => ({
        name: `${prefix}_${suffix}`,
        value,
        edge,
      }));
    }),
  ];
}

/** Returns the value of a relationship's `port_name`, or `undefined` if the relationship uses the target's first port. */
export function portNameOf(edge: GraphEdge): Value | undefined {
  return propertyOf(edge, "port_name");
}

function prefixOf(edge: GraphEdge, hasIndex: boolean): string {
  const { index, template } = edge.target;
  const portName = portNameOf(edge);
  const words = [
    template.name,
    ...(hasIndex ? [index] : []),
    ...(typeof portName === "string" ? [portName] : []),
  ];
  return words.join("_").replaceAll(/\W/gu, "_").replace(/^\d/, "_$&").toUpperCase();
}

function valuesOf(edge: GraphEdge): Suffixed {
  if (isOf(edge, "Reserves")) return [["PORT", listeningPort(edge)]];
  if (isOf(edge, "Uses") && isOf(edge.target, "Directory")) {
    return [["DIR", insideValue(edge) ?? attribute({ vertex: edge.target.id }, "path")]];
  }
  const path = { vertex: edge.source.id, edge: { name: edge.name, index: edge.index } };
  const connection: Suffixed = [
    ["HOST", attribute(path, "address")],
    ["PORT", text(attribute(path, "port"))],
    ["ENDPOINT", attribute(path, "endpoints", 0n)],
  ];
  const replicas: Suffixed = [["ENDPOINTS", new Call("join", [attribute(path, "endpoints"), ","])]];
  const certificates: Suffixed = [
    ["CERT_FILE", attribute(path, "certificate")],
    ["KEY_FILE", attribute(path, "key")],
    ["CA_FILE", attribute(path, "authority")],
  ];
  return [
    ...(isOf(edge, "Connection") ? connection : []),
    ...(["Connections", "TrustedConnections", "Watch"].some((type) => isOf(edge, type))
      ? replicas
      : []),
    ...(isOf(edge, "Trusted") || isOf(edge, "TrustedWatch") ? certificates : []),
  ];
}

function listeningPort(edge: GraphEdge): Value {
  const inside = propertyOf(edge.source, "host_network") === true ? undefined : insideValue(edge);
  return text(inside ?? attribute({ vertex: edge.target.id }, "port"));
}

/** Returns the port or path in a container. A Process sees the host's ports and paths, so it ignores `inside`. */
function insideValue(edge: GraphEdge): Value | undefined {
  return isOf(edge.source, "Process") ? undefined : propertyOf(edge, "inside");
}

function edgesOf({ edges, type }: GraphNode): GraphEdge[] {
  return [...type.requirements.keys()].flatMap((name) => edges.get(name) ?? []);
}

function isToPeer(edge: GraphEdge): boolean {
  return isOf(edge, "Connection") || isOf(edge, "Watch");
}

function isOf({ type }: GraphNode | GraphEdge, name: string): boolean {
  return type?.lineage.includes(`org.khutulun:1.0::${name}`) ?? false;
}

/** Reads a property of the built-in profile. A template's own property of the same name does not count. */
function propertyOf({ properties, type }: GraphNode | GraphEdge, name: string): Value | undefined {
  const datum = type?.own.includes(name) ? undefined : properties.get(name)?.value;
  return datum && toValue(datum);
}

function attribute(path: GraphPath, name: string, ...nested: Value[]): Call {
  return graphCall({ function: "get_attribute", path, name, nested });
}

function text(value: Value): Value {
  return value instanceof Call ? new Call("text", [value]) : String(value);
}
