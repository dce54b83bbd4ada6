/** Returns 16 digits that tell a text from others (FNV-1a). It guards against no forger. */
export function digestOf(text: string): string {
  let hash: u64 = 0xcbf29ce484222325;
  for (let i = 0; i < text.length; i++) hash = (hash ^ text.charCodeAt(i)) * 0x100000001b3;
  return hash.toString(16).padStart(16, "0");
}

/** Whether a text has nothing but letters, digits and these characters. */
export function isPlain(text: string, others: string): bool {
  for (let i = 0; i < text.length; i++) {
    const lower = text.charCodeAt(i) | 0x20;
    const isLetter = lower >= 0x61 && lower <= 0x7a;
    if (!isLetter && !`0123456789${others}`.includes(text.charAt(i))) return false;
  }
  return true;
}

/** Returns a name that can be a machine's and a host's: where it has to be changed for that, it ends with a digest. */
export function machineName(name: string): string {
  if (name.length <= 63 && isPlain(name, ".-")) return name;
  let plain = "";
  for (let i = 0; i < name.length && i < 54; i++) {
    plain += isPlain(name.charAt(i), ".") ? name.charAt(i) : "-";
  }
  return `${plain}x${digestOf(name).substring(8)}`;
}

/** Returns words as sh(1) reads them. */
export function shellWords(words: string[]): string {
  const quoted: string[] = [];
  for (let i = 0; i < words.length; i++) {
    const isBare = words[i].length > 0 && isPlain(words[i], "_./:=,@+-");
    quoted.push(isBare ? words[i] : `'${words[i].split("'").join("'\\''")}'`);
  }
  return quoted.join(" ");
}

/** Variables for a script, which reads them as the file `settings` beside it. */
export class Settings {
  text: string = "";

  set(name: string, value: string): Settings {
    this.text += `${name}=${shellWords([value])}\n`;
    return this;
  }

  /** Adds a function that runs these commands. */
  commands(name: string, commands: string[][]): Settings {
    this.text += `${name}() {\n`;
    for (let i = 0; i < commands.length; i++) this.text += `  ${shellWords(commands[i])}\n`;
    this.text += commands.length == 0 ? "  :\n}\n" : "}\n";
    return this;
  }

  /** Adds a function that runs its arguments with these words after them. */
  words(name: string, words: string[]): Settings {
    this.text += `${name}() { "$@" ${shellWords(words)}; }\n`;
    return this;
  }
}

/** The first lines of each script, after its opening comment. */
export const scriptHead = `set -eu
folder=$(dirname "$0")
. "$folder/settings"
fail() { echo "Error: $*" >&2; exit 1; }
`;

/** What runs inside a machine ends with it, and would fail again and again until that is back. */
export const awaitScript = `await_unit() {
  systemctl "--$manager" --quiet is-active "$unit" && return
  echo "Waits for $unit" >&2
  until systemctl "--$manager" --quiet is-active "$unit"; do sleep 1; done
}
`;

/** Stops the unit while what it runs is made anew. Without the mark, which each start removes, it would count as stopped by hand. */
export const stopScript = `
stop_unit() {
  touch "$folder/start_owed"
  systemctl "--$manager" stop "$unit" 2>/dev/null || [ $? = 5 ]
}
starting() { rm -f "$folder/start_owed"; }
`;
