import { fail, formatDurationMs, formatServiceRef } from "../../base/mod.ts";
import type { DeployAnswer, EventType } from "../../api/mod.ts";
import { exitCodes } from "../exit_codes.ts";
import { parseRef } from "../flags.ts";
import { printProblems } from "../render/problems.ts";
import type { MoveFlags } from "../service_flags.ts";
import type { Surroundings } from "../surroundings.ts";
import { untilAnswered, withAgent } from "../with_agent.ts";
import { finish } from "./deploy.ts";

/** Moves an instance to another host, and reports the progress of its data transfer. */
export async function moveInstance(
  it: Surroundings,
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
  const answer = await untilAnswered(
    it,
    ref,
    withAgent(it, flags, (client) => client.call("move", { path, body })),
  );
  const move = moveIn(answer, instance);
  if (move === undefined) return await finish(it, flags, ref, answer);
  await printProblems(it, answer.problems);
  const watch = `khutulun event list ${formatServiceRef(ref)} --watch`;
  if (!flags.wait) {
    it.stdout.write(`The move continues in the agents. To follow it: ${watch}\n`);
    return exitCodes.ok;
  }
  const ending = new AbortController();
  const unsubscribe = it.onInterrupt(() => ending.abort("interrupted"));
  const timer = setTimeout(() => ending.abort("timeout"), flags.timeout);
  try {
    const generation = await withAgent(it, flags, async (client) => {
      const query = { namespace: ref.namespace, service: ref.service, limit: 100 };
      for await (const event of client.stream("watchEvents", { query }, ending.signal)) {
        if (event.data?.move !== move) continue;
        const type = event.type as EventType;
        if (type === "move-failed") {
          fail("AGENT_MOVE", { what: event.message, where: { subject: instance } });
        }
        if (type === "moving") it.stderr.write(`${event.message}\n`);
        if (type === "handed-over") return Number(event.data.generation);
      }
    }).catch((error) => {
      if (!ending.signal.aborted) throw error;
      return undefined;
    });
    if (generation !== undefined) {
      return await finish(it, flags, ref, { ...answer, problems: [], generation });
    }
  } finally {
    clearTimeout(timer);
    unsubscribe();
  }
  if (ending.signal.reason === "interrupted") {
    it.stderr.write(`The move continues in the agents. To follow it: ${watch}\n`);
    return exitCodes.interrupted;
  }
  fail("CLI_TIMEOUT", {
    what: `${instance} has not moved after ${formatDurationMs(flags.timeout)}`,
    fix: `The move continues in the agents. To follow it: ${watch}`,
  });
}

/** Returns the id of the data move that the request started, or `undefined` if no data has to be copied. */
function moveIn({ changed, plan }: DeployAnswer, instance: string): unknown {
  const found = plan?.service.instances.find(({ id, want }) =>
    id === instance && want !== "absent"
  );
  return changed ? found?.moves?.id : undefined;
}
