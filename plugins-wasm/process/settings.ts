import { Json } from "../../plugin-pdk/assemblyscript/mod";

/**
 * The generated `[Service]` directives, each with the property that controls it. `settings` may not repeat them,
 * because a second directive would override or extend the first.
 */
const generatedDirectives = [
  ["Type", "always exec"],
  ["RemainAfterExit", "always no"],
  ["ExecStart", "command"],
  ["Environment", "environment"],
  ["EnvironmentFile", "environment_files"],
  ["WorkingDirectory", "working_directory"],
  ["User", "user"],
  ["Group", "group"],
  ["Restart", "restart"],
  ["RestartSec", "restart_delay"],
  ["RestartSteps", "restart_delay"],
  ["RestartMaxDelaySec", "restart_delay"],
  ["StartLimitBurst", "limit of a Restart policy"],
  ["StartLimitInterval", "within of a Restart policy"],
  ["TimeoutSec", "stop_timeout"],
  ["TimeoutStopSec", "stop_timeout"],
  ["MemoryMax", "memory_limit"],
  ["MemoryLimit", "memory_limit"],
  ["CPUQuota", "cpu_limit"],
];

/** Validates the `settings` property. Returns the error, or an empty string if the settings are valid. */
export function settingsProblem(settings: Json): string {
  const names = settings.keys();
  const twice: string[] = [];
  for (let i = 0; i < names.length; i++) {
    if (!isKey(names[i])) return `settings has "${names[i]}", which is not a valid unit directive`;
    const value = settings.at(names[i]).asText();
    if (!isLine(value)) {
      return `settings has "${names[i]}", whose value is not a single line: "${value}"`;
    }
    for (let n = 0; n < generatedDirectives.length; n++) {
      if (generatedDirectives[n][0] == names[i]) {
        twice.push(`${names[i]} (${generatedDirectives[n][1]})`);
      }
    }
  }
  if (twice.length == 0) return "";
  return `settings has directives that Khutulun generates; use the properties in brackets instead: ${
    twice.join(", ")
  }`;
}

function isKey(name: string): bool {
  for (let i = 0; i < name.length; i++) {
    const code = name.charCodeAt(i) | 0x20;
    const isDigit = name.charCodeAt(i) >= 0x30 && name.charCodeAt(i) <= 0x39;
    if (!isDigit && (code < 0x61 || code > 0x7a)) return false;
  }
  return name.length > 0;
}

/** Whether systemd reads a value as a single line. A trailing backslash would continue the line. */
function isLine(value: string): bool {
  for (let i = 0; i < value.length; i++) {
    const code = value.charCodeAt(i);
    if ((code < 0x20 && code != 0x09) || code == 0x7f) return false;
  }
  return !value.endsWith("\\");
}
