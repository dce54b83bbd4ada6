import { Host, Item, Json, Step } from "../../plugin-pdk/assemblyscript/mod";
import { podmanPath } from "../_shared/podman_path";
import { quoteAll } from "../_shared/unit_syntax";

export function isRendered(artifact: Json): bool {
  return artifact.at("types").asTexts().includes("org.khutulun:1.0::RenderedFile");
}

/**
 * Reloads a container's rendered files without a restart: the unit copies the files, then signals the container.
 *
 * The agent replaces a file by renaming, and a bind mount keeps showing the old file. Mounting the whole directory
 * would hide the image's files. The container therefore mounts a copy, which is overwritten in place.
 */
export class Reload {
  /** Names of the artifacts that can be reloaded. */
  readonly files: string[] = [];
  private readonly paths: string[] = [];
  private readonly modes: string[] = [];
  private readonly signal: string;
  private readonly copies: string;

  constructor(private readonly item: Item, host: Host) {
    this.signal = item.properties.textOr("reload_signal", "");
    this.copies = `${host.runtime}/files/${item.name}`;
  }

  /** Returns the host path to mount for an artifact: the copy for a reloadable file, or else the artifact itself. */
  mounted(name: string): string {
    const artifact = this.item.artifacts.at(name);
    const path = artifact.at("hostPath").asText();
    // Environment files cannot be reloaded, because podman reads them only at start.
    const isOfStart = this.item.properties.textsOr("environment_files", []).includes(name);
    if (this.signal.length == 0 || !isRendered(artifact) || isOfStart) return path;
    if (!this.files.includes(name)) {
      this.files.push(name);
      this.paths.push(path);
      this.modes.push(artifact.objectOr("properties").textOr("mode", "0644"));
    }
    return this.copyOf(path);
  }

  /** Returns the `[Service]` lines that implement reloading. */
  lines(container: string): string[] {
    const lines: string[] = [];
    if (this.signal.length == 0) return lines;
    if (this.paths.length > 0) {
      // The copies keep their modes for the users in the container, so their directory excludes the users of the host.
      lines.push(`ExecStartPre=${quoteAll(["install", "-d", "--mode=0700", this.copies])}`);
    }
    for (let i = 0; i < this.paths.length; i++) {
      const words = [this.paths[i], this.copyOf(this.paths[i])];
      const install = ["install", "-D", `--mode=${this.modes[i]}`].concat(words);
      lines.push(`ExecStartPre=${quoteAll(install)}`);
      lines.push(`ExecReload=${quoteAll(["cp"].concat(words))}`);
    }
    const kill = [podmanPath(), "kill", `--signal=${this.signal}`, container];
    lines.push(`ExecReload=${quoteAll(kill)}`);
    if (this.paths.length > 0) {
      lines.push(`ExecStopPost=-${quoteAll(this.removal())}`);
    }
    return lines;
  }

  /** Appends the step that removes the copies if only the unit's old text has them. The new text removes nothing at the stop. */
  removeUnusedCopies(oldText: string, after: string[]): void {
    if (this.paths.length > 0 || !oldText.includes(quoteAll(this.removal()))) return;
    new Step(
      `remove ${this.copies}`,
      this.item.id,
      `remove the reloadable files of ${this.item.id}`,
    )
      .needingAll(after).remove(this.copies, true);
  }

  private removal(): string[] {
    return ["rm", "--recursive", this.copies];
  }

  private copyOf(path: string): string {
    return this.copies + path.substring(path.lastIndexOf("/"));
  }
}
