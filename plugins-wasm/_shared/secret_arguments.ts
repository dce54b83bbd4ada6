/** Secrets in a program's arguments. The agent marks each secret as its name between two NUL characters. */
import { Item, panic } from "../../plugin-pdk/assemblyscript/mod";

const delimiter = "\0";

/** Splits an argument into parts. Each part with an odd index is the name of a secret. */
export function partsOf(word: string): string[] {
  return word.split(delimiter);
}

export class SecretArguments {
  /** The directory with the secrets' files. */
  readonly directory: string;
  /** The secrets in the arguments. */
  readonly names: string[] = [];

  /** Rejects a mark that does not come from the agent, because the mark could name any file. */
  constructor(item: Item, words: string[]) {
    const provided = item.properties.objectOr("secret_arguments");
    this.directory = provided.textOr("directory", "");
    for (let i = 0; i < words.length; i++) {
      const parts = partsOf(words[i]);
      for (let n = 1; n < parts.length; n += 2) {
        if (n == parts.length - 1 || !provided.textsOr("names", []).includes(parts[n])) {
          panic(`${item.id}: a command has the character U+0000, which systemd cannot pass on`);
        }
        if (!this.names.includes(parts[n])) this.names.push(parts[n]);
      }
    }
  }
}
