import type { DeployAnswer, Progress } from "../../api/mod.ts";
import {
  formatServiceRef,
  message,
  type Problem,
  problem,
  ProblemError,
  type ServiceRef,
  suggest,
} from "../../base/mod.ts";
import type { VerboseFlags, WaitFlags } from "../parser/flags.ts";
import type { Attempt } from "./reconnect.ts";
import { printProblems } from "../render/problems.ts";
import type { ProgressView } from "../render/terminal/progress.ts";
import type { ServiceFlags } from "../parser/service_flags.ts";
import type { CliEnvironment } from "../environment.ts";
import { ReleaseProgress } from "./release_progress.ts";
import { waitFor } from "./wait.ts";
import { isUnknownField } from "./with_agent.ts";

/** The warnings that are known only at the end of a change. */
const lateWarnings: readonly string[] = [
  "AGENT_DATA_UNKEPT",
  "AGENT_HOST_UNKNOWN",
  "AGENT_SITE_UNREACHABLE",
];

/** The ways in which a change ends, with the service's resulting status. */
export const statusAfter = {
  settled: "ready",
  waiting: "not fully ready",
  degraded: "degraded",
  held: "held",
  stopped: "stopped",
} as const;
type ChangeEnd = keyof typeof statusAfter;

/**
 * Shows progress until a generation has settled or is held, or until the remaining work waits for a host or a stopped instance.
 * Throws on failure, timeout or Ctrl-C. Prints new data-loss warnings and appends them to `problems`.
 */
export async function followChange(
  env: CliEnvironment,
  flags: ServiceFlags & WaitFlags,
  ref: ServiceRef,
  { generation, problems, planned, interrupted }: {
    readonly generation: number;
    readonly problems: Problem[];
    /** The instances that a release changes. If absent, the steps are shown. */
    readonly planned?: ReadonlySet<string>;
    /** The notice after Ctrl-C. */
    readonly interrupted: string;
  },
  toLocalPaths: (problem: Problem) => Problem = (found) => found,
): Promise<ChangeEnd> {
  const path = { namespace: ref.namespace, name: ref.service };
  let release = planned && new ReleaseProgress(env, ref, planned);
  let last: Progress | undefined;
  const follow = async (attempt: Attempt, view: ProgressView): Promise<void> => {
    const { client, signal, markConnected } = attempt;
    const query = { generation, ...(release && { rows: true }) };
    for await (const progress of client.stream("follow", { path, query }, signal, markConnected)) {
      if (progress.kind !== "rows") last = progress;
      const { problem: found } = progress;
      if (progress.kind === "phase" && found && lateWarnings.includes(found.code)) {
        if (problems.some(({ what }) => what === found.what)) continue;
        const warning = toLocalPaths(found);
        problems.push(warning);
        view.clear();
        release?.pause();
        await printProblems(env, [warning]);
        continue;
      }
      if (release) await release.show(progress, attempt);
      else if (progress.kind === "step" || progress.kind === "phase") view.show(progress);
      if (progress.kind === "failed") throw notReady(ref, progress);
    }
  };
  const step = async (attempt: Attempt, view: ProgressView): Promise<true> => {
    try {
      await follow(attempt, view);
    } catch (error) {
      // An agent of version 0.1.0 reports only steps.
      if (!release || !isUnknownField(error)) throw error;
      release = undefined;
      await follow(attempt, view);
    } finally {
      release?.pause();
    }
    return true;
  };
  await waitFor(env, flags, {
    step,
    interrupted: () => interrupted,
    unfinished: (when) => ({
      what: `The change of service "${formatServiceRef(ref)}" is not complete ${when}`,
      why: last && `Last progress: ${last.message}`,
      fix: message(
        "See: ",
        suggest(`why ${formatServiceRef(ref)}`),
        ". The work continues in the agent",
      ),
    }),
  });
  if (last?.kind === "settled" && last.phase === "stopped") return "stopped";
  const isHeld = last?.phase === "held";
  if (last?.kind !== "settled") return "settled";
  const isComplete = last.done >= last.total;
  if (isComplete && !isHeld && last.phase !== "degraded") return "settled";
  env.stderr.write(`${last.message}\n`);
  return isHeld ? "held" : isComplete ? "degraded" : "waiting";
}

/** Returns the instances whose rows a release shows, or `undefined` if the user wants to see the steps. */
export function plannedRows(
  { plan }: Pick<DeployAnswer, "plan">,
  { verbose }: VerboseFlags,
): ReadonlySet<string> | undefined {
  const changes = plan?.service.changes.filter(({ change }) => change !== "unchanged");
  return verbose ? undefined : new Set(changes?.map(({ id }) => id));
}

function notReady(ref: ServiceRef, progress: Progress): ProblemError {
  // A plan reports a problem that may pass as a warning. Once it has failed the change, it must set the exit code.
  if (progress.problem) return new ProblemError({ ...progress.problem, severity: "error" });
  return new ProblemError(
    problem("CLI_NOT_READY", {
      what: `Service "${formatServiceRef(ref)}" failed: ${progress.message}`,
      fix: message(
        "See: ",
        suggest(`why ${formatServiceRef(ref)}${progress.item ? `/${progress.item}` : ""}`),
      ),
    }),
  );
}
