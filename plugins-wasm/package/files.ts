import { digestFile, Host, Item, readFile, Step } from "../../plugin-pdk/assemblyscript/mod";

/** Package files that are artifacts of the template, for hosts without access to a package repository. */
export class PackageFiles {
  readonly paths: string[] = [];
  private readonly names: string[] = [];
  /** Names of the artifacts that are missing or outdated on the host. */
  private readonly missing: string[] = [];
  private readonly directory: string;
  /** The path of the marker file that lists the digests of the installed package files. */
  private readonly mark: string;
  private digests: string = "";
  /** Whether exactly these package files are installed. */
  areInstalled: bool = true;

  /**
   * Reads the host, so it must be called before the first step. `extension` is the package file extension, such as `.deb`.
   */
  constructor(private readonly item: Item, host: Host, extension: string) {
    const directory = `${host.data}/${item.name}`;
    this.directory = directory;
    this.mark = `${directory}/installed`;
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
    if (this.names.length > 0) {
      const known = readFile(this.mark);
      this.areInstalled = known !== null && known.text == this.digests;
    }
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

  /** Appends the step that records the digests of the installed package files. */
  recordInstalled(install: string): void {
    if (this.names.length == 0) return;
    new Step(
      `write ${this.mark}`,
      this.item.id,
      `record the package files that ${this.item.id} has installed`,
    )
      .owning(`file:${this.mark}`).needing(install).write(this.mark, "0644", this.digests);
  }
}
