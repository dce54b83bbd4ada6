import { shellQuote, visibleLine } from "../../../../base/mod.ts";
import { startValueFile } from "../../../services/state/argument_secrets.ts";
import { literalValuesFile, valuesFile } from "../../../services/state/secret_values.ts";
import type { SecretValue } from "../../../services/state/secrets_read.ts";

/** The work that a script does before systemd starts an instance. */
export interface StartScript {
  /** For example `redis-0 of shop`. */
  readonly title: string;
  readonly mode: "system" | "user";
  /** The unit's variables are not trusted, so the script's commands must not inherit them. */
  readonly clearsEnvironment?: boolean;
  /** Mount points that must be mounted. */
  readonly mounts?: readonly string[];
  /** The script then runs in the program's mount namespace, where each of its directories is a mount point. */
  readonly isSandboxed?: boolean;
  readonly secrets?: {
    /**
     * The directory from which the instance reads its secrets. `above` lists the parent directories that the agent
     * owns.
     */
    readonly directory: string;
    readonly above: readonly string[];
    /** The owner of the secret files. The default is the user of the systemd manager. */
    readonly user?: string;
    readonly mode: number;
    readonly each: readonly ScriptSecret[];
    /** Environment variables that contain a secret's value. */
    readonly values?: readonly SecretValue[];
    readonly literalValues?: readonly SecretValue[];
    /** The secrets whose values at this start are kept for the health check. */
    readonly inArguments?: readonly string[];
  };
  /** Dependencies that must be ready first. The script waits for them only at boot. */
  readonly awaited: readonly { readonly item: string; readonly command: readonly string[] }[];
}

export interface ScriptSecret {
  readonly name: string;
  /** When the value was set. Identifies the stored version of the secret. */
  readonly setAt: string;
  /** The command that prints the value. */
  readonly open: readonly string[];
}

/** The timeout for dependencies at boot. It is shorter than systemd's `DefaultTimeoutStartSec=`. */
const awaitSecondsMax = 60;

/** A start that lacks a secret or a disk sleeps this long, so that systemd's retries never hit `StartLimitBurst=`. */
const retrySeconds = 10;

/**
 * Returns a shell script that prepares a start as the agent would: checks the data disks, installs the secrets with the
 * same owner and mode, and waits for dependencies. Existing secret files are kept, because the agent maintains them.
 */
export function renderStartScript(script: StartScript): string {
  return [
    "#!/bin/sh",
    `# ${visibleLine(`Runs before each start of ${script.title}. It needs nothing of Khutulun.`)}`,
    ...script.clearsEnvironment ? ['[ $# = 1 ] || exec /usr/bin/env -i /bin/sh "$0" cleared'] : [],
    "PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin",
    "unset LD_LIBRARY_PATH LD_PRELOAD",
    ...script.mounts?.length ? mountLines(script.mounts, script.isSandboxed ? "1" : "self") : [],
    ...script.secrets ? secretLines(script.secrets) : [],
    ...script.awaited.length > 0 ? awaitLines(script) : [],
    "",
  ].join("\n");
}

/** Returns the script line that installs a secret. The line changes whenever the secret's value changes. */
export function secretLine({ name, setAt, open }: ScriptSecret): string {
  return `give ${shellQuote(name)} ${open.map(shellQuote).join(" ")} # ${
    visibleLine(`set ${setAt}`)
  }`;
}

/** `RequiresMountsFor=` is not enough: it has no effect in a user's manager, or for a disk that was mounted by hand. */
function mountLines(mounts: readonly string[], process: string): string[] {
  // The mount table has octal escapes for these characters: see proc_pid_mountinfo(5).
  const escaped = (at: string): string =>
    at.replaceAll(/[ \t\n\\]/g, (each) => `\\${each.charCodeAt(0).toString(8).padStart(3, "0")}`);
  return [
    "",
    "mounted() {",
    `  cut -d ' ' -f 5 /proc/${process}/mountinfo | grep -qxF -- "$1" && return`,
    `  printf 'Not started: the data disk "%s" is not mounted. Tries again in ${retrySeconds} seconds\\n' "$1" >&2`,
    `  sleep ${retrySeconds}; exit 1`,
    "}",
    ...mounts.map((at) => `mounted ${shellQuote(escaped(at))}`),
  ];
}

function secretLines(
  { directory, above, user, mode, each, values = [], literalValues = [], inArguments = [] }:
    NonNullable<
      StartScript["secrets"]
    >,
): string[] {
  const chown = user === undefined ? "" : ` && chown "$user:$(id -g -- "$user")" "$new"`;
  return [
    "",
    `directory=${shellQuote(directory)}`,
    ...user === undefined ? [`(umask 077 && mkdir -p "$directory")`] : [
      `user=${shellQuote(user)}`,
      `(umask 066 && mkdir -p "$directory") && chmod a+x ${
        above.map(shellQuote).join(" ")
      } "$directory"`,
    ],
    "give() {",
    `  name=$1 new=$directory/.$1.$$ && shift`,
    `  [ -f "$directory/$name" ] && return`,
    `  (umask 077 && "$@" > "$new")${chown} && chmod ${
      octal(mode)
    } "$new" && mv -f "$new" "$directory/$name" && return`,
    ...failStartLines('its secret \\"$name\\" cannot be opened'),
    "}",
    ...each.map(secretLine),
    ...inArguments.map(startValueLine),
    ...values.length > 0 ? valueLines(valuesFile, values, quotedValue(values)) : [],
    ...literalValues.length > 0 ? valueLines(literalValuesFile, literalValues, literalValue) : [],
  ];
}

/** If the copy fails, the health check uses the current value. */
function startValueLine(name: string): string {
  const copy = `"$directory"/${startValueFile(name)}`;
  return `cp -p --remove-destination "$directory"/${name} ${copy} || rm -f ${copy}`;
}

/** A sed expression that escapes the characters that are special inside double quotes. */
const escapeQuoted = 's/[\\\\"$`]/\\\\&/g';

/** Returns the commands that print a variable in the format of `valuesText`. */
function quotedValue(values: readonly SecretValue[]): string {
  return values.some((words) => words.length > 2)
    ? `  printf '%s="%s' "$1" "$3" && LC_ALL=C sed '${escapeQuoted}' "$directory/$2" && printf '%s"\\n' "$4"`
    : `  printf '%s="' "$1" && LC_ALL=C sed '${escapeQuoted}' "$directory/$2" && printf '"\\n'`;
}

/** Prints a variable in the format of `literalValuesText`. */
const literalValue = `  printf '%s=%s' "$1" "$3" && cat "$directory/$2" && printf '%s\\n' "$4"`;

/** Builds an environment file from the installed secrets. */
function valueLines(file: string, values: readonly SecretValue[], printing: string): string[] {
  const each = values.map((pair) => `value ${pair.map(shellQuote).join(" ")}`);
  return [
    "",
    "value() {",
    printing,
    "}",
    `values=$directory/${file} new=$directory/.${file}.$$`,
    `[ -f "$values" ] || {`,
    `  (umask 077 && { ${
      each.join(" && ")
    }; } > "$new") && chmod 0400 "$new" && mv -f "$new" "$values"`,
    "} || {",
    ...failStartLines("its secrets cannot be written into variables"),
    "}",
  ];
}

/** Fails the start and removes the partial file, which would keep a full disk full. */
function failStartLines(why: string): string[] {
  return [
    `  rm -f "$new"`,
    `  echo "Not started: ${why}. Tries again in ${retrySeconds} seconds" >&2`,
    `  sleep ${retrySeconds} && exit 1`,
  ];
}

function octal(mode: number): string {
  return mode.toString(8).padStart(4, "0");
}

function awaitLines({ mode, awaited }: StartScript): string[] {
  const systemctl = mode === "user" ? "systemctl --user" : "systemctl";
  return [
    "",
    `# At a boot, as at a deploy, these are ready before. After ${awaitSecondsMax} seconds it starts all the same.`,
    `case $(${systemctl} is-system-running) in initializing | starting) ;; *) exit 0 ;; esac`,
    'seconds() { read -r up idle < /proc/uptime && echo "${up%.*}"; }',
    `end=$(($(seconds) + ${awaitSecondsMax}))`,
    "await() {",
    "  item=$1 && shift",
    `  command -v "$1" > /dev/null || return`,
    `  until timeout 5 "$@" > /dev/null 2>&1; do`,
    `    [ "$(seconds)" -lt "$end" ] || { echo "$item is not ready yet" >&2 && return; }`,
    "    sleep 0.5",
    "  done",
    "}",
    ...awaited.map(({ item, command }) =>
      `await ${shellQuote(item)} ${command.map(shellQuote).join(" ")}`
    ),
    "exit 0",
  ];
}
