import { stringOf, type YamlNode, YamlScalar } from "../../yaml/mod.ts";
import { fixedAssignment } from "../nodes/inner_requirement.ts";
import { type MappedTargets, readShares } from "../nodes/mapped_requirements.ts";
import { takeNeeded } from "../nodes/share_targets.ts";
import { placeOf } from "../read/report.ts";
import { keyParts, type Mapping, pairOf } from "../read/substitution.ts";
import type { NodeType, Requirement } from "../resolve/model.ts";
import { showRange } from "../resolve/requirements.ts";
import type { ServiceParts, Template } from "../resolve/templates.ts";
import type { MappingReport } from "./mapping_report.ts";

/** The totals over all mappings of one outer requirement. */
interface MappedCount {
  total: number;
  /** The number of targets that the inner requirements need. */
  needed: number;
  /** The first mapping that exceeds the maximum of the outer count range. */
  tooMany?: YamlNode;
  tooManyNeeded?: YamlNode;
}

/** Checks the requirement mappings of a substitution (TOSCA 2.0, section 15.5). */
export class MappedRequirementsCheck {
  constructor(
    readonly parts: ServiceParts,
    /** The type of the substituted node. */
    readonly type: NodeType,
    readonly report: MappingReport,
  ) {}

  run(mappings: readonly Mapping[]): void {
    const unbounded = new Map<string, YamlNode>();
    const counts = new Map<string, MappedCount>();
    const shares = [...readShares(this.parts, new Map(), () => 1).values()].flat();
    // Ignore mappings to selectable node templates: only inner requirements are counted here.
    const requiring = new Map(shares.map((each) => [each.at, {
      ...each,
      ends: each.ends.filter(({ requirement }) => requirement !== undefined),
    }]));
    for (const { key, value } of mappings) {
      const [nameNode, countNode] = keyParts(key);
      const name = nameNode && stringOf(nameNode);
      const outer = name === undefined ? undefined : this.type.requirements.get(name);
      if (name === undefined || !outer) {
        if (!this.type.isPartial) {
          this.report.unknown(
            nameNode ?? key,
            `a requirement of ${this.type.label}`,
            "requirement",
            name ?? "",
            this.type.requirements.keys(),
          );
        }
        continue;
      }
      if (unbounded.has(name)) {
        this.report.error(
          key,
          `the requirement "${name}" again`,
          `The mapping at ${
            placeOf(unbounded.get(name)!)
          } is UNBOUNDED and already receives all remaining targets`,
          "Move the unbounded mapping to the end",
        );
      }
      const count = this.#mappingCount(countNode, name);
      if (count === undefined) continue;
      if (count === Infinity) unbounded.set(name, key);
      this.#requirementTargets(name, value, outer);
      const sum = counts.get(name) ?? { total: 0, needed: 0 };
      const mapped = countNode && count !== Infinity ? count : 1;
      sum.total += mapped;
      sum.needed += takeNeeded(requiring.get(key)!, Infinity);
      if (sum.total > outer.count.max) sum.tooMany ??= key;
      if (sum.needed > outer.count.min) sum.tooManyNeeded ??= key;
      counts.set(name, sum);
    }
    for (const [name, sum] of counts) this.#checkCounts(this.type.requirements.get(name)!, sum);
    for (const { at, ends } of requiring.values()) {
      for (const end of ends) if (!counts.get(end.from)?.tooManyNeeded) this.#checkNeeded(at, end);
    }
  }

  /** Reports an inner requirement whose mappings can never supply enough targets. */
  #checkNeeded(at: YamlNode, { from, requirement, template, needed, given }: MappedTargets): void {
    if (given >= needed || this.parts.model.report.hasErrorIn(at)) return;
    this.report.error(
      at,
      `the requirement "${from}" to "${requirement}" of "${template}"`,
      `The inner requirement needs ${needed} targets, but its mappings supply ${given}`,
      `Write [ ${from}, ${needed} ] for the requirement`,
    );
  }

  #mappingCount(node: YamlNode | undefined, name: string): number | undefined {
    if (!node) return 1;
    if (stringOf(node) === "UNBOUNDED") return Infinity;
    if (node instanceof YamlScalar && typeof node.value === "bigint" && node.value >= 0n) {
      return Number(node.value);
    }
    this.report.error(
      node,
      `the requirement "${name}"`,
      "Its count is an integer of at least 0, or UNBOUNDED",
      "Write [ REQUIREMENT, COUNT ]",
    );
  }

  #checkCounts(outer: Requirement, sum: MappedCount): void {
    const { min, max } = outer.count;
    const range = `The count range of "${outer.name}" is ${showRange(outer.count)} (${
      placeOf(outer.count.at ?? outer.key)
    })`;
    if (sum.tooManyNeeded) {
      this.report.error(
        sum.tooManyNeeded,
        `the requirement "${outer.name}" to ${sum.needed} requirements that must be fulfilled`,
        `${range}, so only ${min} targets are guaranteed`,
        "Make the inner requirements optional, or raise the minimum of the outer one",
        // Only warn if the count range is the default: the TOSCA committee's examples omit the range but assume a
        // target.
        outer.count.at === undefined,
      );
    }
    if (sum.tooMany) {
      this.report.error(
        sum.tooMany,
        `the requirement "${outer.name}" ${sum.total} times`,
        range,
        `Keep only ${max} of the mappings, or raise the maximum of the outer requirement`,
      );
    }
  }

  /** Checks the inner requirements or node templates that an outer requirement is mapped to. */
  #requirementTargets(name: string, value: YamlNode, outer: Requirement): void {
    const pair = pairOf(value);
    const first = pair && this.parts.templates.get(stringOf(pair[0])!);
    const isPair = first && first.type?.requirements.has(stringOf(pair[1])!);
    if (isPair) return this.#innerRequirement(name, first, pair[1], outer);
    const items = value.kind === "list" ? value.items : [value];
    if (pair && first && !this.parts.templates.has(stringOf(pair[1])!) && !first.type?.isPartial) {
      this.report.unknown(
        pair[1],
        `the requirement "${name}" to node template "${first.name}"`,
        "requirement",
        stringOf(pair[1])!,
        first.type?.requirements.keys() ?? [],
      );
      return;
    }
    const isMeantAsPair = pair && !first && !this.parts.templates.has(stringOf(pair[1])!);
    if (isMeantAsPair) {
      this.report.template(pair[0]);
      return;
    }
    for (const item of items) {
      const inner = pairOf(item);
      if (inner) {
        const template = this.report.template(inner[0]);
        if (template?.type) this.#innerRequirement(name, template, inner[1], outer);
        continue;
      }
      const template = this.report.template(item);
      if (template && !template.directives.includes("select")) {
        this.report.error(
          item,
          `the requirement "${name}" to node template "${template.name}"`,
          "The node template has no select directive, so its node is created here and cannot be the outer target",
          'Add "directives: [ select ]", or map to one of its requirements: [ TEMPLATE, REQUIREMENT ]',
        );
      } else if (template) this.#targetType(item, name, outer, template.type, `"${template.name}"`);
    }
  }

  /** Reports a mapping whose outer and inner target node types are unrelated, so that no target can satisfy both. */
  #targetType(
    at: YamlNode,
    name: string,
    { node: given }: Requirement,
    wanted: NodeType | undefined,
    where: string,
  ): void {
    if (!given || !wanted || given.isPartial || wanted.isPartial) return;
    if (given.derivesFrom(wanted) || wanted.derivesFrom(given)) return;
    this.report.error(
      at,
      `the requirement "${name}" to ${where}`,
      `Its targets are of the node type "${given.name}", but the mapping requires "${wanted.name}"`,
    );
  }

  #innerRequirement(
    name: string,
    template: Template,
    node: YamlNode,
    outer: Requirement,
  ): void {
    const innerName = stringOf(node)!;
    const inner = template.type!.requirements.get(innerName);
    if (!inner) {
      this.report.unknown(
        node,
        `the requirement "${name}" to node template "${template.name}"`,
        "requirement",
        innerName,
        template.type!.requirements.keys(),
      );
      return;
    }
    const fixed = fixedAssignment(this.parts, template, innerName);
    if (fixed) {
      this.report.error(
        node,
        `the requirement "${name}" to "${innerName}" of "${template.name}"`,
        `The inner requirement already has explicit targets (${placeOf(fixed)})`,
        "Leave the inner requirement without a target",
      );
    }
    if (outer.capability && inner.capability && !outer.capability.derivesFrom(inner.capability)) {
      this.report.error(
        node,
        `the requirement "${name}" to "${innerName}" of "${template.name}"`,
        `It requires the capability type "${inner.capability.name}", the outer one "${outer.capability.name}"`,
      );
    }
    this.#targetType(node, name, outer, inner.node, `"${innerName}" of "${template.name}"`);
  }
}
