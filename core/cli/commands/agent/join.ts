import { type Problem, ProblemError } from "../../../base/mod.ts";
import type { CliEnvironment, JoinOptions } from "../../environment.ts";
import { readFile } from "../../files/user_files.ts";
import { printProblems } from "../../render/problems.ts";
import { type AgentFlags, withAgent } from "../../client/with_agent.ts";
import { withScope } from "../../render/suggested_commands.ts";

export type JoinFlags = Omit<JoinOptions, "token" | "mayBeMember"> & { readonly install?: boolean };

/** Joins a cluster, then installs the agent as a systemd unit. Without systemd, runs the agent in the foreground. */
export async function join(
  env: CliEnvironment,
  { install, ...options }: JoinFlags,
  word: string,
): Promise<number | void> {
  const { root, state, mode, address } = options;
  const { installAgent, refuseRoot, waitForOtherHosts } = await import("./install.ts");
  if (install) refuseRoot(env, options);
  const isRelocated = root !== undefined || Boolean(env.variable("KHUTULUN_ROOT"));
  const shouldInstall = install ?? !isRelocated;
  const obstacle = shouldInstall
    ? await env.whyNotInstalled({ state, mode, address }, "join TOKEN --no-install")
    : undefined;
  if (install && obstacle) throw new ProblemError(obstacle);
  const isUnit = shouldInstall && !obstacle;
  const token = word.startsWith("@")
    ? new TextDecoder().decode(
      await readFile(env, word.slice(1), { what: `Cannot read the token from "${word.slice(1)}"` }),
    )
    : word;
  const request = { ...options, token, ...(isUnit && { mayBeMember: true }) };
  const { host, cluster, by, warnings = [] } = await env.join(
    request,
    (doing) => env.stderr.write(`${doing}\n`),
  );
  env.stderr.write(
    by === undefined
      ? `Host "${host}" is already in cluster "${cluster}"\n`
      : `Host "${host}" joined cluster "${cluster}" through host "${by}"\n`,
  );
  await printProblems(env, warnings);
  if (isUnit) {
    await installAgent(env, { root, state, mode, address });
    return await waitForOtherHosts(env, { mode });
  }
  reportForeground(env, obstacle);
  return await env.seed({ root, mode });
}

/** Warns that the agent runs in the foreground, so that the user does not wait for the command to return. */
function reportForeground(env: CliEnvironment, obstacle: Problem | undefined): void {
  const why = obstacle?.why ? `. It cannot be installed: ${obstacle.why}` : "";
  env.stderr.write(`The agent runs in this terminal until Ctrl-C${why}\n`);
}

export async function leave(env: CliEnvironment, flags: AgentFlags): Promise<void> {
  await withAgent(env, flags, (client) => client.call("leave", {}));
  env.stdout.write(
    "The host has left its cluster, and its agent stops. To uninstall the agent: " +
      `khutulun ${withScope(env, "uninstall")}\n`,
  );
}
