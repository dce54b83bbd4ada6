import { joinPath, parentOf } from "../../base/mod.ts";
import { type Comment, SourceText, YamlScalar } from "../../yaml/mod.ts";
import { type CommentedFile, type Draft, type ImportFiles, readText } from "../draft/mod.ts";

/** One assignment in a unit file, such as `Image=nginx`. */
export interface Setting {
  readonly section: string;
  readonly key: string;
  /** The value, with specifiers such as `%n` expanded if possible. */
  readonly value: string;
  /** The source position. */
  readonly at: YamlScalar;
}

/** A systemd unit or a quadlet, merged with its drop-ins. */
export class UnitFile {
  /** The file name without its extension. */
  readonly name: string;

  constructor(readonly path: string, readonly settings: readonly Setting[]) {
    this.name = path.slice(path.lastIndexOf("/") + 1).replace(/\.\w+$/, "");
  }

  /** Returns the assignments of a key. As in systemd, an empty assignment resets the earlier ones. */
  all(section: string, key: string): readonly Setting[] {
    const found = this.settings.filter((each) => each.section === section && each.key === key);
    return found.slice(found.findLastIndex(({ value }) => value === "") + 1);
  }

  last(section: string, key: string): Setting | undefined {
    return this.all(section, key).at(-1);
  }

  /** Returns the distinct keys of a section, in file order. */
  keys(section: string): readonly string[] {
    const names = this.settings.filter((each) => each.section === section).map(({ key }) => key);
    return [...new Set(names)];
  }
}

/** Reads and caches unit files, and keeps their text so that comments can be carried over. */
export class UnitReader {
  readonly texts: CommentedFile[] = [];
  readonly #known = new Map<string, UnitFile>();

  constructor(readonly files: ImportFiles, readonly draft: Draft) {}

  /** Reads a unit and its drop-ins from the folder `NAME.d`. */
  async read(path: string): Promise<UnitFile> {
    const known = this.#known.get(path);
    if (known) return known;
    const settings = [...await this.#settings(path, path)];
    for (const name of [...await this.files.list(`${path}.d`)].sort()) {
      if (name.endsWith(".conf")) settings.push(...await this.#settings(`${path}.d/${name}`, path));
    }
    const unit = new UnitFile(path, settings);
    this.#known.set(path, unit);
    return unit;
  }

  /** Reads a unit from the same folder as `path`. Returns `undefined` if the file does not exist. */
  async beside(path: string, name: string): Promise<UnitFile | undefined> {
    const other = joinPath(parentOf(path), name);
    return await this.files.kind(other) === "file" ? await this.read(other) : undefined;
  }

  async #settings(path: string, unit: string): Promise<readonly Setting[]> {
    const text = (await readText(this.files, path)).replace(/^\uFEFF/, "");
    const { settings, comments } = parse(text, path);
    this.texts.push({ file: path, text, comments });
    return settings.map((each) => ({ ...each, value: this.#resolved(each, unit) }));
  }

  /** Expands the specifiers (systemd.unit(5), "Specifiers") that can be derived from the unit's path. */
  #resolved({ value, at }: Setting, unit: string): string {
    const file = unit.slice(unit.lastIndexOf("/") + 1);
    const name = file.replace(/\.\w+$/, "");
    const [prefix, instance = ""] = name.split("@");
    const home = /^(\/.*?)\/\.config\//.exec(this.files.absolute(unit))?.[1];
    const known: Readonly<Record<string, string>> = {
      "%": "%",
      n: `${name}.service`,
      N: name,
      p: prefix,
      h: home ?? "/root",
      t: "/run",
      S: home ? `${home}/.local/state` : "/var/lib",
      E: home ? `${home}/.config` : "/etc",
      ...(instance !== "" && { i: instance, I: instance }),
    };
    return value.replaceAll(/%([%A-Za-z])/g, (specifier, letter) => {
      if (known[letter] === undefined) {
        this.draft.addNote("lost", {
          at,
          what: `${specifier}, a specifier that only systemd can expand`,
        });
      }
      return known[letter] ?? specifier;
    });
  }
}

/** Parses systemd unit syntax into assignments and comments. */
export function parse(text: string, path: string) {
  const source = new SourceText(path, text);
  const settings: Setting[] = [];
  const comments: Comment[] = [];
  const lines = text.split("\n");
  let section = "";
  let offset = 0;
  for (let at = 0; at < lines.length; at++) {
    const start = offset;
    const line = lines[at].trim();
    offset += lines[at].length + 1;
    if (/^[#;]/.test(line)) {
      comments.push({ line: at + 1, text: line.replace(/^[#;]+\s*/, ""), isAlone: true });
      continue;
    }
    const head = /^\[(.+)\]$/.exec(line);
    if (head) section = head[1];
    const equals = line.indexOf("=");
    if (head || equals < 1) continue;
    let value = line.slice(equals + 1).trim();
    // A trailing backslash continues the line. Comment lines in between are skipped.
    while (value.endsWith("\\") && at + 1 < lines.length) {
      const next = lines[++at].trim();
      offset += lines[at].length + 1;
      if (!/^[#;]/.test(next)) value = `${value.slice(0, -1).trimEnd()} ${next}`;
    }
    value = value.trim();
    const node = new YamlScalar(value, source, start, Math.max(start, offset - 1));
    settings.push({ section, key: line.slice(0, equals).trim(), value, at: node });
  }
  return { settings, comments };
}
