import { plainValue, quoteArgument } from "../../plugin-pdk/assemblyscript/mod";

/** The ordered options for `podman run`, which can be formatted as quadlet lines or as command arguments. */
export class Options {
  /** The quadlet key of each option, as supported by podman 4.6. Options with an empty key go into `PodmanArgs`. */
  private readonly keys: string[] = [];
  private readonly options: string[] = [];
  private readonly forms: string[] = [];
  /** The form that `lines()` and `words()` return: with variables in `private` files, or `inline` as earlier versions wrote them. */
  form: string = "private";

  /**
   * Adds an option as a single argument, such as `--publish=8080:80`, so that the value may be empty.
   *
   * @param form Restricts the option to one form (`private` or `inline`). Empty for both forms.
   */
  add(key: string, flag: string, value: string, form: string = ""): void {
    this.keys.push(key);
    this.forms.push(form);
    this.options.push(`${flag}=${value}`);
  }

  /** Adds raw arguments. */
  addWords(words: string[]): void {
    for (let i = 0; i < words.length; i++) {
      this.keys.push("");
      this.forms.push("");
      this.options.push(words[i]);
    }
  }

  has(word: string): bool {
    return this.options.includes(word);
  }

  /** Whether there is an option with this flag, with or without a value. */
  hasFlag(flag: string): bool {
    for (let i = 0; i < this.options.length; i++) {
      if (this.options[i].split("=")[0] == flag) return true;
    }
    return false;
  }

  remove(word: string): void {
    const at = this.options.indexOf(word);
    this.keys.splice(at, 1);
    this.forms.splice(at, 1);
    this.options.splice(at, 1);
  }

  /** Formats the options as lines of a quadlet's `[Container]` section. */
  lines(): string[] {
    const lines: string[] = [];
    const words: string[] = [];
    for (let i = 0; i < this.keys.length; i++) {
      if (!this.isInForm(i)) continue;
      const option = this.options[i];
      const value = option.substring(option.indexOf("=") + 1);
      // Quadlet keys differ in how they treat quotes, so values that need quoting go into `PodmanArgs`.
      if (this.keys[i] == "Environment") lines.push(`Environment=${quoteArgument(value)}`);
      else if (this.keys[i].length > 0 && isPlain(value)) lines.push(`${this.keys[i]}=${value}`);
      else words.push(option);
    }
    if (words.length > 0) lines.push(`PodmanArgs=${quadletWords(words)}`);
    return lines;
  }

  /** Formats the options as quoted `ExecStart` arguments. */
  words(): string[] {
    return this.unquoted().map<string>((word: string): string => quoteArgument(word));
  }

  unquoted(): string[] {
    const words: string[] = [];
    for (let i = 0; i < this.options.length; i++) {
      if (this.isInForm(i)) words.push(this.options[i]);
    }
    return words;
  }

  private isInForm(index: i32): bool {
    return this.forms[index].length == 0 || this.forms[index] == this.form;
  }
}

/** Whether a value needs no quoting or escaping in a quadlet. */
function isPlain(value: string): bool {
  return value.length > 0 && plainValue(value) == value && quoteArgument(value) == value &&
    !value.includes(";") && !value.includes("#");
}

/**
 * Quotes arguments for a quadlet. The generator drops the quotes of an empty argument and of a lone semicolon, which
 * breaks the command. The prefix `%i` protects both, and expands to nothing in a unit that is not a template instance.
 */
export function quadletWords(words: string[]): string {
  const quoted: string[] = [];
  for (let i = 0; i < words.length; i++) {
    const isLost = words[i].length == 0 || words[i] == ";";
    quoted.push(isLost ? `%i${words[i]}` : quoteArgument(words[i]));
  }
  return quoted.join(" ");
}

/**
 * Escapes an image name for a quadlet. The generator would treat a name ending in `.image` or `.build` as another
 * quadlet.
 */
export function quadletImage(name: string): string {
  return name.endsWith(".image") || name.endsWith(".build") ? `${name}%i` : name;
}

/** Quotes and joins arguments for `ExecStart`. */
export function quoteAll(words: string[]): string {
  const quoted: string[] = [];
  for (let i = 0; i < words.length; i++) quoted.push(quoteArgument(words[i]));
  return quoted.join(" ");
}
