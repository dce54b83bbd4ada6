import { Host, Item, Json, JsonKind, readFile, Step } from "../../plugin-pdk/assemblyscript/mod";
import { systemctl } from "./unit_state";

export const dropInName = "50-khutulun.conf";

/** A drop-in file with an adopted unit's resource limits. systemd applies the limits without a restart. */
export class DropIn {
  private readonly path: string;
  private readonly known: string;

  constructor(private readonly item: Item, private readonly host: Host, unit: string) {
    const path = `${host.units}/${unit}.d/${dropInName}`;
    this.path = path;
    const file = readFile(path);
    this.known = file === null ? "" : file.text;
  }

  /** Appends the steps that write or remove the drop-in to match the item's limits. */
  write(): void {
    const lines = limitLines(this.item);
    if (lines.length == 0) return this.remove();
    const text = `# Limits of ${this.item.name}\n[Service]\n${lines.join("\n")}\n`;
    if (text == this.known) return;
    new Step(`write ${this.path}`, this.item.id, `write the limits of ${this.item.id}`)
      .owning(`file:${this.path}`).write(this.path, "0644", text);
    this.reload(`write ${this.path}`);
  }

  remove(): void {
    if (this.known.length == 0) return;
    new Step(`remove ${this.path}`, this.item.id, `remove the limits of ${this.item.id}`)
      .remove(this.path);
    const folder = this.path.substring(0, this.path.lastIndexOf("/"));
    new Step(`remove ${folder}`, this.item.id, `remove the directory "${folder}" if it is empty`)
      .needing(`remove ${this.path}`).exec(["rmdir", "--", folder], [1]);
    this.reload(`remove ${this.path}`);
  }

  resources(): string[] {
    return this.known.length > 0 ? [`file:${this.path}`] : [];
  }

  private reload(after: string): void {
    new Step("daemon-reload", this.item.id, "reload the systemd configuration").needing(after)
      .exec(systemctl(this.host, ["daemon-reload"]));
  }
}

export function isLimited(item: Item): bool {
  return limitLines(item).length > 0;
}

function limitLines(item: Item): string[] {
  const lines: string[] = [];
  const memory = item.properties.find("memory_limit");
  // The agent passes sizes in the format `1048576 B`.
  if (memory !== null && memory.kind == JsonKind.Text) {
    lines.push(`MemoryMax=${memory.asText().split(" ")[0]}`);
  }
  const cpus: Json | null = item.properties.find("cpu_limit");
  if (cpus !== null && cpus.kind == JsonKind.Number) {
    lines.push(`CPUQuota=${Math.max(1, Math.round(cpus.asNumber() * 100)) as i64}%`);
  }
  return lines;
}
