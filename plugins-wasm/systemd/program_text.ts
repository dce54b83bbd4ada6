import { replacedMark } from "./replaced_unit";

/**
 * Directives that a manager takes up for what runs as soon as it has read the unit again, and those that a program which runs has
 * done without.
 */
const takenUp = [
  "Description",
  "After",
  "Wants",
  "RequiresMountsFor",
  "ExecReload",
  "ExecStartPre",
  "ExecStartPost",
  "ExecStop",
  "ExecStopPost",
  "StartLimitIntervalSec",
  "StartLimitBurst",
  "Restart",
  "RestartSec",
  "TimeoutStopSec",
  "WantedBy",
];

/** Lets a program listen on ports below 1024: one that runs has done without. */
export const lowPorts = "AmbientCapabilities=CAP_NET_BIND_SERVICE";

/** How a command begins that is started through env, as SELinux wants it: the program is the same. */
const throughEnv = "ExecStart=/usr/bin/env ";

/**
 * Returns the part of a unit's text that its process was started from. Two units with the same run the same: one may take the
 * place of the other without a restart.
 */
export function programText(text: string): string {
  const lines = text.split("\n");
  const kept: string[] = [];
  for (let i = 0; i < lines.length; i++) {
    const line = lines[i];
    const isHead = line.length == 0 || line.startsWith("[") || line.startsWith(replacedMark);
    const at = line.indexOf("=");
    const isTakenUp = at >= 0 && takenUp.includes(line.substring(0, at)) ||
      line == lowPorts || line.startsWith("BindsTo=") && line.endsWith(".mount");
    if (!isHead && !isTakenUp) kept.push(direct(line));
  }
  return kept.join("\n");
}

function direct(line: string): string {
  const rest = line.startsWith(throughEnv) ? line.substring(throughEnv.length) : "";
  return rest.startsWith("/") || rest.startsWith('"/') ? `ExecStart=${rest}` : line;
}
