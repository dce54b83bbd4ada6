/** Decides which nodes an operation or a deliberate failure can apply to. */
import { isOneOf, type Nodes, type OperationKind, resourceTypes } from "./model.ts";
import { enclosingOf, isJob, isProgram, sitesOf, sourcesOf, targetsOf } from "./queries.ts";

export function candidatesFor(nodes: Nodes, operation: OperationKind): string[] {
  return Object.keys(nodes).filter((id) => {
    const node = nodes[id];
    if (operation === "workflow") return node.hasWorkflow;
    if (operation === "backup-restore") {
      // An empty directory has no backup to restore.
      const saved = Object.keys(nodes).filter((each) => nodes[each].policies.Backup);
      return saved.includes(id) && saved.every((each) => isWritten(nodes, each));
    }
    if (isOneOf(resourceTypes, node.type)) return false;
    if (operation !== "scale" && operation !== "move") return true;
    return node.type !== "Unit" && enclosingOf(nodes, id) === undefined &&
      !node.policies.Placement?.properties.each_host &&
      (operation === "move" || !isJob(node));
  });
}

function isWritten(nodes: Nodes, directory: string): boolean {
  return sourcesOf(nodes, directory)
    .some((user) => !isJob(nodes[user]) && !nodes[user].links[directory].properties.read_only);
}

/** Whether a program has a site after an edit that any program had before, so that a `Fault` is visible to the site's clients. */
export function keepsSite(before: Nodes, after: Nodes, id: string): boolean {
  const sitesIn = (nodes: Nodes, program: string): readonly string[] =>
    program in nodes && isProgram(nodes[program])
      ? targetsOf(nodes, program, "Port").flatMap((port) => sitesOf(nodes[port]))
      : [];
  const old = Object.keys(before).flatMap((program) => sitesIn(before, program));
  return sitesIn(after, id).some((site) => old.includes(site));
}

/** Whether a deploy fails if the node's program, or a command of the source folder, exits with an error. */
export function mayBreak(nodes: Nodes, id: string): boolean {
  const { type, properties } = nodes[id];
  if (type === "SourceFolder") return "install" in properties || "build" in properties;
  return isProgram(nodes[id]) && (properties.schedule ?? "once") === "once";
}
