import type { SecretView } from "../../../api/mod.ts";
import { formatServiceRef } from "../../../base/mod.ts";
import { followChange } from "../../client/follow_change.ts";
import { type AgentFlags, awaitResponse, Interrupted, withAgent } from "../../client/with_agent.ts";
import type { CliEnvironment } from "../../environment.ts";
import { commandLine } from "../../render/command_line.ts";
import { printProblems } from "../../render/problems.ts";

/**
 * Restarts the instances that have an earlier value of a secret, one service at a time. The agents run each restart as a
 * rolling update. Throws at the first failure, so that a wrong value does not stop the remaining services.
 */
export async function restartOutdated(
  env: CliEnvironment,
  flags: AgentFlags & { readonly timeout: number },
  { namespace, name, outdated = [] }: SecretView,
): Promise<void> {
  const show = commandLine(env, flags, "secret", "show", name, "--namespace", namespace);
  const notice = `The secret is set. To list the instances with an earlier value: ${show}`;
  try {
    for (const { service, instances } of outdated) {
      const ref = { namespace, service };
      env.stderr.write(`Restarting ${instances.join(", ")} of "${formatServiceRef(ref)}"\n`);
      const request = { path: { namespace, name: service }, body: { instances: [...instances] } };
      const response = withAgent(env, flags, (client) => client.call("restart", request));
      const { generation, problems } = await awaitResponse(env, ref, response);
      await printProblems(env, problems);
      const change = { generation, problems: [...problems], interrupted: notice };
      await followChange(env, { ...flags, wait: true }, ref, change);
    }
  } catch (error) {
    if (!(error instanceof Interrupted)) env.stderr.write(`${notice}\n`);
    throw error;
  }
}
