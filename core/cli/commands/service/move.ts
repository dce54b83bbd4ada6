import { fail, formatDurationMs, formatServiceRef } from "../../../base/mod.ts";
import type { DeployAnswer, EventType } from "../../../api/mod.ts";
import { exitCodes } from "../../exit_codes.ts";
import { formatWarnings } from "../../render/impact.ts";
import { printProblems } from "../../render/problems.ts";
import { painter } from "../../render/terminal/style.ts";
import type { ChangeFlags } from "../../parser/service_flags.ts";
import { parseRef } from "../../parser/service_ref.ts";
import type { CliEnvironment } from "../../environment.ts";
import { awaitResponse, withAgent } from "../../client/with_agent.ts";
import { reportChange } from "./await_change.ts";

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
  const watch = `khutulun event list ${formatServiceRef(ref)} --watch`;
  if (!flags.wait) {
    env.stdout.write(`The move continues in the agents. To follow it: ${watch}\n`);
    return exitCodes.ok;
  }
  const controller = new AbortController();
  const unsubscribe = env.onInterrupt(() => controller.abort("interrupted"));
  const timer = setTimeout(() => controller.abort("timeout"), flags.timeout);
  try {
    const generation = await withAgent(env, flags, async (client) => {
      const query = { namespace: ref.namespace, service: ref.service, limit: 100 };
      for await (const event of client.stream("watchEvents", { query }, controller.signal)) {
        if (event.data?.move !== move) continue;
        const type = event.type as EventType;
        if (type === "move-failed") {
          fail("AGENT_MOVE", { what: event.message, where: { subject: instance } });
        }
        if (type === "moving") env.stderr.write(`${event.message}\n`);
        if (type === "handed-over") return Number(event.data.generation);
      }
    }).catch((error) => {
      if (!controller.signal.aborted) throw error;
      return undefined;
    });
    if (generation !== undefined) {
      return await reportChange(env, flags, ref, {
        ...answer,
        problems: [],
        impact: undefined,
        generation,
      });
    }
  } finally {
    clearTimeout(timer);
    unsubscribe();
  }
  if (controller.signal.reason === "interrupted") {
    env.stderr.write(`The move continues in the agents. To follow it: ${watch}\n`);
    return exitCodes.interrupted;
  }
  fail("CLI_TIMEOUT", {
    what: `${instance} has not moved after ${formatDurationMs(flags.timeout)}`,
    fix: `The move continues in the agents. To follow it: ${watch}`,
  });
}

/** Returns the id of the data move that the request started, or `undefined` if no data has to be copied. */
function startedMoveId({ changed, plan }: DeployAnswer, instance: string): unknown {
  const found = plan?.service.instances.find(({ id, want }) =>
    id === instance && want !== "absent"
  );
  return changed ? found?.moves?.id : undefined;
}
