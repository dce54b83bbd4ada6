import { type Problem, ProblemError } from "../../base/mod.ts";
import type { AgentFlags } from "../flags.ts";
import type { Surroundings } from "../surroundings.ts";
import type { JoinFlags } from "../trust_flags.ts";
import { readFile } from "../user_files.ts";
import { withAgent } from "../with_agent.ts";

/** Joins a cluster, then installs the agent as a systemd unit. Without systemd, runs the agent in the foreground. */
export async function join(
  it: Surroundings,
  { install, ...options }: JoinFlags,
  word: string,
): Promise<number | void> {
  const { root, state, mode, address } = options;
  const { installAgent, refuseRoot, untilSeen } = await import("./install.ts");
  if (install) refuseRoot(it, options);
  const isRelocated = root !== undefined || Boolean(it.env("KHUTULUN_ROOT"));
  const isAsked = install ?? !isRelocated;
  const obstacle = isAsked
    ? await it.whyNotInstalled({ state, mode, address }, "join TOKEN --no-install")
    : undefined;
  if (install && obstacle) throw new ProblemError(obstacle);
  const isUnit = isAsked && !obstacle;
  const token = word.startsWith("@")
    ? new TextDecoder().decode(
      await readFile(it, word.slice(1), { what: `Cannot read the token from "${word.slice(1)}"` }),
    )
    : word;
  const asked = { ...options, token, ...(isUnit && { mayBeMember: true }) };
  const { host, cluster, by } = await it.join(asked, (doing) => it.stderr.write(`${doing}\n`));
  it.stderr.write(
    by === undefined
      ? `Host "${host}" is already in cluster "${cluster}"\n`
      : `Host "${host}" joined cluster "${cluster}" through host "${by}"\n`,
  );
  if (isUnit) {
    await installAgent(it, { root, state, mode, address });
    return await untilSeen(it, { mode });
  }
  sayThatItStays(it, obstacle);
  return await it.seed({ root, mode });
}

/** Warns that the agent runs in the foreground, so that the user does not wait for the command to return. */
function sayThatItStays(it: Surroundings, obstacle: Problem | undefined): void {
  const why = obstacle?.why ? `. It cannot be installed: ${obstacle.why}` : "";
  it.stderr.write(`The agent runs in this terminal until Ctrl-C${why}\n`);
}

export async function leave(it: Surroundings, flags: AgentFlags): Promise<void> {
  await withAgent(it, flags, (client) => client.call("leave", {}));
  it.stdout.write(
    "The host has left its cluster, and its agent stops. To uninstall the agent: " +
      "khutulun uninstall\n",
  );
}
