import { exitCodes } from "../../exit_codes.ts";
import type { OutputFlags } from "../../parser/flags.ts";
import { printRows } from "../../render/output.ts";
import { hangingIndent } from "../../render/terminal/wrap.ts";
import type { CliEnvironment } from "../../environment.ts";
import { type AgentFlags, withAgent } from "../../client/with_agent.ts";
import { fail, message, suggest } from "../../../base/mod.ts";

/** Runs the agent's diagnostic checks. Exits with 1 if a check failed, for use in scripts. */
export async function doctor(
  env: CliEnvironment,
  flags: AgentFlags & OutputFlags & { readonly report?: string },
): Promise<number> {
  if (flags.report !== undefined) {
    if (flags.output !== "table" || flags.report === "") {
      fail("CLI_USAGE", {
        what: "Cannot write the report",
        why: flags.report === ""
          ? "The file name is empty"
          : "The report is always plain text, so --output does not apply",
        fix: message("Run: ", suggest("doctor --report report.txt")),
      });
    }
    await (await import("../../report/write_report.ts")).writeReport(env, flags, flags.report);
    return exitCodes.ok;
  }
  const findings = await withAgent(env, flags, (client) => client.call("doctor", {}));
  await printRows(env, flags.output, findings, {
    plural: "checks",
    name: (row) => row.check,
    columns: [
      { title: "CHECK", of: (row) => row.check },
      { title: "STATUS", of: (row) => row.status },
      { title: "MESSAGE", of: (row) => row.message },
      { title: "FIX", wide: true, sparse: true, of: (row) => row.fix ?? "" },
    ],
  });
  if (flags.output === "table") {
    const fixable = findings.filter((each) => each.fix && each.status !== "ok");
    const lines = fixable.map((each) => `To fix "${each.check}": ${hangingIndent(each.fix!, 2)}\n`);
    if (lines.length > 0) env.stdout.write(`\n${lines.join("")}`);
  }
  return findings.some((each) => each.status === "failed") ? exitCodes.failed : exitCodes.ok;
}
