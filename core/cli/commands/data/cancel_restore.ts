import { type Client, toProblems } from "../../../api/mod.ts";
import { fail, formatServiceRef, message, type ServiceRef, suggest } from "../../../base/mod.ts";
import { type AgentFlags, withAgentNow } from "../../client/with_agent.ts";
import type { CliEnvironment } from "../../environment.ts";

/** Cancels a restore after Ctrl-C. Throws unless the agent confirms that the data stays unchanged. */
export async function cancelRestore(
  env: CliEnvironment,
  flags: AgentFlags,
  ref: ServiceRef,
  cancel: (client: Client) => Promise<unknown>,
): Promise<void> {
  await withAgentNow(env, flags, cancel).catch((error) => {
    const [{ code, why }] = toProblems(error, "cancel the restore");
    const name = formatServiceRef(ref);
    fail("CLI_INTERRUPTED", {
      what: "The command was interrupted, but the restore may continue in the agent",
      why: code === "AGENT_DATA_RESTORE" ? why : "The agent has not confirmed the cancellation",
      fix: message(
        "See: ",
        suggest(`event list ${name}`),
        ". To undo a restore: ",
        suggest(`data restore ${name}`),
      ),
    });
  });
}
