import type { PlanView } from "../../agent/mod.ts";
import { effectTexts } from "../effect_text.ts";

/** Adds a readable command line to each step, so that clients need not know every kind of effect. */
function shownPlan(plan: PlanView): PlanView {
  const hosts = plan.hosts.map((host) => ({
    ...host,
    steps: host.steps.map((step) => ({ ...step, text: effectTexts(step.do).join("\n") })),
  }));
  return { ...plan, hosts };
}

type WithPlans = PlanView | { readonly plan?: PlanView; readonly plans?: readonly PlanView[] };

/** Adds step texts to a response that is a plan or contains plans. */
export function withStepTexts(response: WithPlans): WithPlans {
  if ("saved" in response) return shownPlan(response);
  const { plan, plans } = response;
  return {
    ...response,
    ...(plan && { plan: shownPlan(plan) }),
    ...(plans && { plans: plans.map(shownPlan) }),
  };
}
