import {
  Host,
  Item,
  plainValue,
  quoteArgument,
  quoteAssignment,
  quotedPaths,
  unitNames,
} from "../../plugin-pdk/assemblyscript/mod";
import { variablesPath } from "../_shared/variables";
import { Definition } from "./definition";
import { limitLines } from "./limits";
import { lowPorts } from "./program_text";
import { replacedLines } from "./replaced_unit";
import { Sections } from "./sections";
import { timeSpan } from "./time_span";

/** How much of a file's digest is shown. */
const digestLength: i32 = 12;

/** The unit that the agent feeds while its heartbeat is acknowledged, and that takes fenced units with it when it ends. */
export const fenceUnit = "khutulun-fence.service";

/**
 * The unit that ends, at a boot, when the agent has looked at what may run here. Where Khutulun is gone it is missing, and holds
 * up nothing.
 */
const gateUnit = "khutulun-boot.service";

/**
 * Returns the text of an item's unit: what a person would write.
 *
 * The comment names the revision and the program's files, so that the text differs whenever a restart is owed. Where the unit is
 * given, it gets what all programs have; what is no program, as a mount, has no restart policy and is all given.
 *
 * @param restartMs How long the manager waits before it starts the program again.
 */
export function unitText(
  item: Item,
  it: Definition,
  host: Host,
  restartMs: i64 = it.restartMs,
): string {
  const isGiven = it.text.length > 0;
  // It is not started again because somebody wants programs restarted: those that use it would stop with it.
  if (isGiven && it.restart.length == 0) return `# ${item.name}\n${it.text}`;
  const file = new Sections(it.text);
  if (!isGiven) file.add("[Unit]", [`Description=${plainValue(it.description)}`]);
  file.add("[Unit]", startLines(item, it, host));
  if (!isGiven) file.add("[Service]", [it.job.isJob ? "Type=oneshot" : "Type=exec"]);
  const script = item.boot.textOr("script", "");
  if (script.length > 0) {
    // With the rights of the manager, whoever the program runs as.
    const prefix = host.systemd == "user" ? "" : "+";
    file.add("[Service]", [`ExecStartPre=${prefix}${commandLine(["/bin/sh", script])}`]);
  }
  const variables = variableLines(item, it, host);
  file.add(
    "[Service]",
    isGiven ? variables.concat(secretValueLines(it)) : programLines(it, variables),
  );
  file.add("[Service]", restartLines(item, it, restartMs));
  // What is fenced does not start with the host: another may have taken it over.
  const target = host.systemd == "user" ? "default.target" : "multi-user.target";
  if (!it.fenced && !it.job.isJob) file.add("[Install]", [`WantedBy=${target}`]);
  const lines = [header(item, it)].concat(replacedLines(it.replaces));
  return `${lines.join("\n")}\n${file.toString()}`;
}

/** What has to be there when it starts, and how often it may start. */
function startLines(item: Item, it: Definition, host: Host): string[] {
  const lines: string[] = [];
  // What is fenced does not start at a boot.
  const isChecked = !it.fenced && item.boot.booleanOr("isChecked", false);
  if (isChecked) lines.push(`Wants=${gateUnit}`);
  let after: string[] = host.systemd == "user" ? [] : ["network.target"];
  if (isChecked) after.push(gateUnit);
  after = after.concat(unitNames(it.after));
  if (after.length > 0) lines.push(`After=${after.join(" ")}`);
  const mounts = item.boot.textsOr("mounts", []);
  if (mounts.length > 0) lines.push(`RequiresMountsFor=${quotedPaths(mounts)}`);
  const bound = unitNames(it.boundTo);
  if (bound.length > 0) lines.push(`BindsTo=${bound.join(" ")}`);
  if (it.startLimit > 0) {
    lines.push(`StartLimitIntervalSec=${timeSpan(it.startLimitMs)}`);
    lines.push(`StartLimitBurst=${it.startLimit}`);
  } else {
    // Managers have a limit of their own where a unit names none: five starts within ten seconds.
    lines.push("StartLimitIntervalSec=0");
  }
  return it.fenced ? lines.concat([`BindsTo=${fenceUnit}`, `After=${fenceUnit}`]) : lines;
}

function variableLines(item: Item, it: Definition, host: Host): string[] {
  if (it.environment.keys().length == 0) return [];
  if (!it.isInline) return [`EnvironmentFile=${plainValue(variablesPath(item, host))}`];
  // A given text has its inline variables already.
  return it.text.length > 0 ? [] : [`Environment=${assignments(it)}`];
}

function programLines(it: Definition, variables: string[]): string[] {
  let lines = [`ExecStart=${commandLine(it.command)}`];
  if (it.reloadSignal.length > 0) lines.push(`ExecReload=kill -${it.reloadSignal} $MAINPID`);
  lines = lines.concat(variables);
  for (let i = 0; i < it.environmentFiles.length; i++) {
    lines.push(`EnvironmentFile=${plainValue(it.environmentFiles[i])}`);
  }
  lines = lines.concat(secretValueLines(it));
  if (it.directory.length > 0) lines.push(`WorkingDirectory=${plainValue(it.directory)}`);
  if (it.user.length > 0) lines.push(`User=${plainValue(it.user)}`);
  if (it.group.length > 0) lines.push(`Group=${plainValue(it.group)}`);
  if (it.bindsLowPorts) lines.push(lowPorts);
  if (it.afterStop.length > 0) lines.push(`ExecStopPost=-${commandLine(it.afterStop)}`);
  const keys = it.settings.keys();
  for (let i = 0; i < keys.length; i++) {
    lines.push(`${keys[i]}=${it.settings.at(keys[i]).asText()}`);
  }
  return lines;
}

function restartLines(item: Item, it: Definition, restartMs: i64): string[] {
  const lines = limitLines(it).concat(it.job.lines(item.name));
  if (it.restart != "no") {
    lines.push(`Restart=${plainValue(it.restart)}`);
    lines.push(`RestartSec=${timeSpan(restartMs)}`);
  }
  lines.push(`TimeoutStopSec=${timeSpan(it.stopMs)}`);
  return lines;
}

function header(item: Item, it: Definition): string {
  const parts = [`# ${item.name}, revision ${item.revision}`];
  const names = it.content.keys();
  for (let i = 0; i < names.length; i++) {
    const digest = it.content.at(names[i]).asText();
    const start = digest.indexOf(":") + 1;
    parts.push(`${names[i]} ${digest.substr(start, digestLength)}`);
  }
  return plainValue(parts.join(", "));
}

/** Returns the command as `ExecStart` has it. */
export function commandLine(command: string[]): string {
  const words: string[] = [];
  for (let i = 0; i < command.length; i++) words.push(quoteArgument(command[i]));
  return words.join(" ");
}

/** The comment names the secrets, so that the text differs where a variable gets another one. */
function secretValueLines(it: Definition): string[] {
  if (it.secretValuesFile.length == 0) return [];
  const names = it.secretValues.keys();
  const words: string[] = [];
  for (let i = 0; i < names.length; i++) {
    words.push(`${names[i]} is "${it.secretValues.at(names[i]).asText()}"`);
  }
  // What prepares the start writes it: it is not there yet then.
  return [
    plainValue(`# Secrets: ${words.join(", ")}`),
    `EnvironmentFile=-${plainValue(it.secretValuesFile)}`,
  ];
}

function assignments(it: Definition): string {
  const names = it.environment.keys();
  const words: string[] = [];
  for (let i = 0; i < names.length; i++) {
    words.push(quoteAssignment(names[i], it.environment.at(names[i]).asText()));
  }
  return words.join(" ");
}
