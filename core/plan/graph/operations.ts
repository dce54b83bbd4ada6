import { type Clout, hasType, type Interface, type Vertex } from "../../clout/mod.ts";

const profile = "org.khutulun:1.0::";

/** The node types whose lifecycle operations run during a deploy. */
const nodeTypes = [`${profile}Software`, `${profile}Process`];
const lifecycleType = `${profile}Lifecycle.Standard`;

const lifecycle = new Set(["create", "configure", "start", "modify", "stop", "delete"]);

/** The relationship interface. `ends` gives the side on which each of its operations runs. */
const configureType = `${profile}Relationship.Configure`;
const ends: ReadonlyMap<string, "source" | "target"> = new Map([
  ["pre_configure_source", "source"],
  ["post_configure_source", "source"],
  ["add_target", "source"],
  ["target_changed", "source"],
  ["remove_target", "source"],
  ["pre_configure_target", "target"],
  ["post_configure_target", "target"],
  ["add_source", "target"],
  ["remove_source", "target"],
]);

/** Whether a node's script for an operation runs during a deploy. */
export function runsAtDeploy(
  vertex: Pick<Vertex, "types">,
  { types }: Pick<Interface, "types">,
  operation: string,
): boolean {
  return nodeTypes.some((each) => hasType(vertex, each)) && types.includes(lifecycleType) &&
    lifecycle.has(operation);
}

/** Whether an operation name belongs to one of the interfaces that run during a deploy. */
export function isAutomatic(operation: string): boolean {
  return lifecycle.has(operation) || ends.has(operation);
}

/**
 * Returns the side of a relationship on which an operation runs, or `undefined` if the operation does not run
 * automatically.
 */
export function operationSide(
  { types }: Pick<Interface, "types">,
  operation: string,
): "source" | "target" | undefined {
  return types.includes(configureType) ? ends.get(operation) : undefined;
}

/** Whether a service has workflows, triggers or scripted operations. */
export function hasOperations({ service, vertexes }: Clout): boolean {
  return (service.workflows ?? []).length > 0 ||
    service.policies.some(({ triggers = [] }) => triggers.length > 0) ||
    [...vertexes.values()].some((each) => isScripted(each) || each.edges.some(isScripted));
}

const teardownOperations = new Set(["stop", "delete", "remove_source", "remove_target"]);

export function isTeardown(operation: string): boolean {
  return teardownOperations.has(operation);
}

/** Whether a node or relationship has a script that runs at its removal. */
export function hasTeardown(owner: Pick<Vertex, "interfaces">): boolean {
  return automaticScriptsOf(owner).some((name) => teardownOperations.has(name));
}

/** Whether a node or one of its relationships has a script that runs before its start. */
export function hasSetup(vertex: Vertex): boolean {
  return [vertex, ...vertex.edges].flatMap(automaticScriptsOf)
    .some((name) => !teardownOperations.has(name));
}

function automaticScriptsOf({ interfaces }: Pick<Vertex, "interfaces">): string[] {
  return [...interfaces.values()].flatMap(({ operations }) => [...operations])
    .filter(([name, { implementation }]) => isAutomatic(name) && implementation?.primary)
    .map(([name]) => name);
}

/** Whether a node or relationship has an operation with an implementation. */
export function isScripted({ interfaces }: Pick<Vertex, "interfaces">): boolean {
  return [...interfaces.values()].some(({ operations }) =>
    [...operations.values()].some(({ implementation }) => implementation?.primary !== undefined)
  );
}
