import { normalPath, parentOf } from "../../base/mod.ts";
import type { YamlScalar } from "../../yaml/mod.ts";
import { scalarAt } from "../compose/mod.ts";
import type { NoteKind } from "../draft/mod.ts";
import { ServiceEnvironment } from "./service_environment.ts";
import { afterReset, type UnitFile, unquote } from "./unit_file.ts";
import type { UnitReader } from "./unit_reader.ts";
import type { Setting } from "./unit_syntax.ts";
import { splitWords } from "./words.ts";

/**
 * How podman's generator reads a key:
 *
 * - `single`: the last assignment, without surrounding double quotes.
 * - `lines`: each assignment as written.
 * - `words`: each word of each assignment. Quotes group words, and a backslash is an ordinary character.
 * - `arguments`: like `words`, with C escapes.
 * - `command`: like `arguments`, for the last assignment only.
 */
export type Form = "single" | "lines" | "words" | "arguments" | "command";

/**
 * A quadlet's own section, such as [Container]. A value passes through two programs, and so through two steps here:
 *
 * 1. `read()` splits and unquotes the value, as the generator does. File references are resolved after this step.
 * 2. `expand()` replaces specifiers and variables, as systemd does in the generated command line.
 */
export class QuadletSection {
  constructor(
    readonly reader: UnitReader,
    readonly unit: UnitFile,
    readonly environment: ServiceEnvironment,
  ) {}

  /** The section's keys, in file order. */
  get keys(): readonly string[] {
    return this.unit.keys(this.unit.ownSection);
  }

  /** Consumes a key, and returns one setting for each of its values. */
  read(key: string, form: Form): readonly Setting[] {
    const settings = afterReset(this.unit.assignments(this.unit.ownSection, key));
    if (form === "lines") return settings;
    if (form === "single") return settings.slice(-1).flatMap((each) => this.#unquoted(each));
    return settings.slice(form === "command" ? -1 : 0).flatMap((each) => this.#words(each, form));
  }

  /** Expands a value that is one argument of podman, such as the value of an option. */
  expand(setting: Setting, text = setting.value): YamlScalar {
    const words = this.expandWords(setting, text);
    if (words.length === 1) return words[0];
    const what =
      `${setting.key}=${text}: systemd splits the variable into ${words.length} arguments`;
    this.addNote("decide", setting, what, "Write the variable as ${NAME}");
    return scalarAt(words.map(({ value }) => value).join(" "), setting.at);
  }

  /** Expands a value that may become any number of arguments. */
  expandWords(setting: Setting, text = setting.value): readonly YamlScalar[] {
    return this.environment.expand(this.unit.expandSpecifiers(text, setting), setting);
  }

  /** Reads and expands the values of a key. */
  values(key: string, form: Form): readonly YamlScalar[] {
    return this.read(key, form).map((each) => this.expand(each));
  }

  single(key: string): YamlScalar | undefined {
    return this.values(key, "single").at(0);
  }

  /** Reads a boolean. The generator treats every value as false that it does not know as true. */
  boolean(key: string): YamlScalar | undefined {
    const last = this.unit.assignments(this.unit.ownSection, key).at(-1);
    if (!last) return undefined;
    const isTrue = /^(1|yes|true|on)$/i.test(unquote(last.value));
    if (!isTrue && !/^(0|no|false|off|)$/i.test(unquote(last.value))) {
      this.addNote("decide", last, `${key}=${last.value} is not a boolean, and counts as false`);
    }
    return scalarAt(isTrue, last.at);
  }

  /** Reads and expands `NAME=VALUE` words. The last assignment of a name wins. */
  assignments(key: string): readonly YamlScalar[] {
    const found = new Map<string, Setting>();
    for (const word of this.read(key, "arguments")) {
      const equals = word.value.indexOf("=");
      if (equals > 0) found.set(word.value.slice(0, equals), word);
      else {
        const fix = "If a value contains spaces, put the assignment in quotes";
        this.addNote("lost", word, `${key}= has a word that is not NAME=VALUE`, fix);
      }
    }
    return [...found.values()].map((each) => this.expand(each));
  }

  /** Makes a path absolute, relative to the quadlet's folder. A path that starts with a specifier counts as absolute. */
  absolute(path: string): string {
    if (/^(\/|%(?!%))/.test(path)) return path;
    const { absolutePath } = this.unit;
    return normalPath(`${parentOf(absolutePath)}/${path}`);
  }

  /** Opens the quadlet that a setting refers to. If the file is missing, adds a note and returns `undefined`. */
  async open(setting: Setting, fileName: string): Promise<QuadletSection | undefined> {
    const unit = await this.reader.useQuadlet(this.unit, fileName);
    if (unit) return await openSection(this.reader, unit);
    const fix = "Put the file next to the quadlet, and import again";
    this.addNote("lost", setting, `the settings of ${fileName}, because the file is missing`, fix);
  }

  addNote(kind: NoteKind, setting: Setting, what: string, fix?: string): void {
    this.unit.addNote(kind, setting, what, { fix });
  }

  #unquoted(setting: Setting): readonly Setting[] {
    const value = unquote(setting.value);
    if (setting.value.startsWith('"') !== setting.value.endsWith('"')) {
      const what = `podman's generator removes the double quote at one end of ${setting.key}=`;
      this.addNote("decide", setting, what, "Use single quotes");
    }
    return value === "" ? [] : [{ ...setting, value }];
  }

  #words(setting: Setting, form: Form): readonly Setting[] {
    const words = splitWords(setting.value, form === "words" ? "plain" : "escape");
    const end = words.findIndex(({ text, invalidEscape, hasOpenQuote }) =>
      text === "" || invalidEscape || (hasOpenQuote && form === "words")
    );
    if (end < 0) return words.map(({ text }) => ({ ...setting, value: text }));
    const { invalidEscape, hasOpenQuote } = words[end];
    const fault = invalidEscape
      ? `the invalid escape ${invalidEscape}`
      : hasOpenQuote && form === "words" && "an unclosed quote";
    const what = fault
      ? `podman's generator ignores this ${setting.key}= line, because the line has ${fault}`
      : `podman's generator ignores an empty word in ${setting.key}=, and the rest of the line`;
    this.addNote("lost", setting, what);
    return fault ? [] : words.slice(0, end).map(({ text }) => ({ ...setting, value: text }));
  }
}

const sections = new WeakMap<UnitFile, QuadletSection>();

/** Returns a quadlet's section. All references to a quadlet share one section, which tracks the use of variables. */
export async function openSection(reader: UnitReader, unit: UnitFile): Promise<QuadletSection> {
  const section = sections.get(unit) ??
    new QuadletSection(reader, unit, await ServiceEnvironment.read(reader.files, unit));
  sections.set(unit, section);
  return section;
}
