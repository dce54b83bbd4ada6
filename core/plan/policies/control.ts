import { didYouMean, type Problem, problem, type ProblemParts } from "../../base/mod.ts";
import { type Clout, CloutIndex, type Policy } from "../../clout/mod.ts";
import { whereOf } from "./placement_policies.ts";
import { durationMs } from "../graph/values.ts";

/** The permissions that a Control policy grants to the instances of its targets. */
export interface ControlRule {
  /** The policy's name. */
  readonly policy: string;
  /** The names of the targeted node templates. */
  readonly templates: readonly string[];
  /** The service inputs that the instances may change. */
  readonly inputs: readonly string[];
  /** The templates from which the instances may deploy child services. */
  readonly services: readonly string[];
  /** The minimum interval between two changes of the same input or child service. */
  readonly everyMs: number;
}

const controlType = "org.khutulun:1.0::Control";

const everyDefaultMs = 10_000;

/** Reads the Control policies, which allow a service's instances to change the service's inputs. */
export function readControls(clout: Clout): readonly ControlRule[] {
  const index = new CloutIndex(clout);
  return controlsOf(clout).map((policy) => ({
    policy: policy.name,
    templates: index.templatesOf(policy),
    inputs: textsIn(policy, "inputs"),
    services: textsIn(policy, "services"),
    everyMs: durationMs(policy.properties.get("every")) ?? everyDefaultMs,
  }));
}

/**
 * Warns about parts of Control policies that have no effect: inputs without a value, and targets without a mesh socket.
 */
export function controlProblems(clout: Clout): readonly Problem[] {
  const known = [...clout.service.inputs.keys()];
  const index = new CloutIndex(clout);
  return controlsOf(clout).flatMap((policy) => [
    ...textsIn(policy, "inputs").filter((input) => !known.includes(input)).map((input) =>
      warning(policy, {
        what: `Policy "${policy.name}" names input "${input}", which has no value`,
        fix: didYouMean(input, known) ??
          `Declare input "${input}" with a default, or remove it here`,
      })
    ),
    ...index.templatesOf(policy)
      .filter((name) => index.ofTemplate(name).some((each) => each.properties.get("mesh") !== true))
      .map((name) =>
        warning(policy, {
          what: `Policy "${policy.name}" has no effect on "${name}": it has no socket`,
          fix:
            `Set the property "mesh" of "${name}" to true; only processes and containers have it`,
        })
      ),
  ]);
}

function warning(policy: Policy, parts: Pick<ProblemParts, "what" | "fix">): Problem {
  return problem("PLAN_POLICY", { severity: "warning", where: whereOf(policy), ...parts });
}

function controlsOf({ service }: Clout): readonly Policy[] {
  return service.policies.filter(({ types }) => types.includes(controlType));
}

function textsIn({ properties }: Policy, name: string): readonly string[] {
  const texts = properties.get(name);
  return Array.isArray(texts) ? texts.filter((each) => typeof each === "string") : [];
}
