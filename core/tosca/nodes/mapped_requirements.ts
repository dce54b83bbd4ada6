import { stringOf, type YamlNode, YamlScalar } from "../../yaml/mod.ts";
import { keyParts, type Mapping, pairOf } from "../read/substitution.ts";
import type { ServiceParts } from "../resolve/templates.ts";
import type { GraphEdge, GraphNode } from "./graph.ts";
import { noNeeds, requirementNeeds, selectionNeeds } from "./inner_requirement.ts";
import {
  inOrderOfNeed,
  type MappingDestination,
  type MappingShare,
  shareTargets,
} from "./share_targets.ts";

/** The outer targets that are assigned to an inner requirement or selectable node template. */
export interface MappedTargets extends MappingDestination {
  readonly template: string;
  /** The name of the inner requirement, or `undefined` for a selectable node template. */
  readonly requirement: string | undefined;
  /** The name of the first outer requirement that is mapped to this destination. */
  readonly from: string;
  /** The substituted node's relationships whose targets this destination receives. */
  readonly edges: GraphEdge[];
}

/** The distribution of a substituted node's targets within the substituting service. */
export interface OuterTargets {
  readonly node: GraphNode;
  /** The assigned targets, keyed by `template/requirement`, or by `template` for a selectable node template. */
  readonly given: ReadonlyMap<string, MappedTargets>;
  /** The substituted node's relationships whose targets no inner node receives. */
  readonly left: readonly GraphEdge[];
}

/** A requirement mapping with its resolved destinations. */
interface MappedShare extends MappingShare {
  readonly ends: readonly MappedTargets[];
  readonly at: YamlNode;
}

/**
 * Distributes a substituted node's targets over the inner service (TOSCA 2.0, section 15.5). `countOf` returns the node
 * count of an inner template. Targets mapped to a template without nodes go to the other mappings.
 */
export function mappedRequirements(
  parts: ServiceParts,
  node: GraphNode,
  countOf: (template: string) => number,
): OuterTargets {
  const given = new Map<string, MappedTargets>();
  const left: GraphEdge[] = [];
  const shares = readShares(parts, given, countOf);
  for (const [name, requirement] of node.type.requirements) {
    const edges = node.edges.get(name) ?? [];
    const own = shares.get(name) ?? [];
    shareTargets(own, edges.length);
    let at = 0;
    for (const { count, ends } of inOrderOfNeed(own, requirement.count.min)) {
      const taken = edges.slice(at, at += count);
      for (const end of ends) end.edges.push(...taken.slice(0, end.max - end.edges.length));
    }
    left.push(...edges.slice(at));
  }
  return { node, given, left };
}

/** Returns the requirement mappings, grouped by outer requirement. Also adds their destinations to `ends`. */
export function readShares(
  parts: ServiceParts,
  ends: Map<string, MappedTargets>,
  countOf: (template: string) => number,
): ReadonlyMap<string, readonly MappedShare[]> {
  const mappings = parts.definition.substitution_mappings?.requirements ?? [];
  const shares = new Map<string, readonly MappedShare[]>();
  for (const [name, own] of Map.groupBy(mappings, outerName)) {
    const result = own.map(({ key, value }) => ({
      at: key,
      limit: limitOf(key, own.length === 1),
      ends: [...new Set(endsOf(parts, value, name, ends, countOf))],
      count: 0,
      wanted: 0,
    }));
    shares.set(name, result);
  }
  return shares;
}

function outerName({ key }: Mapping): string {
  const [name] = keyParts(key);
  return name && stringOf(name) || "";
}

/**
 * Returns a mapping's maximum number of targets: its explicit count, unlimited if it is the only mapping, or otherwise
 * 1.
 */
function limitOf(key: YamlNode, isAlone: boolean): number {
  const [, count] = keyParts(key);
  if (count instanceof YamlScalar && typeof count.value === "bigint") return Number(count.value);
  return count || isAlone ? Infinity : 1;
}

/**
 * Yields a mapping's destinations. A pair of strings means a template and its requirement if that requirement exists,
 * otherwise two selectable templates.
 */
function* endsOf(
  parts: ServiceParts,
  value: YamlNode,
  from: string,
  known: Map<string, MappedTargets>,
  countOf: (template: string) => number,
): Iterable<MappedTargets> {
  const pair = pairOf(value)?.map((each) => stringOf(each)!);
  const name = stringOf(value) ?? pair?.[0];
  const template = name === undefined ? undefined : parts.templates.get(name);
  const requirement = pair && template?.type?.requirements.get(pair[1]);
  if (value.kind === "list" && !requirement) {
    for (const item of value.items) yield* endsOf(parts, item, from, known, countOf);
  }
  if (!template || value.kind === "list" && !requirement) return;
  const key = requirement ? `${template.name}/${requirement.name}` : template.name;
  let end = known.get(key);
  if (!end) {
    const intake = countOf(template.name) === 0
      ? noNeeds
      : requirement
      ? requirementNeeds(parts, template, requirement)
      : selectionNeeds(parts, template);
    const { name } = template;
    end = { ...intake, template: name, requirement: requirement?.name, from, given: 0, edges: [] };
    known.set(key, end);
  }
  yield end;
}
