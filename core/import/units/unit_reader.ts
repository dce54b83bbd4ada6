import { joinPath, normalPath, parentOf } from "../../base/mod.ts";
import { type CommentedFile, type Draft, type ImportFiles, readText } from "../draft/mod.ts";
import { homeOf } from "./specifiers.ts";
import { UnitFile } from "./unit_file.ts";
import { type Dialect, type ParsedFile, parseUnit } from "./unit_syntax.ts";

/** A folder in which podman's generator searches for quadlets, including its subfolders. */
const quadletRoot = /^.*\/containers\/systemd(\/users(\/\d+)?)?(?=\/|$)/;

/** Limits the search for quadlets, because symbolic links can form a loop. */
const folderDepthMax = 8;

/** Finds and reads unit files with their drop-ins, and tracks the units that are part of the import. */
export class UnitReader {
  readonly #units = new Map<string, UnitFile>();
  readonly #used = new Set<UnitFile>();
  readonly #searchPaths = new Map<string, readonly string[]>();

  /** `namedPaths` are the files on the command line. Units may refer to files in the folders of those files. */
  constructor(
    readonly files: ImportFiles,
    readonly draft: Draft,
    readonly namedPaths: readonly string[],
  ) {}

  /** Reads a unit without adding it to the import. An instance that has no file is read from its template. */
  async read(path: string): Promise<UnitFile> {
    const absolutePath = this.files.absolute(path);
    const known = this.#units.get(absolutePath);
    if (known) return known;
    const dialect = /\.(service|timer)$/i.test(path) ? "systemd" : "quadlet";
    const own = await this.#fileOf(path) ?? path;
    // systemd applies the drop-ins of an instance, but the generator sees only the template's file.
    const dropIns = await this.#dropIns(dialect === "quadlet" ? own : path, dialect);
    const parts: ParsedFile[] = [];
    for (const each of [own, ...dropIns]) {
      parts.push(parseUnit(await this.#text(each), each, dialect));
    }
    const unit = new UnitFile(this.draft, path, absolutePath, parts);
    this.#units.set(absolutePath, unit);
    return unit;
  }

  /** Adds a unit to the import, so that its comments are copied and its unconsumed settings are reported. */
  use(unit: UnitFile): UnitFile {
    this.#used.add(unit);
    return unit;
  }

  /** The units that are part of the import. */
  get used(): ReadonlySet<UnitFile> {
    return this.#used;
  }

  /** Adds the quadlet that a unit refers to, such as `data.volume`. Returns `undefined` if there is no such file. */
  async useQuadlet(from: UnitFile, fileName: string): Promise<UnitFile | undefined> {
    for (const folder of await this.#searchPath(from.folder)) {
      const path = joinPath(folder, fileName);
      if (await this.files.kind(path) === "file") return this.use(await this.read(path));
    }
  }

  /** Reads all `.container` files that the generator would see together with the files in `folder`. */
  async containersNear(folder: string): Promise<readonly UnitFile[]> {
    return await this.#readAll(await this.#searchPath(folder), ".container");
  }

  /** Returns the service or the container that a timer starts. */
  async targetOf(timer: UnitFile): Promise<UnitFile> {
    const name = startedBy(timer);
    const service = joinPath(timer.folder, name);
    if (await this.#fileOf(service)) return await this.read(service);
    const home = homeOf(timer.absolutePath);
    const installed = /\/systemd\/(system|user)\//.test(timer.absolutePath)
      ? [`${home ? `${home}/.config` : "/etc"}/containers/systemd`]
      : [];
    for (const folder of [timer.folder, ...installed]) {
      const found = (await this.containersNear(folder)).find((each) => each.systemdName === name);
      if (found) return found;
      const instance = joinPath(folder, name.replace(/\.service$/, ".container"));
      if (await this.#fileOf(instance)) return await this.read(instance);
    }
    return await this.read(service);
  }

  /** Adds and returns the timers that start a unit. The timers of an installed quadlet are in systemd's folder. */
  async useTimersOf(unit: UnitFile): Promise<readonly UnitFile[]> {
    const home = homeOf(unit.absolutePath);
    const installed = quadletRoot.test(unit.absolutePath)
      ? [home ? `${home}/.config/systemd/user` : "/etc/systemd/system"]
      : [];
    const folders = [...this.namedPaths.map(parentOf), unit.folder, ...installed];
    const named = [];
    for (const path of this.namedPaths) {
      if (/\.timer$/i.test(path)) named.push(await this.read(path));
    }
    const timers = new Set([...named, ...await this.#readAll(folders, ".timer")]);
    return [...timers].filter((each) => startedBy(each) === unit.systemdName)
      .map((each) => this.use(each));
  }

  /** The files of all imported units. */
  get texts(): readonly CommentedFile[] {
    const parts = [...this.#used].flatMap((unit) => unit.parts);
    return [...new Map(parts.map((part) => [part.file, part])).values()];
  }

  /** Reports the unconsumed settings of all imported units. */
  reportUnconsumed(): void {
    for (const unit of this.#used) {
      // Documentation, and the default ordering after the network, which every Khutulun unit has.
      unit.ignore("Unit", "Description", "Documentation");
      unit.ignore("Quadlet", "DefaultDependencies");
      // Khutulun starts all services and timers at boot.
      unit.ignore("Install", "WantedBy");
      unit.reportUnconsumed();
    }
  }

  /** Reads the units of one type. Of several files with the same name, the file in the first folder wins. */
  async #readAll(folders: readonly string[], extension: string): Promise<readonly UnitFile[]> {
    const units = new Map<string, UnitFile>();
    for (const folder of new Set(folders)) {
      for (const name of await this.#list(folder)) {
        const path = joinPath(folder, name);
        if (!name.endsWith(extension) || units.has(name)) continue;
        if (await this.files.kind(path) === "file") units.set(name, await this.read(path));
      }
    }
    return [...units.values()];
  }

  /** Returns the path of a unit's file or of its template, or `undefined` if neither exists. */
  async #fileOf(path: string): Promise<string | undefined> {
    for (const each of [path, path.replace(/@[^/]+(\.\w+)$/, "@$1")]) {
      if (await this.files.kind(each) === "file") return each;
    }
  }

  /** Returns the drop-ins in the order of their names. A name in a more specific folder hides the same name in others. */
  async #dropIns(path: string, dialect: Dialect): Promise<readonly string[]> {
    const folders = dialect === "quadlet"
      ? await this.#searchPath(parentOf(path))
      : [parentOf(path)];
    const found = new Map<string, string>();
    for (const folder of folders) {
      for (const dropInFolder of dropInFolders(path.slice(path.lastIndexOf("/") + 1))) {
        for (const name of await this.#list(joinPath(folder, dropInFolder))) {
          if (!name.endsWith(".conf") || found.has(name)) continue;
          found.set(name, joinPath(folder, `${dropInFolder}/${name}`));
        }
      }
    }
    const paths = [];
    for (const name of [...found.keys()].sort()) {
      // A link to /dev/null only hides other drop-ins.
      if (await this.files.kind(found.get(name)!) === "file") paths.push(found.get(name)!);
    }
    return paths;
  }

  /** Returns the folders in which a quadlet in `folder` finds other quadlets and drop-ins. */
  async #searchPath(folder: string): Promise<readonly string[]> {
    const known = this.#searchPaths.get(folder);
    if (known) return known;
    const absolute = this.files.absolute(folder || ".");
    const root = quadletRoot.exec(absolute)?.[0];
    const up = absolute.slice(root?.length).replaceAll(/\/[^/]+/g, "../");
    const own = root === undefined
      ? [folder]
      : await this.#withSubfolders(up === "" ? folder : normalPath(joinPath(folder, up)), 0);
    const folders = [...new Set([...own, ...this.namedPaths.map(parentOf)])];
    this.#searchPaths.set(folder, folders);
    return folders;
  }

  async #withSubfolders(folder: string, depth: number): Promise<readonly string[]> {
    const folders = [folder];
    for (const name of depth < folderDepthMax ? await this.#list(folder) : []) {
      const path = joinPath(folder, name);
      const isOfUsers = /\/containers\/systemd\/users(\/\d+)?$/.test(this.files.absolute(path));
      if (name.endsWith(".d") || isOfUsers || await this.files.kind(path) !== "directory") continue;
      folders.push(...await this.#withSubfolders(path, depth + 1));
    }
    return folders;
  }

  async #list(folder: string): Promise<readonly string[]> {
    return (await this.files.list(folder || ".")).toSorted();
  }

  /** Reads a file. An empty file is valid: a `.volume` needs no settings, and an empty drop-in hides another. */
  async #text(path: string): Promise<string> {
    const bytes = await this.files.kind(path) === "file" ? await this.files.read(path) : undefined;
    if (bytes?.every((byte) => byte === 0x20 || (byte >= 0x09 && byte <= 0x0d))) return "";
    return await readText(this.files, path);
  }
}

/** Returns the name of the unit that a timer starts. */
function startedBy(timer: UnitFile): string {
  const instance = /@(.*)\.timer$/.exec(timer.systemdName)?.[1] ?? "";
  return timer.peek("Timer", "Unit")?.replaceAll("%i", instance) ??
    timer.systemdName.replace(/\.timer$/, ".service");
}

/**
 * Returns a unit's drop-in folders, the most specific first. For `a-b@x.container` they are `a-b@x.container.d`,
 * `a-b@.container.d`, `a-@.container.d`, `a-.container.d` and `container.d`.
 */
function dropInFolders(fileName: string): readonly string[] {
  const [, prefix, instance, type] = /^([^@]*?)(@.*)?\.(\w+)$/s.exec(fileName) ?? ["", fileName];
  const prefixes = [...prefix.matchAll(/-/g)].map(({ index }) => prefix.slice(0, index + 1));
  const stems = [
    ...instance ? [prefix + instance, `${prefix}@`] : [prefix],
    ...prefixes.reverse().flatMap((each) => instance ? [`${each}@`, each] : [each]),
  ];
  return [...stems.map((stem) => `${stem}.${type}.d`), `${type}.d`];
}
