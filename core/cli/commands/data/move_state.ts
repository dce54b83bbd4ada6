import { resolve } from "node:path";
import { ProblemsError, type StateMoveView } from "../../../api/mod.ts";
import { fail, formatBytes, listOf, ProblemError } from "../../../base/mod.ts";
import {
  type AgentFlags,
  explainOldAgent,
  untilInterrupted,
  withAgent,
  withAgentNow,
} from "../../client/with_agent.ts";
import type { CliEnvironment } from "../../environment.ts";
import { exitCodes } from "../../exit_codes.ts";

const pollMs = 500;
const switchMsMax = 120_000;
const progressStepBytes = 256 * 1024 * 1024;

export async function moveState(
  env: CliEnvironment,
  flags: AgentFlags,
  directory: string,
): Promise<number> {
  const to = resolve(env.directory(), directory);
  const outcome = await untilInterrupted(env, async (signal) => {
    const { state: from, warnings = [] } = await withAgent(env, flags, async (client) => {
      const view = await client.call("stateMove", {}, signal);
      const isStarted = view.state === to ||
        view.move?.to === to && view.move.phase !== "cancelled";
      return isStarted ? view : await client.call("beginStateMove", { body: { to } }, signal);
    }).catch(explainOldAgent("move the state"));
    for (const line of warnings) env.stderr.write(`warning: ${line}\n`);
    const { fileSystem } = await follow(env, flags, to, signal);
    env.stdout.write(`All hosts use the state in "${to}"${fileSystem ? ` (${fileSystem})` : ""}\n`);
    if (from !== to) {
      env.stdout.write(`The copy in "${from}" is retired. You can delete or unmount it\n`);
    }
  });
  if (outcome === "done") return exitCodes.ok;
  env.stderr.write(
    "A move that has started continues in the agent. To follow it, repeat the command\n",
  );
  return exitCodes.interrupted;
}

/** Prints each phase, and returns once all hosts use the new directory. The agent does not answer while it switches. */
async function follow(
  env: CliEnvironment,
  flags: AgentFlags,
  to: string,
  signal: AbortSignal,
): Promise<StateMoveView> {
  let [printed, why, deadlineMs] = ["", "", env.monotonicMs() + switchMsMax];
  while (env.monotonicMs() < deadlineMs) {
    signal.throwIfAborted();
    const view = await withAgentNow(env, flags, (client) => client.call("stateMove", {}, signal))
      .catch((error) => {
        if (!(error instanceof ProblemError || error instanceof ProblemsError)) throw error;
        why = error.message;
        return undefined;
      });
    if (view?.state === to && view.waiting.length === 0) return view;
    if (view?.state === to) {
      why = `The state has moved, but there is no confirmation from ${listOf(view.waiting)}`;
    } else if (view) deadlineMs = env.monotonicMs() + switchMsMax;
    const line = view ? describePhase(view, to) : printed;
    if (line !== printed) env.stderr.write(`${printed = line}\n`);
    await new Promise((done) => setTimeout(done, pollMs));
  }
  fail("AGENT_PEER_UNREACHABLE", {
    what: `Cannot confirm that all hosts use the state in "${to}"`,
    why,
    fix:
      "Keep both directories mounted. A host switches when its agent starts. Then repeat this command",
  });
}

/** Fails if the move was cancelled. */
function describePhase({ move, state }: StateMoveView, to: string): string {
  if (state === to || move?.phase === "switching") return "switch the agents to the new directory";
  if (move?.to !== to || move.phase === "cancelled") {
    fail("STATE_MOVE_FAILED", {
      what: `The move was cancelled, and the state is still in "${state}"`,
      why: move?.why,
      fix: "Remove the cause, and repeat the command",
    });
  }
  if (move.phase === "paused") return "pause all writes, and copy the last changes";
  const steps = Math.floor((move.copiedBytes ?? 0) / progressStepBytes);
  return steps === 0 ? "copy the state" : `copied ${formatBytes(steps * progressStepBytes)}`;
}
