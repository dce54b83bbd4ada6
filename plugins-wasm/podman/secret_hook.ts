/**
 * Inserts secrets into a container's arguments with a `precreate` hook, which edits the OCI configuration on the host. Podman
 * receives only placeholders, so the values are neither in its events nor in its database, and the image needs no shell.
 */
import { Host, Item, Json } from "../../plugin-pdk/assemblyscript/mod";
import { partsOf, SecretArguments } from "../_shared/secret_arguments";
import { Options } from "./options";

/** Podman reads these folders by default, but not if a command names another folder. */
const systemHookFolders = ["/usr/share/containers/oci/hooks.d", "/etc/containers/oci/hooks.d"];

/**
 * `DIRECTORY OPENER NAMES` copies the configuration, and replaces the placeholders in `process.args` only. Podman writes compact
 * JSON, in which neither delimiter of that list can be part of a string. Each character of a value becomes a JSON escape.
 */
const hookScript = [
  "config=$(cat)",
  `rest=\${config#*'"args":['}`,
  `words=\${rest%%'],"env":['*}`,
  '[ "$words" != "$rest" ]',
  'printf %s "${config%"$rest"}"',
  'rest=${rest#"$words"}',
  'while case $words in *"$1"*) ;; *) false;; esac',
  'do printf %s "${words%%"$1"*}"',
  'words=${words#*"$1"}',
  "name=${words%%@*}",
  'case " $2 " in *" $name "*) words=${words#*@};; *) printf %s "$1"; continue;; esac',
  'iconv -f UTF-8 -t UTF-16BE "$0/$name" > /dev/null',
  `iconv -f UTF-8 -t UTF-16BE "$0/$name" | od -An -v -tx1 | tr -d ' \\n' | sed 's/..../\\\\u&/g'`,
  "done",
  'printf %s "$words$rest"',
].join("; ");

export class SecretHook {
  private readonly secrets: SecretArguments;
  /** The start of a placeholder, such as `@secret:db-password@`. It occurs nowhere else in the arguments. */
  private readonly opener: string;

  constructor(item: Item) {
    const properties = item.properties;
    const words = properties.textsOr("entrypoint", []).concat(properties.textsOr("command", []));
    this.secrets = new SecretArguments(item, words);
    const text = words.join(" ");
    let opener = "@secret:";
    for (let n = 2; text.includes(opener); n++) opener = `@secret${n}:`;
    this.opener = opener;
  }

  withPlaceholders(words: string[]): string[] {
    const replaced: string[] = [];
    for (let i = 0; i < words.length; i++) {
      const parts = partsOf(words[i]);
      for (let n = 1; n < parts.length; n += 2) parts[n] = `${this.opener}${parts[n]}@`;
      replaced.push(parts.join(""));
    }
    return replaced;
  }

  addOptions(options: Options, host: Host): void {
    if (this.secrets.names.length == 0) return;
    const folders = (host.mode == "user" ? [] as string[] : systemHookFolders)
      .concat([this.secrets.directory]);
    for (let i = 0; i < folders.length; i++) options.add("", "--hooks-dir", folders[i]);
  }

  /**
   * Returns the command that writes the hook beside the secrets, or an empty list if the arguments have none. The command must
   * succeed before each start, because podman ignores a missing hook.
   */
  installCommand(): string[] {
    if (this.secrets.names.length == 0) return [];
    const directory = this.secrets.directory;
    const args = ["sh", "-ec", hookScript, directory, this.opener, this.secrets.names.join(" ")];
    const program = Json.object().setText("path", "/bin/sh").set("args", Json.texts(args))
      .set("env", Json.texts(["PATH=/usr/bin:/bin", "LC_ALL=C"]));
    const hook = Json.object().setText("version", "1.0.0").set("hook", program)
      .set("when", Json.object().set("always", Json.boolean(true)))
      .set("stages", Json.texts(["precreate"]));
    const script = 'printf %s "$1" > "$0.$$" && exec /usr/bin/env -i /bin/mv -f "$0.$$" "$0"';
    return ["/bin/sh", "-c", script, `${directory}/.arguments.json`, hook.toString()];
  }
}
