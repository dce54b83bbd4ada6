import { resolve } from "node:path";
import type { StateMoveView } from "../../../api/mod.ts";
import { fail, formatBytes, listOf } from "../../../base/mod.ts";
import { waitFor, waitUntilDone } from "../../client/wait.ts";
import { type AgentFlags, explainOldAgent } from "../../client/with_agent.ts";
import type { CliEnvironment } from "../../environment.ts";

export type MoveStateFlags = AgentFlags & { readonly timeout: number };

const switchMsMax = 120_000;
const progressStepBytes = 256 * 1024 * 1024;
const continues =
  "A move that has started continues in the agent. To follow it, repeat the command";

export async function moveState(
  env: CliEnvironment,
  flags: MoveStateFlags,
  directory: string,
): Promise<void> {
  const to = resolve(env.directory(), directory);
  const { state: from, warnings = [] } = await waitUntilDone(env, flags, {
    startsWork: true,
    async step({ client, signal }) {
      const view = await client.call("stateMove", {}, signal);
      const isStarted = view.state === to || !isCancelled(view, to);
      return isStarted ? view : await client.call("beginStateMove", { body: { to } }, signal);
    },
    interrupted: () => continues,
  }).catch(explainOldAgent("move the state"));
  for (const line of warnings) env.stderr.write(`warning: ${line}\n`);
  const { state, move, fileSystem } = await follow(env, flags, to);
  if (state !== to) {
    fail("STATE_MOVE_FAILED", {
      what: `The move was cancelled, and the state is still in "${state}"`,
      why: move?.why,
      fix: "Remove the cause, and repeat the command",
    });
  }
  env.stdout.write(`All hosts use the state in "${to}"${fileSystem ? ` (${fileSystem})` : ""}\n`);
  if (from !== to) {
    env.stdout.write(`The copy in "${from}" is retired. You can delete or unmount it\n`);
  }
}

/** Prints each phase, and returns once all hosts use the new directory, or the move is cancelled. */
function follow(env: CliEnvironment, flags: MoveStateFlags, to: string): Promise<StateMoveView> {
  let [printed, why, deadlineMs] = ["", "", env.monotonicMs() + switchMsMax];
  return waitFor(env, flags, {
    async step({ client, signal }) {
      const view = await client.call("stateMove", {}, signal);
      if (view.state === to ? view.waiting.length === 0 : isCancelled(view, to)) return view;
      const line = describePhase(view, to);
      if (line !== printed) env.stderr.write(`${printed = line}\n`);
      if (view.state === to) {
        fail("AGENT_PEER_UNREACHABLE", {
          what: `The state has moved, but there is no confirmation from ${listOf(view.waiting)}`,
        });
      }
      [why, deadlineMs] = [`Last progress: ${line}`, env.monotonicMs() + switchMsMax];
    },
    // The agents do not answer while they switch, so failures are expected for a limited time.
    onFailure({ what }) {
      why = what;
      if (env.monotonicMs() < deadlineMs) return;
      fail("AGENT_PEER_UNREACHABLE", {
        what: `Cannot confirm that all hosts use the state in "${to}"`,
        why,
        fix:
          "Keep both directories mounted. A host switches when its agent starts. Then repeat this command",
      });
    },
    interrupted: () => continues,
    unfinished: (when) => ({
      what: `The move of the state to "${to}" is not complete ${when}`,
      why,
      fix: continues,
    }),
  });
}

function isCancelled({ move }: StateMoveView, to: string): boolean {
  return move?.to !== to || move.phase === "cancelled";
}

function describePhase({ move, state }: StateMoveView, to: string): string {
  if (state === to || move?.phase === "switching") return "switch the agents to the new directory";
  if (move?.phase === "paused") return "pause all writes, and copy the last changes";
  const steps = Math.floor((move?.copiedBytes ?? 0) / progressStepBytes);
  return steps === 0 ? "copy the state" : `copied ${formatBytes(steps * progressStepBytes)}`;
}
