import { type DeployAnswer, exitCodeOf, type HostAnswer, type PlanView } from "../../../api/mod.ts";
import type { ServiceRef } from "../../../base/mod.ts";
import { printPlan } from "./plan.ts";
import type { OutputFlags } from "../../parser/flags.ts";
import { painter } from "../../render/terminal/style.ts";
import { printData } from "../../render/output.ts";
import { formatPlan } from "../../render/plan.ts";
import { printProblems } from "../../render/problems.ts";
import type { CliEnvironment } from "../../environment.ts";
import { explainOldAgent } from "../../client/with_agent.ts";

const dryRunAction = "preview this change with --dry-run";

/** Prints the plan from the agent's response to a dry run of a service change. */
export async function printDryRun(
  env: CliEnvironment,
  flags: OutputFlags,
  ref: ServiceRef,
  response: Promise<DeployAnswer>,
): Promise<number> {
  const { plan } = await response.catch(explainOldAgent(dryRunAction));
  return await printPlan(env, flags, plan!, { ref, body: {} });
}

/** Prints how a host change would affect services. `change` describes the host's new state, such as `is drained`. */
export async function printHostDryRun(
  env: CliEnvironment,
  flags: OutputFlags,
  response: Promise<HostAnswer>,
  change: string,
): Promise<number> {
  const answer = await response.catch(explainOldAgent(dryRunAction));
  const plans = answer.plans ?? [];
  const problems = answer.services.flatMap((each) => each.problems);
  await printProblems(env, problems);
  const changing = plans.filter((each) => changesIn(each).length > 0);
  if (flags.output === "json" || flags.output === "yaml") {
    const shown = plans.map(({ saved: _, ...plan }) => plan);
    await printData(env, flags.output, { ...answer, plans: shown });
  } else if (flags.output === "name") {
    env.stdout.write(changing.flatMap(changesIn).map(({ id }) => `${id}\n`).join(""));
  } else if (changing.length === 0) {
    env.stdout.write(`No service changes if host "${answer.host.name}" ${change}\n`);
  } else {
    const paint = painter(env, env.stdout);
    const isWide = flags.output === "wide";
    env.stdout.write(changing.map((each) => formatPlan(each, paint, { isWide })).join("\n"));
  }
  return exitCodeOf(problems);
}

function changesIn({ service }: PlanView) {
  return service.changes.filter(({ change }) => change !== "unchanged");
}
