import { stringOf, type YamlNode, YamlScalar } from "../../yaml/mod.ts";
import type { Entry } from "../read/grammar.ts";
import type { RequirementAssignment } from "../read/requirement.ts";
import type { Requirement } from "../resolve/model.ts";
import type { ServiceParts, Template } from "../resolve/templates.ts";

/** The number of outer targets that an inner requirement or selectable node template can accept. */
export interface TargetNeeds {
  /** The minimum number of targets, from the count range or from assignments with `optional: false`. */
  readonly needed: number;
  /** The number of targets that non-optional assignments request. */
  readonly asked: number;
  readonly max: number;
}

/** The needs of a requirement that does not exist or already has its targets. */
export const noNeeds: TargetNeeds = { needed: 0, asked: 0, max: 0 };

/** Returns how many outer targets an inner requirement needs and accepts (TOSCA 2.0, section 15.5.4). */
export function requirementNeeds(
  parts: ServiceParts,
  template: Template,
  requirement: Requirement,
): TargetNeeds {
  const written = assignmentsOf(template, requirement.name);
  const dangling = written.filter(({ value }) => !namesTemplate(parts, value));
  const isOnlySelected = template.directives.every((each) => each === "select");
  if (isOnlySelected || written.length > 0 && dangling.length === 0) return noNeeds;
  const { min, max } = requirement.count;
  const fixed = sum(written) - sum(dangling);
  const isOptional = written.length > 0 && written.every(({ value }) => value.optional?.value);
  const explicit = sum(dangling.filter(({ value }) => value.optional?.value === false));
  const needed = isOptional ? 0 : Math.max(explicit, min - fixed, 0);
  const asked = sum(dangling.filter(({ value }) => !value.optional?.value));
  return { needed, asked: Math.max(needed, asked), max: Math.max(0, max - fixed) };
}

/**
 * Returns how many outer targets a selectable node template needs: one if a mandatory requirement targets the template.
 */
export function selectionNeeds(parts: ServiceParts, template: Template): TargetNeeds {
  if (!template.directives.includes("select")) return noNeeds;
  const needed = template.directives.length === 1 && isIndispensable(parts, template) ? 1 : 0;
  return { needed, asked: needed, max: Infinity };
}

/** Whether any mandatory requirement assignment targets the node template. */
function isIndispensable(parts: ServiceParts, target: Template): boolean {
  return [...parts.templates.values()].some(({ type, definition }) =>
    definition.requirements?.some(({ name, value }) => {
      const isOptional = value.optional?.value ?? type?.requirements.get(name)?.count.min === 0;
      return targetName(value) === target.name && !isOptional;
    })
  );
}

/**
 * Returns the key of a requirement's first assignment if all assignments name their targets, so the requirement is not
 * dangling.
 */
export function fixedAssignment(
  parts: ServiceParts,
  template: Template,
  requirement: string,
): YamlNode | undefined {
  const written = assignmentsOf(template, requirement);
  return written.every(({ value }) => namesTemplate(parts, value)) ? written[0]?.key : undefined;
}

function assignmentsOf(template: Template, name: string): readonly Entry<RequirementAssignment>[] {
  return (template.definition.requirements ?? []).filter((each) => each.name === name);
}

function namesTemplate(parts: ServiceParts, assignment: RequirementAssignment): boolean {
  const name = targetName(assignment);
  return name !== undefined && parts.templates.has(name);
}

function targetName({ node }: RequirementAssignment): string | undefined {
  const name = node?.kind === "list" ? node.items[0] : node;
  return name && stringOf(name);
}

/** Sums the counts of assignments. A computed count is assumed to be 1. */
function sum(assignments: readonly Entry<RequirementAssignment>[]): number {
  return assignments.reduce((total, { value: { count } }) => {
    const isNumber = count instanceof YamlScalar && typeof count.value === "bigint";
    return total + (isNumber ? Number(count.value) : 1);
  }, 0);
}
