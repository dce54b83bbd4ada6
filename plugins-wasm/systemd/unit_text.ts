import {
  Host,
  Item,
  plainValue,
  quoteAssignment,
  quotedPaths,
  unitNames,
} from "../../plugin-pdk/assemblyscript/mod";
import { variablesPath } from "../_shared/variables";
import { checkUnit, commandLine, filePath, pathValue } from "../_shared/unit_syntax";
import { Definition } from "./definition";
import { environmentFileLines } from "./environment_files";
import { limitLines } from "./limits";
import { lowPorts } from "./program_text";
import { replacedLines } from "./replaced_unit";
import { sandboxLines } from "../_shared/sandbox";
import { secretValueLines } from "./secret_values";
import { Sections } from "./sections";
import { timeSpan } from "./time_span";

/** The number of digest characters per file in the unit's header. */
const digestLength: i32 = 12;

/**
 * The watchdog unit that the agent keeps alive while its heartbeats are acknowledged. Fenced units stop when it stops.
 */
export const fenceUnit = "khutulun-fence.service";

/**
 * The boot gate: a unit that completes after the agent has checked which instances may run here. If Khutulun is
 * uninstalled, the unit is missing and blocks nothing.
 */
const gateUnit = "khutulun-boot.service";

/**
 * Returns the text of an item's unit.
 *
 * The header comment has the revision and the file digests, so the text changes whenever a restart is needed. A
 * supplied unit gets the standard lines for programs, unless it has no restart policy, as for a mount.
 *
 * @param restartMs The delay before systemd restarts the program.
 */
export function unitText(
  item: Item,
  definition: Definition,
  host: Host,
  restartMs: i64 = definition.restartMs,
): string {
  const isGiven = definition.text.length > 0;
  // Omit the revision, so that a service restart does not restart a mount and stop the units that use it.
  if (isGiven && definition.restart.length == 0) return `# ${item.name}\n${definition.text}`;
  const file = new Sections(definition.text);
  if (!isGiven) file.add("[Unit]", [`Description=${plainValue(definition.description)}`]);
  file.add("[Unit]", startLines(item, definition, host));
  if (!isGiven) file.add("[Service]", [definition.job.isJob ? "Type=oneshot" : "Type=exec"]);
  const script = item.boot.textOr("script", "");
  // The "+" prefix runs a command with systemd's privileges, regardless of the program's user.
  const beforeStart = host.systemd == "user" ? "ExecStartPre=" : "ExecStartPre=+";
  if (script.length > 0) file.add("[Service]", [beforeStart + commandLine(["/bin/sh", script])]);
  const secrets = secretValueLines(item, definition, beforeStart);
  const variables = variableLines(item, definition, host);
  file.add(
    "[Service]",
    isGiven ? variables.concat(secrets) : programLines(item, definition, variables, secrets),
  );
  // These lines follow the start script, which checks the data disks, and override the variables above.
  file.add("[Service]", item.properties.objectOr("unit").textsOr("lateLines", []));
  file.add("[Service]", restartLines(item, definition, restartMs).concat(definition.nextStart));
  // A fenced unit does not start at boot, because another host may have taken it over.
  const target = host.systemd == "user" ? "default.target" : "multi-user.target";
  if (!definition.fenced && !definition.job.isJob) file.add("[Install]", [`WantedBy=${target}`]);
  const lines = [header(item, definition)].concat(replacedLines(definition.replaces));
  const text = `${lines.join("\n")}\n${file.toString()}`;
  if (!definition.isInline) checkUnit(item.id, text);
  return text;
}

/** Returns the `[Unit]` lines for dependencies and the start limit. */
function startLines(item: Item, definition: Definition, host: Host): string[] {
  const lines: string[] = [];
  // A fenced unit does not start at boot, so it needs no boot gate.
  const isChecked = !definition.fenced && item.boot.booleanOr("isChecked", false);
  if (isChecked) lines.push(`Wants=${gateUnit}`);
  let after: string[] = host.systemd == "user" ? [] : ["network.target"];
  if (isChecked) after.push(gateUnit);
  after = after.concat(unitNames(definition.after));
  if (after.length > 0) lines.push(`After=${after.join(" ")}`);
  const mounts = item.boot.textsOr("mounts", []);
  if (mounts.length > 0) lines.push(`RequiresMountsFor=${quotedPaths(mounts)}`);
  const bound = unitNames(definition.boundTo);
  if (bound.length > 0) lines.push(`BindsTo=${bound.join(" ")}`);
  if (definition.startLimit > 0) {
    lines.push(`StartLimitIntervalSec=${timeSpan(definition.startLimitMs)}`);
    lines.push(`StartLimitBurst=${definition.startLimit}`);
  } else {
    // Disable systemd's default limit of five starts in ten seconds.
    lines.push("StartLimitIntervalSec=0");
  }
  return definition.fenced ? lines.concat([`BindsTo=${fenceUnit}`, `After=${fenceUnit}`]) : lines;
}

function variableLines(item: Item, definition: Definition, host: Host): string[] {
  if (definition.environment.keys().length == 0) return [];
  if (!definition.isInline) {
    return [`EnvironmentFile=${filePath(item.id, variablesPath(item, host))}`];
  }
  // A supplied unit text already contains its inline variables.
  return definition.text.length > 0 ? [] : [`Environment=${assignments(definition)}`];
}

function programLines(
  item: Item,
  definition: Definition,
  variables: string[],
  secrets: string[],
): string[] {
  let lines = [`ExecStart=${commandLine(definition.command)}`];
  if (definition.reloadSignal.length > 0 && !definition.settings.has("ExecReload")) {
    lines.push(`ExecReload=kill -${definition.reloadSignal} $MAINPID`);
  }
  lines = lines.concat(variables).concat(environmentFileLines(item, definition.environmentFiles))
    .concat(secrets);
  if (definition.directory.length > 0) {
    lines.push(`WorkingDirectory=${pathValue(item.id, definition.directory)}`);
  }
  if (definition.user.length > 0) lines.push(`User=${plainValue(definition.user)}`);
  if (definition.group.length > 0) lines.push(`Group=${plainValue(definition.group)}`);
  if (definition.bindsLowPorts) lines.push(lowPorts);
  if (definition.afterStop.length > 0) {
    lines.push(`ExecStopPost=-${commandLine(definition.afterStop)}`);
  }
  lines = lines.concat(
    sandboxLines(item.id, definition.sandbox, definition.settings, definition.bindsLowPorts),
  );
  const keys = definition.settings.keys();
  for (let i = 0; i < keys.length; i++) {
    lines.push(`${keys[i]}=${definition.settings.at(keys[i]).asText()}`);
  }
  return lines;
}

function restartLines(item: Item, definition: Definition, restartMs: i64): string[] {
  const lines = limitLines(definition).concat(definition.job.lines(item.name));
  if (definition.restart != "no") {
    lines.push(`Restart=${plainValue(definition.restart)}`);
    lines.push(`RestartSec=${timeSpan(restartMs)}`);
  }
  lines.push(`TimeoutStopSec=${timeSpan(definition.stopMs)}`);
  return lines;
}

function header(item: Item, definition: Definition): string {
  const parts = [`# ${item.name}, revision ${item.revision}`];
  const names = definition.content.keys();
  for (let i = 0; i < names.length; i++) {
    const digest = definition.content.at(names[i]).asText();
    const start = digest.indexOf(":") + 1;
    parts.push(`${names[i]} ${digest.substr(start, digestLength)}`);
  }
  return plainValue(parts.join(", "));
}

function assignments(definition: Definition): string {
  const names = definition.environment.keys();
  const words: string[] = [];
  for (let i = 0; i < names.length; i++) {
    words.push(quoteAssignment(names[i], definition.environment.at(names[i]).asText()));
  }
  return words.join(" ");
}
