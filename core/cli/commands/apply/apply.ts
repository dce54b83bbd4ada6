import { type Client, exitCodeOf, toProblems } from "../../../api/mod.ts";
import { fail, formatServiceRef, hasErrors, type Json, stableJson } from "../../../base/mod.ts";
import { askToConfirm } from "../../render/terminal/prompt.ts";
import { exitCodes } from "../../exit_codes.ts";
import type { OutputFlags } from "../../parser/flags.ts";
import { applyPlan, type ApplyResult, interruptedNotice } from "./apply_plan.ts";
import { withConfirmations } from "./confirm_plan.ts";
import { formatFolder, type RemovalMode } from "./format_folder.ts";
import { type FolderPlan, planFolder, serviceKey } from "./plan_folder.ts";
import { readDesiredFolder } from "./read_folder.ts";
import { poll } from "../../client/poll.ts";
import { painter } from "../../render/terminal/style.ts";
import { printData } from "../../render/output.ts";
import { formatRootNotice } from "../../render/plan.ts";
import { printProblems } from "../../render/problems.ts";
import type { CliEnvironment } from "../../environment.ts";
import {
  type AgentFlags,
  explainOldAgent,
  Interrupted,
  untilInterrupted,
  withAgent,
} from "../../client/with_agent.ts";

export type ApplyFlags = AgentFlags & OutputFlags & {
  readonly dryRun?: boolean;
  readonly check?: boolean;
  readonly yes?: boolean;
  readonly prune?: boolean;
  readonly confirm?: boolean;
  readonly release?: boolean;
  readonly watch?: boolean;
  readonly every: number;
  readonly timeout: number;
  readonly verbose?: boolean;
};

export async function apply(env: CliEnvironment, flags: ApplyFlags, path: string): Promise<number> {
  checkFlags(flags);
  if (flags.watch) {
    await untilInterrupted(env, (signal) => watchFolder(env, flags, path, signal));
    return exitCodes.ok;
  }
  return await withPlan(env, flags, path, async (plan, client) => {
    await printPlan(env, flags, plan);
    if (hasErrors(plan.problems)) return exitCodeOf(plan.problems);
    if (flags.dryRun || flags.check) {
      const differs = plan.services.some(({ change }) => change !== "unchanged");
      return flags.check && differs ? exitCodes.failed : exitCodes.ok;
    }
    if (hasWork(plan, flags) && !flags.yes && !await askToConfirm(env, "Apply it?")) {
      env.stderr.write("Nothing was changed\n");
      return exitCodes.failed;
    }
    let code: number = exitCodes.ok;
    const ended = await untilInterrupted(env, async (signal) => {
      const applying = { ...flags, leaving: removalMode(flags), signal };
      code = await reportApplied(env, await applyPlan(env, client, plan, applying));
    });
    if (ended === "done") return code;
    throw new Interrupted(interruptedNotice);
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
      fix: "Use only one of these options",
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
async function watchFolder(
  env: CliEnvironment,
  flags: ApplyFlags,
  path: string,
  signal: AbortSignal,
): Promise<void> {
  const failed = new Map<string, string>();
  let lastPrinted = "";
  const hasChanged = (value: unknown) => lastPrinted !== (lastPrinted = JSON.stringify(value));
  await poll(flags.every, async () => {
    try {
      await withPlan(env, flags, path, async (fullPlan, client) => {
        const requestBodies = new Map(fullPlan.services.map(({ ref, request }) => [
          serviceKey(ref),
          stableJson((request?.body ?? null) as Json),
        ]));
        const services = fullPlan.services.map((each) =>
          failed.get(serviceKey(each.ref)) === requestBodies.get(serviceKey(each.ref))
            ? { ...each, request: undefined }
            : each
        );
        const plan = { ...fullPlan, services };
        const hasSkippedChange = services.some(({ change, request }) =>
          change !== "unchanged" && change !== "remove" && !request
        );
        const leaving = hasSkippedChange && flags.prune ? "stay" : removalMode(flags);
        const shouldApply = !hasErrors(plan.problems) &&
          hasWork(plan, { prune: leaving === "prune" });
        if (hasChanged(summarizePlan(plan)) || shouldApply) await printPlan(env, flags, plan);
        if (hasErrors(plan.problems)) return;
        const applied = await applyPlan(env, client, plan, { ...flags, leaving, signal });
        await reportApplied(env, applied);
        for (const { ref, problems: [{ code }] } of applied.failed) {
          if (code === "AGENT_ROLLED_BACK") {
            failed.set(serviceKey(ref), requestBodies.get(serviceKey(ref))!);
          }
        }
      });
    } catch (error) {
      const problems = toProblems(error, "apply the folder");
      if (hasChanged(problems)) await printProblems(env, problems);
    }
  }, signal);
}

async function withPlan<T>(
  env: CliEnvironment,
  flags: ApplyFlags,
  path: string,
  action: (plan: FolderPlan, client: Client) => Promise<T>,
): Promise<T> {
  const wanted = await readDesiredFolder(env, path);
  return await withAgent(env, flags, async (client) => {
    const { prune = false, confirm, dryRun, check } = flags;
    const plan = await planFolder(env, client, wanted, { isPreview: dryRun || check, prune }).catch(
      explainOldAgent("apply a folder"),
    );
    const isRefused = !confirm && !dryRun && !check;
    return await action(withConfirmations(plan, { prune, isRefused }), client);
  });
}

function hasWork({ services }: FolderPlan, { prune }: Pick<ApplyFlags, "prune">): boolean {
  return services.some(({ change, request }) => request || change === "remove" && prune);
}

function removalMode({ prune, release }: ApplyFlags): RemovalMode {
  return prune ? "prune" : release ? "release" : "stay";
}

function summarizePlan({ name, services, problems }: FolderPlan) {
  return {
    name,
    services: services.map(({ ref, change, drift, plan, differences, notes }) => ({
      ref,
      change,
      drift,
      ...(differences && { differences }),
      ...(notes && { notes }),
      ...(plan?.secrets && { secrets: plan.secrets }),
      ...(plan?.impact && { impact: plan.impact }),
      ...(plan?.defaultedInputs && { defaultedInputs: plan.defaultedInputs }),
      instances: change === "remove" ? [] : plan?.service.changes ?? [],
    })),
    problems,
  };
}

async function printPlan(env: CliEnvironment, flags: ApplyFlags, plan: FolderPlan): Promise<void> {
  const { output } = flags;
  await printProblems(env, plan.problems);
  if (output === "json" || output === "yaml") {
    return await printData(env, output, summarizePlan(plan));
  }
  if (hasErrors(plan.problems)) return env.stderr.write("Nothing was changed\n");
  if (output === "name") {
    const changing = plan.services.filter(({ change }) => change !== "unchanged");
    return env.stdout.write(changing.map(({ ref }) => `${formatServiceRef(ref)}\n`).join(""));
  }
  const options = { leaving: removalMode(flags), isWide: output === "wide" };
  env.stdout.write(formatFolder(env, plan, painter(env, env.stdout), options));
  for (const { change, plan: shown } of plan.services) {
    if (shown && change !== "unchanged" && change !== "remove") {
      env.stderr.write(formatRootNotice(shown));
    }
  }
}

/** Prints the failures of an apply, and returns the exit code. */
async function reportApplied(env: CliEnvironment, { done, failed }: ApplyResult): Promise<number> {
  const problems = failed.flatMap((each) => each.problems);
  await printProblems(env, problems);
  if (failed.length > 0) {
    const names = failed.map(({ ref }) => formatServiceRef(ref)).join(", ");
    env.stderr.write(
      `Applied ${done.length} of ${done.length + failed.length}; failed: ${names}\n`,
    );
  }
  return exitCodeOf(problems);
}
