import { type Json, type JsonObject, message, problem, sameJson, suggest } from "../base/mod.ts";
import type { ControlRule } from "../plan/mod.ts";
import { type Proposer, reasonProblem, type Refusal } from "./propose.ts";

/** The maximum number of child services per service. */
const childrenMax = 256;
/** The maximum nesting depth: a service may have children and grandchildren. */
const depthMax = 2;

/** An instance's request to deploy a child service. */
export interface ChildRequest {
  /** The name of a registered template. */
  readonly template: string;
  readonly inputs: JsonObject;
  readonly why?: string;
}

/** The service whose instance requests the child service. */
export interface Parent {
  readonly service: string;
  readonly controls: readonly ControlRule[];
  /** The number of ancestor services: 0 for a service that a user deployed. */
  readonly depth: number;
  /** The current number of child services. */
  readonly children: number;
}

/** An existing service that has the name requested for a child service. */
export interface ExistingService {
  /** The parent service, if the existing service is a child. */
  readonly parent?: string;
}

/**
 * Checks whether an instance may deploy a child service. Returns the refusal, or `undefined` if the deploy is allowed.
 * The rate limit is checked separately.
 */
export function refuseChild(
  service: string,
  request: ChildRequest,
  proposer: Proposer,
  { parent, namesake }: { readonly parent: Parent; readonly namesake?: ExistingService },
): Refusal | undefined {
  const wrong = reasonProblem(request.why);
  if (wrong) return { problem: wrong };
  const what = `Cannot deploy child service "${service}"`;
  const foreign = refuseTemplate(what, request.template, proposer, parent.controls);
  if (foreign) return foreign;
  if (namesake) {
    return namesake.parent === parent.service ? undefined : nameTaken(what, service, parent);
  }
  const why = parent.depth >= depthMax
    ? `"${parent.service}" is already nested two levels deep, which is the limit`
    : parent.children >= childrenMax
    ? `"${parent.service}" has ${parent.children} child services, which is the limit`
    : undefined;
  if (why === undefined) return undefined;
  const fix = parent.depth >= depthMax
    ? `Deploy the child service from an ancestor of "${parent.service}"`
    : "Delete a child service first";
  return { problem: problem("MESH_NOT_ALLOWED", { what, why, fix }) };
}

/**
 * Checks whether an instance may delete a service. The service must be a child of the instance's service, with a
 * template that the instance may deploy.
 */
export function refuseDeletion(
  service: string,
  { template, why }: { readonly template: string; readonly why?: string },
  proposer: Proposer,
  { parent, namesake }: {
    readonly parent: Omit<Parent, "depth" | "children">;
    readonly namesake: ExistingService;
  },
): Refusal | undefined {
  const wrong = reasonProblem(why);
  if (wrong) return { problem: wrong };
  const what = `Cannot delete service "${service}"`;
  if (namesake.parent === parent.service) {
    return refuseTemplate(what, template, proposer, parent.controls);
  }
  return {
    problem: problem("MESH_NOT_ALLOWED", {
      what,
      why: `The service is not a child of "${parent.service}"`,
      fix: message("Delete it as a user: ", suggest("service delete")),
    }),
  };
}

/** Returns the Control rules that allow a node to deploy child services from a template. */
export function rulesFor(
  template: string,
  node: string,
  controls: readonly ControlRule[],
): readonly ControlRule[] {
  return controls.filter(({ templates, services }) =>
    templates.includes(node) && services.includes(template)
  );
}

function refuseTemplate(
  what: string,
  template: string,
  proposer: Proposer,
  controls: readonly ControlRule[],
): Refusal | undefined {
  if (rulesFor(template, proposer.template, controls).length > 0) return undefined;
  return {
    problem: problem("MESH_NOT_ALLOWED", {
      what,
      why: `No Control policy lets "${proposer.template}" deploy template "${template}"`,
      fix:
        `Name "${template}" in the services of a Control policy whose target is "${proposer.template}"`,
    }),
  };
}

function nameTaken(what: string, service: string, parent: Parent): Refusal {
  return {
    problem: problem("MESH_CONFLICT", {
      what,
      why: `Service "${service}" already exists and is not a child of "${parent.service}"`,
      fix: "Choose another name",
    }),
  };
}

/**
 * Three-way merge of a child service's inputs: applies only the values that differ from the program's previous request.
 * A value that a user has set therefore survives a repeated request.
 */
export function mergeInputs(
  now: JsonObject,
  last: JsonObject,
  next: JsonObject,
): JsonObject {
  const valueOf = (inputs: JsonObject, name: string): Json | undefined =>
    Object.hasOwn(inputs, name) ? inputs[name] : undefined;
  const names = new Set([...Object.keys(now), ...Object.keys(next)]);
  return Object.fromEntries([...names].flatMap((name) => {
    const [before, wanted] = [valueOf(last, name), valueOf(next, name)];
    const isSame = before === undefined || wanted === undefined
      ? before === wanted
      : sameJson(before, wanted);
    const value = isSame ? valueOf(now, name) : wanted;
    return value === undefined ? [] : [[name, value]];
  }));
}
