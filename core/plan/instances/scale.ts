import {
  compareStrings,
  didYouMean,
  joinMessages,
  type Message,
  message,
  type Problem,
  problem,
  setting,
  suggest,
} from "../../base/mod.ts";
import { type Clout, CloutIndex, Nesting, type Vertex } from "../../clout/mod.ts";
import { isCertificate } from "../graph/certificates.ts";
import { externalNodeOf } from "../graph/external_nodes.ts";
import { insideEdges } from "../graph/inside.ts";
import {
  formatPolicy,
  type PlacementPolicies,
  readPolicies,
} from "../policies/placement_policies.ts";
import { followsOf } from "../graph/node_kinds.ts";

/** Replica counts that override the template, by node template. */
export type Scale = Readonly<Record<string, number>>;

/** A node as listed for scaling. */
export interface ScalableNode {
  readonly node: string;
  /** The desired number of instances. */
  readonly count: number;
  /** The smallest count that is accepted. */
  readonly min?: number;
  /** The reason why the node cannot be scaled, if any. */
  readonly why?: string;
}

/** Returns the nodes of a service that are not followers, sorted by name, and whether each node can be scaled. */
export function scalableNodes(
  clout: Clout,
  { scale = {}, countOf }: {
    readonly scale?: Scale;
    /** Returns the instance count of a node that has no Redundancy policy and was not scaled. */
    readonly countOf: (node: string) => number;
  },
): readonly ScalableNode[] {
  const index = new CloutIndex(clout);
  const policies = readPolicies(index);
  const own = [...clout.vertexes.values()].filter((each) =>
    hasInstances(each) && followsOf(each) === undefined
  );
  return [...new Set(own.map(({ name }) => name))].sort(compareStrings).map((node) => {
    const redundancy = policies.redundancy.get(node);
    const count = replicaRange(redundancy, scale[node])?.max ?? countOf(node);
    const refused = whyNotScaled(index, policies, node, count);
    return {
      node,
      count,
      ...(redundancy && { min: redundancy.min }),
      ...(refused && { why: String(refused.why) }),
    };
  });
}

/**
 * Returns a node's minimum and maximum replica counts, or `undefined` if the node has no Redundancy policy and was not
 * scaled.
 */
export function replicaRange(
  policy: { readonly min: number; readonly max: number } | undefined,
  scaled: number | undefined,
): { readonly min: number; readonly max: number } | undefined {
  return scaled === undefined
    ? policy
    : { min: Math.min(policy?.min ?? scaled, scaled), max: scaled };
}

export function hasDerivedCount(vertex: Vertex): boolean {
  return followsOf(vertex) !== undefined || insideEdges(vertex).length > 0;
}

/** Validates scale overrides. The node must exist, and its count must not be determined by another setting. */
export function scaleProblems(
  index: CloutIndex,
  policies: PlacementPolicies,
  scale: Scale,
): Problem[] {
  return Object.entries(scale).flatMap(([template, count]) => {
    const why = whyNotScaled(index, policies, template, count);
    return why === undefined ? [] : [problem("PLAN_SCALE", {
      what: `Cannot have ${count} instances of "${template}"`,
      where: { subject: template },
      ...why,
    })];
  });
}

/**
 * Rejects new counts for nodes that have no instances. Unlike `scaleProblems`, this check is not part of placement, because
 * earlier versions have stored such counts.
 */
export function ineffectiveScaleProblems(clout: Clout, scale: Scale): Problem[] {
  return Object.entries(scale).flatMap(([template, count]) => {
    const vertexes = [...clout.vertexes.values()].filter(({ name }) => name === template);
    return vertexes.every(hasInstances) ? [] : [problem("PLAN_SCALE", {
      what: `Cannot have ${count} instances of "${template}"`,
      where: { subject: template },
      ...whyNoInstances(clout, vertexes),
    })];
  });
}

function hasInstances(vertex: Vertex): boolean {
  return !vertex.substitution && !externalNodeOf(vertex) && !isCertificate(vertex);
}

function whyNoInstances(
  clout: Clout,
  vertexes: readonly Vertex[],
): { readonly why: string; readonly fix: string } {
  const other = externalNodeOf(vertexes[0]);
  if (other) {
    return {
      why: `The node stands for "${other.node}" of service "${other.service}"`,
      fix: "Scale that service instead",
    };
  }
  if (!vertexes[0].substitution) {
    return { why: "A certificate has no instances", fix: "Scale the nodes that use it instead" };
  }
  const nesting = new Nesting(clout);
  const inner = vertexes.flatMap((each) => nesting.implementation(each))
    .filter((each) => hasInstances(each) && !hasDerivedCount(each));
  const names = [...new Set(inner.map(({ name }) => name))].slice(0, namesShown);
  return {
    why: "The node is substituted, so only its inner nodes have instances",
    fix: names.length > 0
      ? `Scale an inner node instead: ${names.join(", ")}`
      : "Name another node, because none of the inner nodes can be scaled",
  };
}

const namesShown = 10;

function whyNotScaled(
  index: CloutIndex,
  policies: PlacementPolicies,
  template: string,
  count: number,
): { readonly why: Message; readonly fix?: Message } | undefined {
  const [vertex] = index.ofTemplate(template);
  if (vertex === undefined) {
    const names = [...new Set([...index.clout.vertexes.values()].map(({ name }) => name))];
    return {
      why: "The service has no such node",
      fix: didYouMean(template, names) ?? `It has: ${names.slice(0, namesShown).join(", ")}`,
    };
  }
  if (hasDerivedCount(vertex)) {
    return {
      why: "The node's number of instances is determined by the nodes that it belongs to",
      fix: "Scale those nodes instead",
    };
  }
  const each = policies.eachHost.get(template);
  if (each !== undefined) {
    return {
      why: message(formatPolicy(each, "Policy "), " requires one instance on each host"),
      fix: message(
        "To choose hosts, use ",
        setting('"hosts" or "labels" of that policy', '"deploy.placement.constraints"'),
        ". Clear the count of an earlier scale command with: ",
        suggest("service deploy NAME TEMPLATE"),
      ),
    };
  }
  if (vertex.count !== 1) {
    return {
      why: `The template sets a fixed number: "count" of "${template}" is ${vertex.count}`,
      fix: redundancyFor(template, count),
    };
  }
  const min = policies.redundancy.get(template)?.min ?? 0;
  if (count >= min) return undefined;
  return { why: `Its Redundancy policy wants at least ${min}`, fix: `Use ${min} or more` };
}

/** Returns instructions for replacing a fixed `count` with a Redundancy policy, which allows scaling. */
function redundancyFor(template: string, count: number): Message {
  return joinMessages([
    `Use a Redundancy policy instead. In the template, remove "count" from "${template}", and add this to service_template:`,
    "policies:",
    `  - ${template}-instances:`,
    "      type: Redundancy",
    `      targets: [${template}]`,
    `      properties: { min: ${Math.min(1, count)}, max: ${Math.max(1, count)} }`,
    message("Then deploy the service again: ", suggest("service deploy NAME TEMPLATE")),
  ], "\n");
}
