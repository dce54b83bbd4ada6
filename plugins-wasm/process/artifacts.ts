import {
  digestFile,
  Host,
  Item,
  Json,
  listDirectory,
  panic,
  Step,
} from "../../plugin-pdk/assemblyscript/mod";
import { InlineFile, inlineFilesOf } from "../_shared/inline_files";
import {
  Archive,
  isArchive,
  isFolder,
  isOfArchive,
  ObsoleteFolder,
  obsoleteFolders,
} from "./archive";
import { isRendered } from "./reload";

/** The number of digest characters that identify a file's content. */
const digitsShown: i32 = 12;

/** Compares an item's artifact files on the host with the template, and plans the updates. */
export class Artifacts {
  readonly directory: string;
  private readonly names: string[];
  private readonly inline: InlineFile[];
  private readonly unwritten: InlineFile[] = [];
  /** Names of the artifacts that are missing or outdated on the host. */
  private readonly differing: string[] = [];
  /** Names of the archives that are not unpacked yet. */
  private readonly packed: string[] = [];
  /** Paths of leftover files whose artifacts were removed from the template. */
  private readonly leftover: string[] = [];
  /** Unpacked folders whose archives were removed from the template. */
  private obsolete: ObsoleteFolder[] = [];
  private readonly owned: string[] = [];
  /** Keys of the steps that write reloadable files, which need no restart. */
  readonly reloadKeys: string[] = [];

  /**
   * Reads the host, so it must be called before the first step.
   *
   * @param others Names of artifacts that the calling plugin handles itself.
   * @param reloadable Names of artifacts that the program reloads without a restart.
   */
  constructor(
    private readonly item: Item,
    host: Host,
    others: string[],
    private readonly reloadable: string[],
  ) {
    this.directory = `${host.data}/${item.name}`;
    this.inline = inlineFilesOf(item, host);
    const names: string[] = [];
    const all = item.artifacts.keys();
    for (let i = 0; i < all.length; i++) if (!others.includes(all[i])) names.push(all[i]);
    this.names = names;
    const listed = this.hasAny() ? listDirectory(this.directory) : null;
    const isThere = listed !== null;
    const found: string[] = listed === null ? [] : listed;
    const wanted: string[] = [];
    for (let i = 0; i < this.names.length; i++) {
      const artifact = item.artifacts.at(this.names[i]);
      const path = this.pathOf(artifact);
      if (wanted.includes(path)) {
        panic(`${item.id}: two artifacts would be copied to the same path "${path}"`);
      }
      wanted.push(path);
      // A Folder's path is derived from its digest.
      const isSame = isFolder(artifact) ||
        isThere && digestFile(path) == artifact.at("digest").asText();
      if (!isSame) this.differing.push(this.names[i]);
      if (!isUnpacked(artifact)) continue;
      const mark = new Archive(item, artifact).mark;
      wanted.push(mark);
      if (!found.includes(mark.substr(this.directory.length + 1))) this.packed.push(this.names[i]);
    }
    for (let i = 0; i < this.inline.length; i++) {
      const file = this.inline[i];
      wanted.push(file.path);
      if (!found.includes(file.path.substr(this.directory.length + 1))) this.unwritten.push(file);
    }
    this.obsolete = obsoleteFolders(item, this.directory, found, wanted);
    for (let i = 0; i < found.length; i++) {
      const path = `${this.directory}/${found[i]}`;
      if (wanted.includes(path) || !item.owns(`file:${path}`)) continue;
      if (isOfArchive(path)) this.owned.push(`file:${path}`);
      else this.leftover.push(path);
    }
  }

  /**
   * Checks obsolete archive folders for modifications. This is separate from the constructor because it can be slow.
   */
  checkObsolete(): void {
    for (let i = 0; i < this.obsolete.length; i++) this.obsolete[i].checkModified();
  }

  /** Whether the item has or had artifact files. If not, the directory's contents belong to someone else. */
  private hasAny(): bool {
    if (this.names.length + this.inline.length > 0) return true;
    for (let i = 0; i < this.item.owned.length; i++) {
      if (this.item.owned[i].includes(`${this.directory}/`)) return true;
    }
    return false;
  }

  /**
   * Appends the steps that copy, unpack and remove files. Returns the keys of the steps that require a restart.
   *
   * @param image Steps that fetch the container's image. A rendered file may be validated in a container, so it waits
   * for them.
   * @param build Steps that provide the process's folder. If they fail, the old version must still have its files.
   */
  write(image: string[], build: string[]): string[] {
    const keys: string[] = [];
    for (let i = 0; i < this.differing.length; i++) {
      const artifact = this.item.artifacts.at(this.differing[i]);
      const path = this.pathOf(artifact);
      const key = `write ${path}`;
      new Step(key, this.item.id, `copy "${artifact.at("fileName").asText()}" for ${this.item.id}`)
        .needingAll(isRendered(artifact) ? image : []).needingAll(build)
        .owning(`directory:${this.directory}`).owning(`file:${path}`)
        .copy(path, modeOf(artifact), artifact.at("path").asText(), artifact.at("digest").asText());
      (this.reloadable.includes(this.differing[i]) ? this.reloadKeys : keys).push(key);
    }
    for (let i = 0; i < this.unwritten.length; i++) {
      const file = this.unwritten[i];
      keys.push(`write ${file.path}`);
      new Step(`write ${file.path}`, this.item.id, `write "${file.inside}" for ${this.item.id}`)
        .owning(`directory:${this.directory}`).owning(`file:${file.path}`)
        .write(file.path, "0755", file.text);
    }
    for (let i = 0; i < this.packed.length; i++) {
      const artifact = this.item.artifacts.at(this.packed[i]);
      const path = this.pathOf(artifact);
      const needs = this.differing.includes(this.packed[i]) ? [`write ${path}`] : [];
      keys.push(new Archive(this.item, artifact).unpack(needs));
    }
    for (let i = 0; i < this.leftover.length; i++) {
      new Step(`remove ${this.leftover[i]}`, this.item.id, `remove "${this.leftover[i]}"`)
        .needingAll(build)
        .remove(this.leftover[i]);
    }
    return keys;
  }

  /** Appends the steps that remove obsolete archive folders, after the program has stopped using them. */
  removeObsolete(after: string[]): void {
    for (let i = 0; i < this.obsolete.length; i++) this.obsolete[i].remove(after);
  }

  /** Returns the joined digests of the reloadable files, or an empty string if there are none. */
  reloadableDigests(): string {
    const digests: string[] = [];
    for (let i = 0; i < this.names.length; i++) {
      if (!this.reloadable.includes(this.names[i])) continue;
      const digest = this.item.artifacts.at(this.names[i]).at("digest").asText();
      digests.push(digest.substr(digest.indexOf(":") + 1, digitsShown));
    }
    return digests.join("-");
  }

  /**
   * Returns the digests of the non-reloadable files by name. They go into the unit, so that a change triggers a
   * restart.
   */
  content(): Json {
    const content = Json.object();
    for (let i = 0; i < this.names.length; i++) {
      if (this.reloadable.includes(this.names[i])) continue;
      const artifact = this.item.artifacts.at(this.names[i]);
      content.setText(artifact.at("fileName").asText(), artifact.at("digest").asText());
    }
    return content;
  }

  resources(): string[] {
    if (this.names.length + this.inline.length + this.owned.length == 0) return [];
    const resources = [`directory:${this.directory}`];
    for (let i = 0; i < this.names.length; i++) {
      const artifact = this.item.artifacts.at(this.names[i]);
      resources.push("file:" + this.pathOf(artifact));
      if (isUnpacked(artifact)) resources.push("file:" + new Archive(this.item, artifact).mark);
    }
    for (let i = 0; i < this.inline.length; i++) resources.push(`file:${this.inline[i].path}`);
    return resources.concat(this.owned);
  }

  /** Returns the host path of an artifact's file. For an archive, this is the archive and not its folder. */
  private pathOf(artifact: Json): string {
    return isUnpacked(artifact)
      ? new Archive(this.item, artifact).packed
      : artifact.at("hostPath").asText();
  }
}

function isUnpacked(artifact: Json): bool {
  return isArchive(artifact) || isFolder(artifact);
}

/** Returns an artifact's file mode. Files that are not private are executable, because a command may run them. */
function modeOf(artifact: Json): string {
  const isPrivate = artifact.at("types").asTexts().includes("org.khutulun:1.0::PrivateFile");
  return isPrivate ? artifact.at("properties").textOr("mode", "0600") : "0755";
}
