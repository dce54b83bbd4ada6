import type { EjectAnswer } from "../../../api/mod.ts";
import { formatServiceRef } from "../../../base/mod.ts";
import { exitCodes } from "../../exit_codes.ts";
import type { OutputFlags, WaitFlags } from "../../parser/flags.ts";
import { formatHeadedEntries } from "../../render/impact.ts";
import { printData } from "../../render/output.ts";
import { painter } from "../../render/terminal/style.ts";
import type { ServiceFlags } from "../../parser/service_flags.ts";
import { parseRef } from "../../parser/service_ref.ts";
import type { CliEnvironment } from "../../environment.ts";
import { awaitResponse, withAgent } from "../../client/with_agent.ts";
import { reportChange } from "../service/await_change.ts";

export type EjectFlags = ServiceFlags & OutputFlags & WaitFlags & {
  readonly confirm?: boolean;
  readonly dryRun?: boolean;
};

/** Stops managing a service, and lists the units, directories and ports that remain on its hosts. */
export async function eject(env: CliEnvironment, flags: EjectFlags, name: string): Promise<number> {
  const ref = parseRef(name, flags.namespace);
  const path = { namespace: ref.namespace, name: ref.service };
  const { confirm, dryRun } = flags;
  const answer = await awaitResponse(
    env,
    ref,
    withAgent(env, flags, (client) => client.call("eject", { path, body: { confirm, dryRun } })),
  );
  const isTable = flags.output === "table" || flags.output === "wide";
  if (dryRun) {
    if (flags.output === "json" || flags.output === "yaml") {
      await printData(env, flags.output, answer);
    } else {
      const impact = answer.impact && formatHeadedEntries(answer.impact, painter(env, env.stdout));
      if (impact) env.stdout.write(`${impact.join("\n")}\n\n`);
      env.stdout.write(formatLeftovers(answer, "would keep"));
    }
    return exitCodes.ok;
  }
  const isAway = answer.left.some((each) => each.isAway);
  const code = await reportChange(env, { ...flags, wait: flags.wait && !isAway }, ref, answer, {
    unchanged: `No changes: "${formatServiceRef(ref)}" is already being ejected`,
    done: `Ejected "${formatServiceRef(ref)}"`,
  });
  if (code === exitCodes.ok && isTable) env.stdout.write(formatLeftovers(answer, "keeps"));
  return code;
}

function formatLeftovers({ left }: EjectAnswer, keeps: string): string {
  const lines = left.flatMap(({ host, isAway, paths, ports, units }) => [
    `Host "${host}" ${keeps} these resources, no longer managed by Khutulun:`,
    ...units.map((each) => `  unit       ${each}`),
    ...paths.map((each) => `  directory  ${each}`),
    ...ports.map((each) => `  port       ${each}, free for other services`),
    ...isAway
      ? ["  The host is down. The service stays listed until the host returns and releases it"]
      : [],
  ]);
  return lines.length === 0 ? "" : `${lines.join("\n")}\n`;
}
