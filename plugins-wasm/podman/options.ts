import { plainValue, quoteArgument } from "../../plugin-pdk/assemblyscript/mod";

/** What `podman run` is told, in order: each is a line of a quadlet, or an option of a command. */
export class Options {
  /** Keys of quadlets, which podman 4.6 and newer know; `PodmanArgs` for options that have none. */
  private readonly keys: string[] = [];
  private readonly options: string[] = [];
  private readonly forms: string[] = [];
  /** The form that `lines()` and `words()` return: with variables in `private` files, or `inline` as earlier versions wrote them. */
  form: string = "private";

  /**
   * Adds an option as one word, such as `--publish=8080:80`, so that its value may be empty.
   *
   * @param form The only form that has the option; empty for both.
   */
  add(key: string, flag: string, value: string, form: string = ""): void {
    this.keys.push(key);
    this.forms.push(form);
    this.options.push(`${flag}=${value}`);
  }

  /** Adds words as they are. */
  addWords(words: string[]): void {
    for (let i = 0; i < words.length; i++) {
      this.keys.push("");
      this.forms.push("");
      this.options.push(words[i]);
    }
  }

  /** Returns them as the lines of a quadlet's `[Container]`. */
  lines(): string[] {
    const lines: string[] = [];
    const words: string[] = [];
    for (let i = 0; i < this.keys.length; i++) {
      if (!this.isInForm(i)) continue;
      const option = this.options[i];
      const value = option.substring(option.indexOf("=") + 1);
      // Some keys take words in quotes, and some take quotes as they are.
      if (this.keys[i] == "Environment") lines.push(`Environment=${quoteArgument(value)}`);
      else if (this.keys[i].length > 0 && isPlain(value)) lines.push(`${this.keys[i]}=${value}`);
      else words.push(option);
    }
    if (words.length > 0) lines.push(`PodmanArgs=${quadletWords(words)}`);
    return lines;
  }

  /** Returns them as a unit's `ExecStart` has them. */
  words(): string[] {
    const words: string[] = [];
    for (let i = 0; i < this.options.length; i++) {
      if (this.isInForm(i)) words.push(quoteArgument(this.options[i]));
    }
    return words;
  }

  private isInForm(index: i32): bool {
    return this.forms[index].length == 0 || this.forms[index] == this.form;
  }
}

/** Whether a value means the same with and without quotes, escapes and specifiers. */
function isPlain(value: string): bool {
  return value.length > 0 && plainValue(value) == value && quoteArgument(value) == value &&
    !value.includes(";") && !value.includes("#");
}

/**
 * Returns words as quadlets have them. The generator takes their quotes off, and leaves out those of an empty word, which is then
 * none, and of a semicolon, which then ends the command. `%i` stands for nothing in a unit that is no instance of another.
 */
export function quadletWords(words: string[]): string {
  const quoted: string[] = [];
  for (let i = 0; i < words.length; i++) {
    const isLost = words[i].length == 0 || words[i] == ";";
    quoted.push(isLost ? `%i${words[i]}` : quoteArgument(words[i]));
  }
  return quoted.join(" ");
}

/** Returns an image as quadlets have it: the generator takes a name with one of these ends for that of another quadlet. */
export function quadletImage(name: string): string {
  return name.endsWith(".image") || name.endsWith(".build") ? `${name}%i` : name;
}

/** Returns words as `ExecStart` has them. */
export function quoteAll(words: string[]): string {
  const quoted: string[] = [];
  for (let i = 0; i < words.length; i++) quoted.push(quoteArgument(words[i]));
  return quoted.join(" ");
}
