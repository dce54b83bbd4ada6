/** Builds the command line of `service exec` or a health check. */
import { Answer, Item, Json } from "../../plugin-pdk/assemblyscript/mod";
import { runDependency, runDescription } from "../_shared/unit_syntax";
import { asUser } from "./as_user";
import { withEnvironmentFiles } from "./environment_files";
import { ExecRequest } from "./exec_request";
import { ObservedUnits } from "./observed_units";
import { sandboxedCommand } from "./sandboxed_command";
import { withSecretValues } from "./secret_values";
import { managerVersion } from "./version";

/**
 * Returns a command that runs in its own systemd scope. The scope is visible in `systemctl`, is independent of the
 * agent, and stops with the unit. systemd sets the user's `HOME`, `SHELL` and groups. Health checks get no scope,
 * because systemd would log each run.
 */
export function interact(units: ObservedUnits, item: Item, execRequest: ExecRequest): Answer {
  if (execRequest.isSandboxed) {
    const argv = sandboxedCommand(item, execRequest, units.unitOf(item), units.request.host);
    return new Answer(item.id).command(argv, Json.object(), "/");
  }
  if (execRequest.isCheck) {
    const command = asUser(
      execRequest.user,
      execRequest.group,
      execRequest.argv,
      execRequest.environment,
    );
    return new Answer(item.id).command(
      withEnvironmentFiles(
        execRequest.environmentFiles,
        withSecretValues(execRequest.secretValuesFile, command),
      ),
      execRequest.environment,
      execRequest.directory,
    );
  }
  let argv = ["systemd-run"];
  if (units.request.host.systemd == "user") argv.push("--user");
  argv = argv.concat(["--scope", "--quiet", "--collect"]);
  // From version 258, systemd-run expands "${NAME}" in the command by default.
  if (managerVersion(units.request.host) >= 254) argv.push("--expand-environment=no");
  argv.push(runDescription(`Command in ${item.id} of ${item.service}`));
  argv.push(runDependency("PartOf", units.unitOf(item)));
  if (execRequest.user.length > 0) argv.push(`--uid=${execRequest.user}`);
  if (execRequest.group.length > 0) argv.push(`--gid=${execRequest.group}`);
  argv.push("--");
  const command = withSecretValues(execRequest.secretValuesFile, argv.concat(execRequest.argv));
  return new Answer(item.id)
    .command(
      withEnvironmentFiles(execRequest.environmentFiles, command),
      execRequest.environment,
      execRequest.directory,
    );
}
