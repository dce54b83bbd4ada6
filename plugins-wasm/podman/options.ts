import { quoteArgument } from "../../plugin-pdk/assemblyscript/mod";
import { isQuadletPlain, quadletWords } from "../_shared/unit_syntax";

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
      if (this.keys[i] == "Environment") lines.push(`Environment=${quadletWords([value])}`);
      else if (this.keys[i].length > 0 && isQuadletPlain(value)) {
        lines.push(`${this.keys[i]}=${value}`);
      } else words.push(option);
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

/**
 * Escapes an image name for a quadlet. The generator would treat a name ending in `.image` or `.build` as another
 * quadlet.
 */
export function quadletImage(name: string): string {
  return name.endsWith(".image") || name.endsWith(".build") ? `${name}%i` : name;
}
