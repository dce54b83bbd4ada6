import { type Client, exitCodeOf, toProblems } from "../../api/mod.ts";
import { fail, formatServiceRef, hasErrors, type Json, stableJson } from "../../base/mod.ts";
import type { ApplyFlags } from "../apply_routes.ts";
import { isWanted } from "../ask.ts";
import { exitCodes } from "../exit_codes.ts";
import { type Applied, applyPlan } from "../folder/apply_plan.ts";
import { withConfirmations } from "../folder/confirm_plan.ts";
import { formatFolder, type Leaving } from "../folder/format_folder.ts";
import { type FolderPlan, keyOf, planFolder } from "../folder/plan_folder.ts";
import { readWanted } from "../folder/read_folder.ts";
import { tellOlder } from "../older_agent.ts";
import { pause } from "../past_restarts.ts";
import { painter } from "../render/colour.ts";
import { printData } from "../render/output.ts";
import { printProblems } from "../render/problems.ts";
import type { Surroundings } from "../surroundings.ts";
import { untilInterrupted, withAgent } from "../with_agent.ts";

export async function apply(it: Surroundings, flags: ApplyFlags, path: string): Promise<number> {
  checkFlags(flags);
  if (flags.watch) {
    await untilInterrupted(it, (signal) => keepApplying(it, flags, path, signal));
    return exitCodes.ok;
  }
  return await withPlan(it, flags, path, async (plan, client) => {
    await printPlan(it, flags, plan);
    if (hasErrors(plan.problems)) return exitCodeOf(plan.problems);
    if (flags.dryRun || flags.check) {
      const differs = plan.services.some(({ change }) => change !== "unchanged");
      return flags.check && differs ? exitCodes.failed : exitCodes.ok;
    }
    if (hasWork(plan, flags) && !flags.yes && !await isWanted(it, "Apply it?")) {
      it.stderr.write("Nothing was changed\n");
      return exitCodes.failed;
    }
    let code: number = exitCodes.ok;
    const ended = await untilInterrupted(it, async (signal) => {
      const applying = { ...flags, leaving: leavingOf(flags), signal };
      code = await tell(it, await applyPlan(it, client, plan, applying));
    });
    if (ended === "done") return code;
    it.stderr.write(
      "Changes that were asked for continue in the agents. Apply again for the rest\n",
    );
    return exitCodes.interrupted;
  });
}

function checkFlags({ watch, yes, dryRun, check, prune, release, confirm }: ApplyFlags): void {
  if (watch && confirm) {
    fail("CLI_USAGE", {
      what: "Cannot use --watch and --confirm together",
      why: "That would confirm future changes before you have seen them",
      fix: "Apply the folder once with --confirm, then watch it",
    });
  }
  if (prune && release) {
    fail("CLI_USAGE", {
      what: "Cannot use --prune and --release together",
      fix: "Leave one of them out",
    });
  }
  if (watch && (!yes || dryRun || check)) {
    fail("CLI_USAGE", {
      what: "Cannot watch the folder without applying it",
      fix: "Use --watch --yes, without --dry-run and --check",
    });
  }
}

/**
 * Watch mode: applies the folder repeatedly, and prints only changes. A change that was rolled back is not retried
 * until the folder changes, because each retry would restart instances.
 */
async function keepApplying(
  it: Surroundings,
  flags: ApplyFlags,
  path: string,
  signal: AbortSignal,
): Promise<void> {
  const failed = new Map<string, string>();
  let said = "";
  const isNews = (news: unknown) => said !== (said = JSON.stringify(news));
  for (; !signal.aborted; await pause(flags.every, signal)) {
    try {
      await withPlan(it, flags, path, async (whole, client) => {
        const wishes = new Map(whole.services.map(({ ref, request }) => [
          keyOf(ref),
          stableJson((request?.body ?? null) as Json),
        ]));
        const services = whole.services.map((each) =>
          failed.get(keyOf(each.ref)) === wishes.get(keyOf(each.ref))
            ? { ...each, request: undefined }
            : each
        );
        const plan = { ...whole, services };
        const isHeld = services.some(({ change, request }) =>
          change !== "unchanged" && change !== "remove" && !request
        );
        const leaving = isHeld && flags.prune ? "stay" : leavingOf(flags);
        const isDue = !hasErrors(plan.problems) && hasWork(plan, { prune: leaving === "prune" });
        if (isNews(summaryOf(plan)) || isDue) await printPlan(it, flags, plan);
        if (hasErrors(plan.problems)) return;
        const applied = await applyPlan(it, client, plan, { ...flags, leaving, signal });
        await tell(it, applied);
        for (const { ref, problems: [{ code }] } of applied.failed) {
          if (code === "AGENT_ROLLED_BACK") failed.set(keyOf(ref), wishes.get(keyOf(ref))!);
        }
      });
    } catch (error) {
      const problems = toProblems(error, "apply the folder");
      if (isNews(problems)) await printProblems(it, problems);
    }
  }
}

async function withPlan<T>(
  it: Surroundings,
  flags: ApplyFlags,
  path: string,
  action: (plan: FolderPlan, client: Client) => Promise<T>,
): Promise<T> {
  const wanted = await readWanted(it, path);
  return await withAgent(it, flags, async (client) => {
    const plan = await planFolder(it, client, wanted).catch(tellOlder("apply a folder"));
    const { prune = false, confirm, dryRun, check } = flags;
    const isRefused = !confirm && !dryRun && !check;
    return await action(withConfirmations(plan, { prune, isRefused }), client);
  });
}

function hasWork({ services }: FolderPlan, { prune }: Pick<ApplyFlags, "prune">): boolean {
  return services.some(({ change, request }) => request || change === "remove" && prune);
}

function leavingOf({ prune, release }: ApplyFlags): Leaving {
  return prune ? "prune" : release ? "release" : "stay";
}

function summaryOf({ name, services, problems }: FolderPlan) {
  return {
    name,
    services: services.map(({ ref, change, drift, plan }) => ({
      ref,
      change,
      drift,
      instances: plan?.service.changes ?? [],
    })),
    problems,
  };
}

async function printPlan(it: Surroundings, flags: ApplyFlags, plan: FolderPlan): Promise<void> {
  const { output } = flags;
  await printProblems(it, plan.problems);
  if (output === "json" || output === "yaml") return await printData(it, output, summaryOf(plan));
  if (hasErrors(plan.problems)) return it.stderr.write("Nothing was changed\n");
  if (output === "name") {
    const changing = plan.services.filter(({ change }) => change !== "unchanged");
    return it.stdout.write(changing.map(({ ref }) => `${formatServiceRef(ref)}\n`).join(""));
  }
  const options = { leaving: leavingOf(flags), isWide: output === "wide" };
  it.stdout.write(formatFolder(plan, painter(it, it.stdout), options));
}

/** Prints the failures of an apply, and returns the exit code. */
async function tell(it: Surroundings, { done, failed }: Applied): Promise<number> {
  const problems = failed.flatMap((each) => each.problems);
  await printProblems(it, problems);
  if (failed.length > 0) {
    const names = failed.map(({ ref }) => formatServiceRef(ref)).join(", ");
    it.stderr.write(`Applied ${done.length} of ${done.length + failed.length}; failed: ${names}\n`);
  }
  return exitCodeOf(problems);
}
