import { compareStrings, didYouMean, type Problem, problem } from "../base/mod.ts";
import { type Clout, CloutIndex, type Vertex } from "../clout/mod.ts";
import { isCertificate } from "./certificates.ts";
import { standsFor } from "./elsewhere.ts";
import { followsOf } from "./follows.ts";
import { insideEdges } from "./inside.ts";
import { called, type PlacementPolicies, readPolicies } from "./policies.ts";

/** How many instances there are to be, in place of what the template says, by node template. */
export type Scale = Readonly<Record<string, number>>;

/** A node whose number of instances a person may want to change. */
export interface ScalableNode {
  readonly node: string;
  /** How many instances it is to have. */
  readonly count: number;
  /** Fewer are refused. */
  readonly min?: number;
  /** Why its number cannot be changed, where that is so. */
  readonly why?: string;
}

/** Returns the nodes of a service that run by themselves, by name, and whether their number can be changed. */
export function scalableNodes(
  clout: Clout,
  { scale = {}, countOf }: {
    readonly scale?: Scale;
    /** How many instances a node has, where no number was asked for. */
    readonly countOf: (node: string) => number;
  },
): readonly ScalableNode[] {
  const index = new CloutIndex(clout);
  const policies = readPolicies(index);
  const own = [...clout.vertexes.values()].filter((each) =>
    !each.substitution && !standsFor(each) && !isCertificate(each) && followsOf(each) === undefined
  );
  return [...new Set(own.map(({ name }) => name))].sort(compareStrings).map((node) => {
    const redundancy = policies.redundancy.get(node);
    const count = copiesWanted(redundancy, scale[node])?.max ?? countOf(node);
    const refused = whyNotScaled(index, policies, node, count);
    return {
      node,
      count,
      ...(redundancy && { min: redundancy.min }),
      ...(refused && { why: refused.why }),
    };
  });
}

/** Returns how many copies there are to be of a node, at least and at most; nothing where nobody has said. */
export function copiesWanted(
  policy: { readonly min: number; readonly max: number } | undefined,
  scaled: number | undefined,
): { readonly min: number; readonly max: number } | undefined {
  return scaled === undefined
    ? policy
    : { min: Math.min(policy?.min ?? scaled, scaled), max: scaled };
}

export function isCountedElsewhere(vertex: Vertex): boolean {
  return followsOf(vertex) !== undefined || insideEdges(vertex).length > 0;
}

/** Says which counts cannot be given: of what is no node, or has its count from elsewhere. */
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

const namesShown = 10;

function whyNotScaled(
  index: CloutIndex,
  policies: PlacementPolicies,
  template: string,
  count: number,
): { readonly why: string; readonly fix?: string } | undefined {
  const [vertex] = index.ofTemplate(template);
  if (vertex === undefined) {
    const names = [...new Set([...index.clout.vertexes.values()].map(({ name }) => name))];
    return {
      why: "The service has no such node",
      fix: didYouMean(template, names) ?? `It has: ${names.slice(0, namesShown).join(", ")}`,
    };
  }
  if (isCountedElsewhere(vertex)) {
    return {
      why: "Its number of instances follows the nodes that it belongs to",
      fix: "Scale those nodes instead",
    };
  }
  const each = policies.eachHost.get(template);
  if (each !== undefined) {
    return {
      why: `Policy ${called(each)} wants one instance on each host`,
      fix:
        `To choose hosts, use "hosts" or "labels" of that policy. A count from an earlier scale ends ` +
        "with: khutulun service deploy NAME TEMPLATE",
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

/** Returns what to write in place of a fixed count, so that it can be changed. */
function redundancyFor(template: string, count: number): string {
  return [
    `Use a Redundancy policy instead. In the template, remove "count" from "${template}", and add this to service_template:`,
    "policies:",
    `  - ${template}-instances:`,
    "      type: Redundancy",
    `      targets: [${template}]`,
    `      properties: { min: ${Math.min(1, count)}, max: ${Math.max(1, count)} }`,
    "Then deploy the service again: khutulun service deploy NAME TEMPLATE",
  ].join("\n");
}
