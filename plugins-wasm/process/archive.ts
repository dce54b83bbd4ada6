import { Item, Json, Step } from "../../plugin-pdk/assemblyscript/mod";
import { noSuchPath, probe } from "../_shared/probe";

const archiveType = "org.khutulun:1.0::Archive";
const folderType = "org.khutulun:1.0::Folder";

/** The timeout for unpacking an archive. */
const unpackMs: i32 = 600_000;

/** Suffixes of two files next to an unpacked folder: the archive itself, and the marker that unpacking has finished. */
const packedEnd = ".archive";
/** A Folder has no archive. An empty file with this suffix stands in for it. */
const begunEnd = ".folder";
const markEnd = ".unpacked";
const digitsOfDigest: i32 = 8;

export function isArchive(artifact: Json): bool {
  return artifact.at("types").asTexts().includes(archiveType);
}

export function isFolder(artifact: Json): bool {
  return artifact.at("types").asTexts().includes(folderType);
}

/** Returns the program that unpacks this archive. */
export function unpackerOf(artifact: Json): string {
  const name = artifact.at("fileName").asText().toLowerCase();
  const isTar = name.includes(".tar") || name.endsWith(".tgz") || name.endsWith(".txz");
  return isTar ? "tar" : "bsdtar";
}

/** An Archive or a Folder, which is unpacked into its own folder. */
export class Archive {
  readonly folder: string;
  readonly packed: string;
  readonly mark: string;

  constructor(private readonly item: Item, private readonly artifact: Json) {
    const folder = artifact.at("hostPath").asText();
    this.folder = folder;
    this.packed = folder + (isFolder(artifact) ? begunEnd : packedEnd);
    this.mark = folder + markEnd;
  }

  /** Appends the steps that unpack the archive, and returns the key of the last step. */
  unpack(needs: string[]): string {
    const folder = this.folder;
    const fileName = this.artifact.at("fileName").asText();
    if (isFolder(this.artifact)) {
      this.step(`write ${this.packed}`, `prepare the folder for "${fileName}"`)
        .owning(`directory:${folder.substring(0, folder.lastIndexOf("/"))}`)
        .owning(`file:${this.packed}`).write(this.packed, "0644", "");
      this.step(`write ${folder}`, `copy "${fileName}" for ${this.item.id}`)
        .needing(`write ${this.packed}`).within(unpackMs)
        .copy(
          folder,
          "0755",
          this.artifact.at("path").asText(),
          this.artifact.at("digest").asText(),
        );
      return this.writeMark(`write ${folder}`, fileName);
    }
    const strip = this.artifact.at("properties").integerOr("strip", 0);
    const argv = [unpackerOf(this.artifact), "--extract", "--file", this.packed];
    argv.push("--directory");
    argv.push(folder);
    argv.push("--no-same-owner");
    argv.push(`--strip-components=${strip}`);
    this.step(`make ${folder}`, `create the folder for "${fileName}"`).needingAll(needs)
      .exec(["mkdir", "-p", folder]);
    this.step(`unpack ${folder}`, `unpack "${fileName}" of ${this.item.id}`)
      .needing(`make ${folder}`).within(unpackMs).exec(argv);
    this.step(`sync ${folder}`, `sync the files of "${fileName}" to disk`)
      .needing(`unpack ${folder}`).within(unpackMs).exec(["sync", "--file-system", folder]);
    return this.writeMark(`sync ${folder}`, fileName);
  }

  private writeMark(after: string, fileName: string): string {
    this.step(`write ${this.mark}`, `record that "${fileName}" is unpacked`)
      .needing(after).owning(`file:${this.mark}`).write(this.mark, "0644", fileName);
    return `write ${this.mark}`;
  }

  private step(key: string, why: string): Step {
    return new Step(key, this.item.id, why);
  }
}

/**
 * The folder of an archive that the template does not use any more. The folder is removed unless it was modified after
 * unpacking. A modified folder is kept in case the archive returns, and is set aside with the item's other files when
 * the item is removed.
 */
export class ObsoleteFolder {
  private readonly folder: string;
  private readonly mark: string;
  private readonly isMarked: bool;
  private readonly exists: bool;
  private isModified: bool = false;

  /** `names` lists the entries of the item's directory. */
  constructor(private readonly item: Item, private readonly packed: string, names: string[]) {
    const folder = packed.substr(0, packed.lastIndexOf("."));
    this.folder = folder;
    this.mark = folder + markEnd;
    this.exists = names.includes(nameOf(folder));
    this.isMarked = names.includes(nameOf(folder + markEnd));
  }

  /**
   * Checks whether the folder was modified after unpacking. An incompletely unpacked folder was never used, so it is
   * skipped.
   */
  checkModified(): void {
    if (!this.exists || !this.isMarked) return;
    // A file that changed before the archive or after the marker was not unpacked from it. This also holds if the clock
    // was set back.
    // The first files of a Folder may have the same time as the file that stands in for its archive.
    const test = this.packed.endsWith(begunEnd)
      ? ["-cnewer", this.mark]
      : ["(", "-cnewer", this.mark, "-o", "!", "-cnewer", this.packed, ")"];
    const found = probe(
      ["find", this.folder].concat(test).concat(["-print", "-quit"]),
      noSuchPath.concat(["Permission denied"]),
    );
    this.isModified = !found.isOk || found.stdout.length > 0;
  }

  /** Appends the steps that remove the folder, the marker and finally the archive. Returns their keys. */
  remove(after: string[]): string[] {
    const keys: string[] = [];
    if (this.isModified) return keys;
    if (this.exists) keys.push(this.folder);
    if (this.isMarked) keys.push(this.mark);
    keys.push(this.packed);
    let needs = after;
    for (let i = 0; i < keys.length; i++) {
      const path = keys[i];
      keys[i] = `remove ${path}`;
      new Step(keys[i], this.item.id, `remove "${path}"`).needingAll(needs)
        .remove(path, path == this.folder);
      needs = [keys[i]];
    }
    return keys;
  }
}

/** Returns the unpacked folders in an item's directory whose archives are not in `wanted`. */
export function obsoleteFolders(
  item: Item,
  directory: string,
  names: string[],
  wanted: string[] = [],
): ObsoleteFolder[] {
  const folders: ObsoleteFolder[] = [];
  for (let i = 0; i < names.length; i++) {
    const path = `${directory}/${names[i]}`;
    const isFormer = isOfArchive(path) && !path.endsWith(markEnd) && !wanted.includes(path);
    if (isFormer && item.owns(`file:${path}`)) folders.push(new ObsoleteFolder(item, path, names));
  }
  return folders;
}

/**
 * Whether a file is the archive or marker of an unpacked folder, whose name ends with `-` and eight hex digits. The
 * digits rule out a template file named `site.archive` next to a folder `site` that the program has written.
 */
export function isOfArchive(path: string): bool {
  const end = path.endsWith(packedEnd) ? packedEnd : path.endsWith(begunEnd) ? begunEnd : markEnd;
  const start = path.length - end.length - digitsOfDigest;
  if (!path.endsWith(end) || start < 1 || path.charAt(start - 1) != "-") return false;
  for (let i = start; i < start + digitsOfDigest; i++) {
    if (!"0123456789abcdef".includes(path.charAt(i))) return false;
  }
  return true;
}

function nameOf(path: string): string {
  return path.substr(path.lastIndexOf("/") + 1);
}
