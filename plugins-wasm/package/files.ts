import { digestFile, Host, Item, readFile, Step } from "../../plugin-pdk/assemblyscript/mod";

/**
 * Package files that are artifacts of the template, for hosts without access to a package repository.
 *
 * A version does not identify a file, so two records hold digests. The package's record names the service that last began to
 * install the package, followed by the digests once the installation has succeeded. That record outlasts a renamed node. The item's
 * marker lists the files that the item last installed, so that two services with different files do not replace each other's forever.
 */
export class PackageFiles {
  readonly paths: string[] = [];
  private readonly names: string[] = [];
  /** Names of the artifacts that are missing or outdated on the host. */
  private readonly missing: string[] = [];
  private readonly directory: string;
  private readonly markerPath: string;
  private digests: string = "";
  /** The package's record. It is empty if no service has recorded package files. */
  private record: string = "";
  private isMarked: bool = true;

  /**
   * Reads the host, so it must be called before the first step. `extension` is the package file extension, such as `.deb`.
   */
  constructor(
    private readonly item: Item,
    host: Host,
    extension: string,
    private readonly recordPath: string,
  ) {
    const directory = `${host.data}/${item.name}`;
    this.directory = directory;
    this.markerPath = `${directory}/installed`;
    const artifacts = item.artifacts.keys();
    for (let i = 0; i < artifacts.length; i++) {
      const artifact = item.artifacts.at(artifacts[i]);
      const path = artifact.at("hostPath").asText();
      if (!path.endsWith(extension)) continue;
      const digest = artifact.at("digest").asText();
      this.names.push(artifacts[i]);
      this.paths.push(path);
      this.digests += `${digest}\n`;
      if (digestFile(path) != digest) this.missing.push(artifacts[i]);
    }
    this.record = textOf(recordPath);
    if (this.names.length > 0) this.isMarked = textOf(this.markerPath) == this.digests;
  }

  /** Whether the item's package files need no installation. */
  get areInstalled(): bool {
    if (this.names.length == 0) return true;
    const digests = this.record.substring(this.record.indexOf("\n") + 1);
    return digests == this.digests || (this.isMarked && !this.record.startsWith(this.owner));
  }

  /** The paths of the package files and of the marker. */
  get allPaths(): string[] {
    return this.paths.length > 0 ? this.paths.concat([this.markerPath]) : this.paths;
  }

  /** The text of the package's record before an installation, or without one. */
  recordText(isInstalling: bool): string {
    if (!isInstalling) return this.record;
    return this.names.length > 0 ? this.owner : "";
  }

  private get owner(): string {
    return `${this.item.json.at("namespace").asText()}/${this.item.service}\n`;
  }

  /** Appends the steps that copy the package files to the host, and returns their keys. */
  copy(): string[] {
    const keys: string[] = [];
    for (let i = 0; i < this.missing.length; i++) {
      const artifact = this.item.artifacts.at(this.missing[i]);
      const path = artifact.at("hostPath").asText();
      const why = `copy "${artifact.at("fileName").asText()}" for ${this.item.id}`;
      new Step(`write ${path}`, this.item.id, why)
        .owning(`directory:${this.directory}`).owning(`file:${path}`)
        .copy(path, "0644", artifact.at("path").asText(), artifact.at("digest").asText());
      keys.push(`write ${path}`);
    }
    return keys;
  }

  /** Appends the steps that record the digests after the step `install`. */
  recordInstalled(install: string): void {
    if (this.names.length == 0) return;
    const key = `complete ${this.recordPath}`;
    new Step(key, this.item.id, `record that the installation for ${this.item.id} is complete`)
      .needing(install).write(this.recordPath, "0644", this.owner + this.digests);
    this.mark([key]);
  }

  /** Appends the step that writes the item's marker, if the marker is outdated. */
  mark(after: string[]): void {
    if (this.isMarked) return;
    const path = this.markerPath;
    new Step(`write ${path}`, this.item.id, `record the package files of ${this.item.id}`)
      .owning(`directory:${this.directory}`).owning(`file:${path}`).needingAll(after)
      .write(path, "0644", this.digests);
  }
}

function textOf(path: string): string {
  const file = readFile(path);
  return file === null ? "" : file.text;
}
