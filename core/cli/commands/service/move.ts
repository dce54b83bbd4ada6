import { fail, formatServiceRef } from "../../../base/mod.ts";
import type { DeployAnswer, EventType } from "../../../api/mod.ts";
import { exitCodes } from "../../exit_codes.ts";
import { formatWarnings } from "../../render/impact.ts";
import { printProblems } from "../../render/problems.ts";
import { painter } from "../../render/terminal/style.ts";
import type { ChangeFlags } from "../../parser/service_flags.ts";
import { parseRef } from "../../parser/service_ref.ts";
import type { CliEnvironment } from "../../environment.ts";
import { waitFor } from "../../client/wait.ts";
import { awaitResponse, withAgent } from "../../client/with_agent.ts";
import { reportChange } from "./await_change.ts";
import { withScope } from "../../render/suggested_commands.ts";

export type MoveFlags = ChangeFlags & {
  readonly to?: string;
  /** Bandwidth limit in bytes per second. */
  readonly limit?: number;
  readonly verify?: boolean;
};

/** Moves an instance to another host, and reports the progress of its data transfer. */
export async function moveInstance(
  env: CliEnvironment,
  flags: MoveFlags,
  name: string,
  instance: string,
): Promise<number> {
  const ref = parseRef(name, flags.namespace);
  const path = { namespace: ref.namespace, name: ref.service };
  const body = {
    instance,
    to: flags.to,
    ...(flags.limit !== undefined && { bytesPerSecond: flags.limit }),
    ...(flags.verify && { isThorough: true as const }),
  };
  const answer = await awaitResponse(
    env,
    ref,
    withAgent(env, flags, (client) => client.call("move", { path, body })),
  );
  const move = startedMoveId(answer, instance);
  if (move === undefined) return await reportChange(env, flags, ref, answer);
  await printProblems(env, answer.problems);
  env.stderr.write(formatWarnings(answer, painter(env, env.stderr)));
  const watch = `khutulun ${withScope(env, `event list ${formatServiceRef(ref)} --watch`)}`;
  const continues = `The move continues in the agents. To follow it: ${watch}`;
  if (!flags.wait) {
    env.stdout.write(`${continues}\n`);
    return exitCodes.ok;
  }
  // An unknown id makes the agent replay its newest events, so that no event is lost during a reconnect.
  const query = { ...ref, after: "unknown" };
  const seen = new Set<string>();
  const generation = await waitFor(env, flags, {
    async step({ client, signal, markConnected }) {
      for await (const event of client.stream("watchEvents", { query }, signal, markConnected)) {
        if (event.data?.move !== move || seen.has(event.id)) continue;
        seen.add(event.id);
        const type = event.type as EventType;
        if (type === "move-failed") {
          fail("AGENT_MOVE", { what: event.message, where: { subject: instance } });
        }
        if (type === "moving") env.stderr.write(`${event.message}\n`);
        if (type === "handed-over") return Number(event.data.generation);
      }
    },
    interrupted: () => continues,
    unfinished: (when) => ({ what: `${instance} has not moved ${when}`, fix: continues }),
  });
  const handedOver = { ...answer, problems: [], impact: undefined, generation };
  return await reportChange(env, flags, ref, handedOver);
}

/** Returns the id of the data move that the request started, or `undefined` if no data has to be copied. */
function startedMoveId({ changed, plan }: DeployAnswer, instance: string): unknown {
  const found = plan?.service.instances.find(({ id, want }) =>
    id === instance && want !== "absent"
  );
  return changed ? found?.moves?.id : undefined;
}
