/** Passes a draft through the impact check, and builds the plan that its caller sees. */
import { hasErrors, type Problem, sameJson } from "../../../base/mod.ts";
import { valueToJson } from "../../services/state/values.ts";
import type { EngineContext } from "../engine_context.ts";
import { Assessment, type AssessOptions } from "../impact/assessment.ts";
import type { Draft } from "./draft.ts";
import { rolloutOf, toPlanView } from "./plan_view.ts";
import type { DeployAnswer, DeployRequest, PlanView } from "./requests.ts";

export interface Review {
  readonly plan: PlanView;
  /** Absent if the change is refused. */
  readonly assessment?: Assessment;
}

export async function reviewDraft(
  context: EngineContext,
  request: DeployRequest,
  draft: Draft,
  { isRequested, ...options }: Pick<AssessOptions, "harms" | "viewer"> & { isRequested?: boolean },
): Promise<Review> {
  const { clout, service: { instances }, state } = draft;
  const rollout = rolloutOf(draft);
  const { changes } = rollout;
  if (clout === undefined || hasErrors(draft.problems)) {
    return { plan: toPlanView(request, { ...draft, changes }) };
  }
  const secrets = draft.secrets?.changes ?? [];
  const change = { state, after: { clout, instances }, secrets, isRequested };
  const assessment = await Assessment.of(context, change, { ...options, rollout });
  const problems = [...assessment.problems, ...draft.problems];
  const defaultedInputs = defaultedInputsOf(draft);
  const plan = {
    ...toPlanView(request, { ...draft, changes, problems, impact: assessment.entries }),
    ...(defaultedInputs.length > 0 && { defaultedInputs }),
  };
  return hasErrors(problems) ? { plan } : { plan, assessment };
}

/** Returns the fields of an answer that come from its plan. */
export function answerFieldsOf(
  plan: PlanView,
  warnings: readonly Problem[] = [],
): Pick<DeployAnswer, "impact" | "plan" | "problems"> {
  const { impact = [], problems } = plan;
  return { plan, problems: [...problems, ...warnings], ...(impact.length > 0 && { impact }) };
}

/** A deploy replaces all inputs, so an omitted input silently gets another value. */
function defaultedInputsOf({ clout, inputs, state: { asked, graph } }: Draft): string[] {
  if (asked === undefined || asked.spec.deleting || graph === undefined) return [];
  return Object.keys(asked.spec.inputs).filter((name) => {
    const [before, after] = [graph.spec.clout, clout!]
      .map(({ service }) => valueToJson(service.inputs.get(name) ?? null));
    return !Object.hasOwn(inputs, name) && clout!.service.inputs.has(name) &&
      !sameJson(before, after);
  });
}
