/** Returns a 64-bit FNV-1a hash as 16 hex digits. The hash is not cryptographically secure. */
export function digestOf(text: string): string {
  let hash: u64 = 0xcbf29ce484222325;
  for (let i = 0; i < text.length; i++) hash = (hash ^ text.charCodeAt(i)) * 0x100000001b3;
  return hash.toString(16).padStart(16, "0");
}

/** Whether a string contains only letters, digits and the characters in `others`. */
export function isPlain(text: string, others: string): bool {
  for (let i = 0; i < text.length; i++) {
    const lower = text.charCodeAt(i) | 0x20;
    const isLetter = lower >= 0x61 && lower <= 0x7a;
    if (!isLetter && !`0123456789${others}`.includes(text.charAt(i))) return false;
  }
  return true;
}

/** Returns a valid machine name and host name. If the name has to be changed, a hash suffix keeps it unique. */
export function machineName(name: string): string {
  if (name.length <= 63 && isPlain(name, ".-")) return name;
  let plain = "";
  for (let i = 0; i < name.length && i < 54; i++) {
    plain += isPlain(name.charAt(i), ".") ? name.charAt(i) : "-";
  }
  return `${plain}x${digestOf(name).substring(8)}`;
}

/** Quotes and joins words for sh(1). */
export function shellWords(words: string[]): string {
  const quoted: string[] = [];
  for (let i = 0; i < words.length; i++) {
    const isBare = words[i].length > 0 && isPlain(words[i], "_./:=,@+-");
    quoted.push(isBare ? words[i] : `'${words[i].split("'").join("'\\''")}'`);
  }
  return quoted.join(" ");
}

/** Builds the `settings` file, which defines shell variables and functions for the `run` script. */
export class Settings {
  text: string = "";

  set(name: string, value: string): Settings {
    this.text += `${name}=${shellWords([value])}\n`;
    return this;
  }

  /** Adds a shell function that runs these commands. */
  commands(name: string, commands: string[][]): Settings {
    this.text += `${name}() {\n`;
    for (let i = 0; i < commands.length; i++) this.text += `  ${shellWords(commands[i])}\n`;
    this.text += commands.length == 0 ? "  :\n}\n" : "}\n";
    return this;
  }

  /** Adds a shell function that runs its arguments as a command, with these words appended. */
  words(name: string, words: string[]): Settings {
    this.text += `${name}() { "$@" ${shellWords(words)}; }\n`;
    return this;
  }
}

/** The common preamble of the `run` scripts. */
export const scriptHead = `set -eu
folder=$(dirname "$0")
. "$folder/settings"
fail() { echo "Error: $*" >&2; exit 1; }
`;

/**
 * Shell code that waits for the machine's unit. Without the wait, programs inside a stopped machine would crash-loop.
 */
export const awaitScript = `await_unit() {
  systemctl "--$manager" --quiet is-active "$unit" && return
  echo "Waits for $unit" >&2
  until systemctl "--$manager" --quiet is-active "$unit"; do sleep 1; done
}
`;

/**
 * Shell code that stops the unit while its machine is recreated. The `start_owed` file distinguishes this from a manual
 * stop, and each start removes the file.
 */
export const stopScript = `
stop_unit() {
  touch "$folder/start_owed"
  systemctl "--$manager" stop "$unit" 2>/dev/null || [ $? = 5 ]
}
starting() { rm -f "$folder/start_owed"; }
`;
