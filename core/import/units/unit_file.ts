import { parentOf } from "../../base/mod.ts";
import type { YamlScalar } from "../../yaml/mod.ts";
import type { Draft, NoteKind, NoteParts } from "../draft/mod.ts";
import { specifiersOf } from "./specifiers.ts";
import type { ParsedFile, Setting } from "./unit_syntax.ts";

/**
 * A systemd unit or a quadlet, merged with its drop-ins.
 *
 * Consumption tracking: reading a key marks the key as consumed, and `reportUnconsumed()` adds a note for every other
 * key. A converter that reads a key must therefore either convert the value or add a note.
 */
export class UnitFile {
  /** The file name, such as `web.container`. */
  readonly fileName: string;
  /** The file name without its extension. */
  readonly name: string;
  /** The extension, such as `container`. */
  readonly type: string;
  readonly folder: string;
  /** The position of the first setting. */
  readonly start: YamlScalar;
  /** The name under which systemd runs the unit, such as `web.service` for `web.container`. */
  readonly systemdName: string;
  /** The assignments by section and key, in file order. */
  readonly #sections = new Map<string, Map<string, Setting[]>>();
  readonly #consumed = new Set<readonly Setting[]>();
  readonly #specifiers: ReadonlyMap<string, string>;

  /** `parts` holds the unit's own file, followed by its drop-ins. */
  constructor(
    readonly draft: Draft,
    readonly path: string,
    readonly absolutePath: string,
    readonly parts: readonly ParsedFile[],
  ) {
    this.fileName = path.slice(path.lastIndexOf("/") + 1);
    this.name = this.fileName.replace(/\.\w+$/, "");
    this.type = this.fileName.slice(this.name.length + 1).toLowerCase();
    this.folder = parentOf(path);
    this.start = parts[0].settings[0]?.at ?? parts[0].start;
    for (const setting of parts.flatMap(({ settings }) => settings)) {
      const keys = this.#sections.get(setting.section) ?? new Map<string, Setting[]>();
      this.#sections.set(setting.section, keys);
      if (!keys.get(setting.key)?.push(setting)) keys.set(setting.key, [setting]);
    }
    this.systemdName = this.#findSystemdName();
    this.#specifiers = specifiersOf(this.systemdName, absolutePath);
  }

  /** The section with a quadlet's own keys, such as `Container`. */
  get ownSection(): string {
    return this.type.charAt(0).toUpperCase() + this.type.slice(1);
  }

  /** Returns the distinct keys of a section, in file order. */
  keys(section: string): readonly string[] {
    return [...this.#sections.get(section)?.keys() ?? []];
  }

  unconsumedKeys(section: string): readonly string[] {
    const keys = [...this.#sections.get(section) ?? []];
    return keys.filter(([, settings]) => !this.#consumed.has(settings)).map(([key]) => key);
  }

  /** Returns the last value of a key without surrounding double quotes, and does not consume the key. */
  peek(section: string, key: string): string | undefined {
    return unquote(this.#sections.get(section)?.get(key)?.at(-1)?.value ?? "") || undefined;
  }

  /** Consumes a key, and returns all its assignments as written, including empty ones. */
  assignments(section: string, key: string): readonly Setting[] {
    const found = this.#sections.get(section)?.get(key) ?? [];
    this.#consumed.add(found);
    return found;
  }

  /** Consumes a key, and returns its assignments after the last empty one, with specifiers expanded. */
  all(section: string, key: string): readonly Setting[] {
    return afterReset(this.assignments(section, key)).map((each) => this.#expanded(each));
  }

  /** Like `all()`, for a key whose last assignment wins. */
  last(section: string, key: string): Setting | undefined {
    const last = afterReset(this.assignments(section, key)).at(-1);
    return last && this.#expanded(last);
  }

  /** Consumes keys that have no effect on the imported service. */
  ignore(section: string, ...keys: readonly string[]): void {
    for (const key of keys) this.assignments(section, key);
  }

  /** Expands specifiers such as `%n`. An unknown specifier stays in the text, and is reported. */
  expandSpecifiers(text: string, setting: Setting): string {
    return text.replaceAll(/%([%A-Za-z0-9])/g, (specifier, letter) => {
      const value = this.#specifiers.get(letter);
      if (value !== undefined) return value;
      this.addNote("lost", setting, `the specifier ${specifier} cannot be expanded`, {
        fix: "Replace the specifier with its value, or write %% for a percent sign",
      });
      return specifier;
    });
  }

  addNote(
    kind: NoteKind,
    { section, key, at }: Setting,
    what: string,
    more: Pick<NoteParts, "fix" | "place" | "item"> = {},
  ): void {
    const service = /^(container|service)$/.test(this.type) ? this.name : undefined;
    const place = service === undefined ? undefined : ["node_templates", service];
    this.draft.addNote(kind, { at, service, place, key: `${section}.${key}`, what, ...more });
  }

  /** Adds a note for each invalid line and each key that was not consumed. Values are omitted: they may be secret. */
  reportUnconsumed(): void {
    for (const at of this.parts.flatMap(({ invalidLines }) => invalidLines)) {
      const what = "the line is not a complete KEY=VALUE assignment in a section";
      this.draft.addNote("lost", { at, key: "invalid-line", what });
    }
    for (const settings of [...this.#sections.values()].flatMap((keys) => [...keys.values()])) {
      const last = settings.at(-1)!;
      const isExtension = last.section.startsWith("X-") || last.key.startsWith("X-");
      if (this.#consumed.has(settings) || last.value === "" || isExtension) continue;
      this.addNote("lost", last, `${last.key}= in [${last.section}] is not supported`);
    }
  }

  #expanded(setting: Setting): Setting {
    return { ...setting, value: this.expandSpecifiers(setting.value, setting) };
  }

  #findSystemdName(): string {
    const isQuadlet = !/^(service|timer)$/.test(this.type);
    const suffix = !isQuadlet || this.type === "container" ? "" : `-${this.type}`;
    if (isQuadlet) this.ignore(this.ownSection, "ServiceName");
    let name = (isQuadlet && this.peek(this.ownSection, "ServiceName")) || this.name + suffix;
    this.ignore("Install", "DefaultInstance");
    if (name.endsWith("@")) name += this.peek("Install", "DefaultInstance") ?? "";
    return `${name}.${isQuadlet ? "service" : this.type}`;
  }
}

/** Returns the assignments that are in effect: an empty assignment resets the earlier ones. */
export function afterReset(settings: readonly Setting[]): readonly Setting[] {
  return settings.slice(settings.findLastIndex(({ value }) => value === "") + 1);
}

/** Removes all double quotes at the start and at the end, as podman's generator does for a single value. */
export function unquote(value: string): string {
  let end = value.length;
  while (value[end - 1] === '"') end--;
  return value.slice(0, end).replace(/^"+/, "");
}
