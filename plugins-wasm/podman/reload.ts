import { Host, Item } from "../../plugin-pdk/assemblyscript/mod";
import { quoteAll } from "./options";

const renderedType = "org.khutulun:1.0::RenderedFile";

/**
 * How the program of a container reads its rendered files again: its unit copies them, and sends it a signal.
 *
 * A new file takes the place of the old one by a rename, and a container in which the old one is mounted goes on seeing that. Its whole
 * directory could be mounted, and would hide what the image has there. So a copy is mounted that is written over.
 */
export class Reload {
  /** Names of the artifacts that are read again. */
  readonly files: string[] = [];
  private readonly paths: string[] = [];
  private readonly modes: string[] = [];
  private readonly signal: string;
  private readonly copies: string;

  constructor(private readonly item: Item, host: Host) {
    this.signal = item.properties.textOr("reload_signal", "");
    this.copies = `${host.runtime}/files/${item.name}`;
  }

  /** Returns where a file is that is mounted: an artifact, by its name. */
  mounted(name: string): string {
    const artifact = this.item.artifacts.at(name);
    const path = artifact.at("hostPath").asText();
    const isRendered = artifact.at("types").asTexts().includes(renderedType);
    // Podman reads variables at the start alone.
    const isOfStart = this.item.properties.textsOr("environment_files", []).includes(name);
    if (this.signal.length == 0 || !isRendered || isOfStart) return path;
    if (!this.files.includes(name)) {
      this.files.push(name);
      this.paths.push(path);
      this.modes.push(artifact.objectOr("properties").textOr("mode", "0644"));
    }
    return this.copyOf(path);
  }

  /** Returns what the unit of the container has in its `[Service]` section for that. */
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
    const kill = ["/usr/bin/podman", "kill", `--signal=${this.signal}`, container];
    lines.push(`ExecReload=${quoteAll(kill)}`);
    if (this.paths.length > 0) {
      lines.push(`ExecStopPost=-${quoteAll(["rm", "--recursive", this.copies])}`);
    }
    return lines;
  }

  private copyOf(path: string): string {
    return this.copies + path.substring(path.lastIndexOf("/"));
  }
}
