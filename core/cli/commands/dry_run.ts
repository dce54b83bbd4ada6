import { type DeployAnswer, exitCodeOf, type HostAnswer, type PlanView } from "../../api/mod.ts";
import type { ServiceRef } from "../../base/mod.ts";
import type { OutputFlags } from "../flags.ts";
import { painter } from "../render/colour.ts";
import { printData } from "../render/output.ts";
import { formatPlan } from "../render/plan.ts";
import { printProblems } from "../render/problems.ts";
import type { Surroundings } from "../surroundings.ts";
import { tellOlder } from "../older_agent.ts";
import { printPlan } from "./plan.ts";

const planning = "show this change before it is made";

/** Prints the plan from the agent's response to a dry run of a service change. */
export async function printDryRun(
  it: Surroundings,
  flags: OutputFlags,
  ref: ServiceRef,
  answering: Promise<DeployAnswer>,
): Promise<number> {
  const { plan } = await answering.catch(tellOlder(planning));
  return await printPlan(it, flags, plan!, { ref, body: {} });
}

/** Prints how a host change would affect services. `change` describes the host's new state, such as `is drained`. */
export async function printHostDryRun(
  it: Surroundings,
  flags: OutputFlags,
  answering: Promise<HostAnswer>,
  change: string,
): Promise<number> {
  const answer = await answering.catch(tellOlder(planning));
  const plans = answer.plans ?? [];
  const problems = answer.services.flatMap((each) => each.problems);
  await printProblems(it, problems);
  const changing = plans.filter((each) => changesIn(each).length > 0);
  if (flags.output === "json" || flags.output === "yaml") {
    const shown = plans.map(({ saved: _, ...plan }) => plan);
    await printData(it, flags.output, { ...answer, plans: shown });
  } else if (flags.output === "name") {
    it.stdout.write(changing.flatMap(changesIn).map(({ id }) => `${id}\n`).join(""));
  } else if (changing.length === 0) {
    it.stdout.write(`No service changes if host "${answer.host.name}" ${change}\n`);
  } else {
    const paint = painter(it, it.stdout);
    const isWide = flags.output === "wide";
    it.stdout.write(changing.map((each) => formatPlan(each, paint, { isWide })).join("\n"));
  }
  return exitCodeOf(problems);
}

function changesIn({ service }: PlanView) {
  return service.changes.filter(({ change }) => change !== "unchanged");
}
