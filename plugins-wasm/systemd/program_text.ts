import { withoutVolumeOptions } from "../_shared/image_volumes";
import { withoutAliasSuffix } from "../_shared/withheld_names";
import { replacedMark } from "./replaced_unit";
import { nextStartLinesIn } from "./next_start";

/**
 * Directives whose change needs no restart: systemd applies them on daemon-reload, or they affect only the next start.
 */
const restartFreeDirectives = [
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
  "TimeoutStartSec",
  "TimeoutStopSec",
  "WantedBy",
];

/**
 * The directive that allows ports below 1024. Adding it needs no restart, because a running program evidently works
 * without it.
 */
export const lowPorts = "AmbientCapabilities=CAP_NET_BIND_SERVICE";

/** The `env` prefix that SELinux requires. It is ignored in comparisons, because it does not change the program. */
const throughEnv = "ExecStart=/usr/bin/env ";

/**
 * Returns the lines of a unit that determine its process. If two units have the same result, one can replace the other
 * without a restart.
 */
export function programText(text: string): string {
  const lines = withoutAliasSuffix(withoutVolumeOptions(text)).replace(
    nextStartLinesIn(text).join("\n"),
    "",
  ).split(
    "\n",
  );
  // The first line names the item, but a mount passes to a renamed node. A remount would restart its users, and empty a tmpfs.
  if (lines.includes("[Mount]")) lines.shift();
  const kept: string[] = [];
  for (let i = 0; i < lines.length; i++) {
    const line = lines[i];
    const isHead = line.length == 0 || line.startsWith("[") || line.startsWith(replacedMark);
    const at = line.indexOf("=");
    const isRestartFree = at >= 0 && restartFreeDirectives.includes(line.substring(0, at)) ||
      line == lowPorts || line.startsWith("BindsTo=") && line.endsWith(".mount");
    if (!isHead && !isRestartFree) kept.push(withoutEnvPrefix(withBareWildcards(line)));
  }
  return kept.join("\n");
}

/** Whether a unit is bound to a mount that its new text lacks. systemd stops the unit when the mount is removed. */
export function losesMount(known: string, asked: string): bool {
  const before = boundMounts(known);
  const after = boundMounts(asked);
  for (let i = 0; i < before.length; i++) if (!after.includes(before[i])) return true;
  return false;
}

export function boundMounts(text: string): string[] {
  return text.split("\n").filter((line: string): bool => line.startsWith("BindsTo=")).join(" ")
    .split("BindsTo=").join("").split(" ").filter((name: string): bool => name.endsWith(".mount"));
}

/** Earlier versions did not escape a file's path. `*`, `?` and an unclosed `[` match themselves, so the file was loaded. */
function withBareWildcards(line: string): string {
  if (!line.startsWith("EnvironmentFile=")) return line;
  const bare = line.split("\\*").join("*").split("\\?").join("?");
  return bare.includes("]") ? bare : bare.split("\\[").join("[");
}

function withoutEnvPrefix(line: string): string {
  const rest = line.startsWith(throughEnv) ? line.substring(throughEnv.length) : "";
  return rest.startsWith("/") || rest.startsWith('"/') ? `ExecStart=${rest}` : line;
}
