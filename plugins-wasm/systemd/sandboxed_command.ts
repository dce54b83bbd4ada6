/** Runs `service exec` and health checks in a transient service with the sandbox of their program. A scope cannot have a sandbox. */
import { Host, Item } from "../../plugin-pdk/assemblyscript/mod";
import { shellWords } from "../_shared/texts";
import { variablesPath } from "../_shared/variables";
import {
  filePath,
  pathValue,
  runDependency,
  runDescription,
  runProperty,
} from "../_shared/unit_syntax";
import { environmentFileLines } from "./environment_files";
import { ExecRequest } from "./exec_request";
import { lowPorts } from "./program_text";
import { accessSettings, sandboxLines } from "../_shared/sandbox";
import { managerVersion } from "./version";
import { namespaceLines } from "./next_start";

/**
 * Runs the client in a scope that the service is bound to, so that the service stops if the client is killed. $0 holds the options
 * of the scope.
 */
const boundToClient = "scope=run-khutulun-$$-$(date +%s%N).scope; client=$1; shift; " +
  'exec "$client" $0 --scope --quiet --collect --description="Client of a command" --unit="$scope" -- ' +
  '"$client" --property=BindsTo="$scope" --property=After="$scope" "$@"';

/**
 * Runs the script in KHUTULUN_COMMAND, with the unit's standard input as descriptor 3. The arguments of a transient service must
 * contain no "$" or ";": if systemd reloads before the service starts, version 257 doubles "$", and 252 escapes both.
 */
const fromVariable =
  "exec 3<&0 && (command -p printenv KHUTULUN_COMMAND || echo exit 127) | /bin/sh";

/** systemd takes death by SIGTERM for a success, so a stopped command would exit with 0. */
const reportingStop = `trap : INT QUIT && trap "exit 143" TERM && ${fromVariable}`;

export function sandboxedCommand(
  item: Item,
  request: ExecRequest,
  unit: string,
  host: Host,
): string[] {
  const json = item.properties;
  const settings = json.objectOr("settings");
  const bindsLowPorts = json.booleanOr("bindsLowPorts", false);
  const version: i64 = request.isCheck ? 0 : managerVersion(host);
  // The variables come from the unit's files, because every user can read the arguments and `Environment=`.
  let properties = [`EnvironmentFile=-${filePath(item.id, variablesPath(item, host))}`]
    .concat(environmentFileLines(item, request.environmentFiles));
  if (request.secretValuesFile.length > 0) {
    properties.push(`EnvironmentFile=${filePath(item.id, request.secretValuesFile)}`);
  }
  properties.push(`WorkingDirectory=${pathValue(item.id, request.directory)}`);
  if (request.user.length > 0) properties.push(`User=${request.user}`);
  if (request.group.length > 0) properties.push(`Group=${request.group}`);
  if (bindsLowPorts) properties.push(lowPorts);
  properties = properties.concat(sandboxLines(item.id, json.at("sandbox"), settings, bindsLowPorts))
    .concat(accessSettings(settings)).concat(namespaceLines(json));
  const user: string[] = host.systemd == "user" ? ["--user"] : [];
  let argv = ["systemd-run"].concat(user).concat(["--quiet", "--collect", "--wait", "--pipe"]);
  if (request.isCheck) {
    // systemd would log each run of a health check.
    properties.push("LogLevelMax=err");
    properties.push(`RuntimeMaxSec=${request.timeoutMs}ms`);
    properties.push("KillSignal=SIGKILL");
  } else argv.push("--pty");
  argv.push(runDescription(`Command in ${item.id} of ${item.service}`));
  // With `PartOf=`, a restart of the program would repeat the command.
  argv.push(runDependency(version >= 249 ? "StopPropagatedFrom" : "PartOf", unit));
  argv.push(runDependency("JoinsNamespaceOf", unit));
  for (let i = 0; i < properties.length; i++) argv.push(runProperty(properties[i]));
  // The shell searches the program's PATH.
  const command = json.textsOr("before", []).concat(request.command);
  const script = `unset KHUTULUN_COMMAND; exec ${shellWords(command)} <&3 3<&-`;
  argv.push(`--setenv=KHUTULUN_COMMAND=${script}`);
  argv = argv.concat(["--", "/bin/sh", "-c", request.isCheck ? fromVariable : reportingStop]);
  if (request.isCheck) return argv;
  if (version >= 254) user.push("--expand-environment=no");
  return ["sh", "-c", boundToClient, user.join(" ")].concat(argv);
}
