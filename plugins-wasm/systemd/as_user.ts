import { Json } from "../../plugin-pdk/assemblyscript/mod";

/** The setpriv(1) options that let a non-root command listen on ports below 1024. */
const lowPorts = ["--inh-caps=+net_bind_service", "--ambient-caps=+net_bind_service"];

/**
 * Wraps a command so that it runs as the given user and group, as systemd would. The user's `HOME`, `SHELL`, `USER` and
 * `LOGNAME` are set unless `environment` has them.
 *
 * @param bindsLowPorts Whether the command may listen on ports below 1024.
 */
export function asUser(
  user: string,
  group: string,
  command: string[],
  environment: Json,
  bindsLowPorts: bool = false,
): string[] {
  if (user.length == 0 && group.length == 0) return command;
  if (user.length == 0) {
    return ["setpriv", `--regid=${group}`, "--clear-groups", "--"].concat(command);
  }
  return ["sh", "-c", switchUserScript(group, environment, bindsLowPorts), user].concat(command);
}

/**
 * Returns the script that switches to the user named in $0. The group defaults to the user's primary group, whose name
 * may differ. The script does not depend on the process's PATH, and prefixes its own variables to avoid clashes.
 */
function switchUserScript(group: string, environment: Json, bindsLowPorts: bool): string {
  const lines = [
    'khutulun_group="$(command -p id -g -- "$0")" || exit',
    'khutulun_entry="$(command -p getent passwd "$0")" || khutulun_entry="$0:::::/:"',
    'khutulun_name="${khutulun_entry%%:*}" khutulun_shell="${khutulun_entry##*:}"',
    'khutulun_entry="${khutulun_entry%:*}"',
    'khutulun_home="${khutulun_entry##*:}"',
  ];
  if (group.length > 0) lines.push(`khutulun_group="${group}"`);
  if (!environment.has("USER")) lines.push('export USER="$khutulun_name"');
  if (!environment.has("LOGNAME")) lines.push('export LOGNAME="$khutulun_name"');
  if (!environment.has("HOME")) {
    lines.push('test -z "${khutulun_home#/}" || export HOME="$khutulun_home"');
  }
  if (!environment.has("SHELL")) {
    lines.push(
      'case "$khutulun_shell" in ""|*/nologin|*/false) ;; *) export SHELL="$khutulun_shell";; esac',
    );
  }
  const capabilities = bindsLowPorts ? ` ${lowPorts.join(" ")}` : "";
  lines.push(
    'exec "$(command -pv setpriv)" --regid="$khutulun_group" --reuid="$0" --init-groups' +
      `${capabilities} -- "$@"`,
  );
  return lines.join("\n");
}

/** The only part of a sandbox that works without systemd. It applies to a command that switches to another user. */
export function withoutNewPrivileges(isSandboxed: bool, user: string, command: string[]): string[] {
  if (!isSandboxed || user.length == 0) return command;
  return ["sh", "-c", 'exec "$(command -pv setpriv)" --no-new-privs -- "$@"', "sh"].concat(command);
}
