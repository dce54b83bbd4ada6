import { type Json, Redactor, stableJson } from "../../base/mod.ts";
import {
  type Change,
  type Clout,
  difference,
  secretInputValues,
  type VertexDifference,
} from "../../clout/mod.ts";
import type { Instance } from "../instances/instance.ts";
import { isBaseTypeGained } from "../graph/node_kinds.ts";

const valueCharactersMax = 60;

/**
 * Returns a function that lists the differences between two versions of an instance: template values, desired state,
 * plugin and claims.
 */
export function describeChanges(
  before: Clout | undefined,
  after: Clout,
): (before: Instance, after: Instance) => string[] {
  const changed = before && before !== after
    ? new Map(difference(before, after).changed.map((each) => [each.id, each]))
    : new Map<string, VertexDifference>();
  const redactor = new Redactor(secretInputValues([before, after]));
  return (old, now) => [
    ...(old.vertex === now.vertex ? describeVertex(changed.get(now.vertex), redactor) : []),
    ...describeInstance(old, now),
  ];
}

/**
 * Whether only the version in the path of a substituting template's or a profile's file differs, as in
 * `default/store@sha256:…/run.sh`. The hosts' steps show whether the content has changed, as for the files of any template.
 */
function isSameFile({ from = null, to = null, path: [part] }: Change): boolean {
  const withoutVersions = (json: Json): string =>
    stableJson(json).replaceAll(/("[^"/]+\/(?:profile\/)?[^"/]+)@sha256:[0-9a-f]{64}\//g, "$1/");
  return ["artifacts", "interfaces", "edges"].includes(part) && from !== null &&
    withoutVersions(from) === withoutVersions(to);
}

function describeVertex(vertex: VertexDifference | undefined, redactor: Redactor): string[] {
  if (!vertex) return [];
  const changedPaths = new Set(vertex.changes.map(({ path }) => path.join("/")));
  // An attribute that mirrors a property changes with the property, so report only the property.
  const changes = vertex.changes.filter((change) => {
    const [part, ...rest] = change.path;
    const isMirrored = part === "attributes" && changedPaths.has(["properties", ...rest].join("/"));
    // The list of template-defined names is derived from the types, so its changes are not reported.
    const isOwnMark = part === "own" || (part === "edges" && rest[1] === "own");
    return !isMirrored && !isOwnMark && !isBaseTypeGained(change) && !isSameFile(change);
  });
  const phrases = withInputsMerged(changes).map((change) => describeChange(redactor.json(change)));
  return vertex.edgeOrder ? [...phrases, "its requirements are in another order"] : phrases;
}

/** The graph copies an interface's input to every operation, so equal changes of an input become one change of the interface. */
function withInputsMerged(changes: readonly Change[]): Change[] {
  const ofInterface = (change: Change): Change => {
    const { path } = change;
    const at = path[0] === "edges" ? 2 : 0;
    const isInput = path[at] === "interfaces" && path[at + 2] === "operations" &&
      path[at + 4] === "inputs";
    return isInput ? { ...change, path: path.toSpliced(at + 2, 2) } : change;
  };
  return [...Map.groupBy(changes, (change) => stableJson(ofInterface(change))).values()]
    .map(([first, ...others]) => others.length > 0 ? ofInterface(first) : first);
}

/** Describes one change as a phrase: `property "port" changes from 8080 to 8081`. */
function describeChange({ path, from, to }: Change): string {
  const [part, ...rest] = path;
  const [before, after] = [from, to].map((types) =>
    part === "types" && Array.isArray(types)
      ? /^(org\.khutulun:[\d.]+)::(.+)/.exec(String(types[0]))
      : null
  );
  if (before && after && before[2] === after[2] && before[1] !== after[1]) {
    return `its profile changes from ${before[1]} to ${after[1]}`;
  }
  const subject = rest.length === 0
    ? `"${part}"`
    : `${nouns[part] ?? part} "${rest.map((each) => each.replace(/\.0$/, "")).join(".")}"`;
  if (from === undefined) return `${subject} is new: ${show(to)}`;
  if (to === undefined) return `${subject} is removed: it was ${show(from)}`;
  return `${subject} changes from ${show(from)} to ${show(to)}`;
}

const nouns: Readonly<Record<string, string>> = {
  properties: "property",
  attributes: "attribute",
  capabilities: "capability",
  artifacts: "artifact",
  interfaces: "interface",
  edges: "requirement",
  metadata: "metadata",
};

function show(value: Json | undefined): string {
  const text = stableJson(value);
  return text.length <= valueCharactersMax ? text : `${text.slice(0, valueCharactersMax)}…`;
}

function describeInstance(old: Instance, now: Instance): string[] {
  const reasons: string[] = [];
  if (old.want !== now.want) {
    reasons.push(now.want === "stopped" ? "it will be stopped" : "it will be started");
  }
  if (old.plugin !== now.plugin) {
    reasons.push(`plugin "${now.plugin}" takes over from "${old.plugin}"`);
  } else if (old.pluginDigest !== now.pluginDigest) {
    reasons.push(`plugin "${now.plugin}" has changed`);
  }
  const keys = ({ claims }: Instance) =>
    claims.map(({ kind, key }) => `${kind} ${key}`).join(", ") || "none";
  if (old.host === now.host && keys(old) !== keys(now)) {
    reasons.push(`claims change from ${keys(old)} to ${keys(now)}`);
  }
  return reasons;
}
