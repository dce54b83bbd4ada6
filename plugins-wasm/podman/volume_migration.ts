/**
 * Migrates the data of a container that version 0.2.0 or earlier has started. Such a container has an anonymous volume for each
 * `VOLUME` below a mount, and podman deletes that volume when the container stops.
 *
 * 1. Before any other step of the item, a script is written that lists the volumes. The script renames their data out of podman's
 *    reach, while the container keeps running.
 * 2. The unit is rewritten without a restart, and runs the script before its next start. The script then moves the data into the
 *    mount, and deletes itself.
 * 3. If the agent stops or removes the container, a step runs the script. The item counts as stopped only afterwards, so that moves
 *    and exports wait for the data.
 */
import {
  Answer,
  Host,
  Item,
  Json,
  parseJson,
  readFile,
  Request,
  Step,
} from "../../plugin-pdk/assemblyscript/mod";
import { volumeOptionsWord } from "../_shared/image_volumes";
import { noSuchContainer, probe } from "../_shared/probe";
import { quoteAll } from "../_shared/unit_syntax";
import { Container } from "./container";
import { ContainerFile } from "./container_file";
import { Mounts, normalPath } from "./mounts";
import { runningMarker } from "./names";
import { listEnd, listStart, migrationScript } from "./volume_migration_script";
import { shellLine } from "./volume_shell";

/** The paths in the container whose data is not in their mount yet. */
const attribute = "unmoved";

/** The limit of a background step. A move to another file system copies the data. */
const moveTimeoutMs: i32 = 7_200_000;

/** The length of the random hexadecimal name of an anonymous volume. */
const anonymousNameLength: i32 = 64;

export class VolumeMigration {
  private readonly path: string;
  /** The script's text on the host. Empty if no migration is pending. */
  private readonly written: string;
  private script: string;
  private needsKeep: bool = false;
  /** The keys of the steps that all other steps of the item must wait for. */
  readonly keys: string[] = [];

  constructor(private readonly item: Item, host: Host) {
    const path = `${host.data}/${item.name}.volumes.sh`;
    const file = readFile(path);
    const written = file === null ? "" : file.text;
    this.path = path;
    this.written = written;
    this.script = written;
  }

  /** Inspects a container whose unit predates `image_volumes.ts`. */
  findVolumes(container: Container, form: ContainerFile): void {
    const mounts = new Mounts(container);
    const mayRun = this.item.want == "running" || this.item.owns(runningMarker);
    const isOld = form.text != "" && !form.text.includes(volumeOptionsWord);
    if (!mayRun || !isOld || !mounts.storeImageVolumes) return;
    const argv = ["podman", "container", "inspect", "--format", "{{json .Mounts}}", container.name];
    const result = probe(argv, noSuchContainer);
    if (!result.isOk) return;
    // A parent folder must be moved before the volumes inside it.
    const found = parseJson(result.stdout).asList().sort((a: Json, b: Json): i32 =>
      a.at("Destination").asText().length - b.at("Destination").asText().length
    );
    for (let i = 0; i < found.length; i++) {
      const inside = normalPath(found[i].at("Destination").asText());
      const mount = mounts.find(inside);
      const name = found[i].textOr("Name", "");
      const data = found[i].textOr("Source", "");
      if (mount === null || !mount.storesData || mount.inside == inside) continue;
      if (!isAnonymous(name) || !data.endsWith(`/${name}/_data`)) continue;
      this.needsKeep = true;
      if (this.script.includes(name)) continue;
      const words = shellLine([
        data.substring(0, data.lastIndexOf("/")),
        mount.source,
        mount.subpath + inside.substring(mount.inside.length),
      ]);
      const line = `${listStart}${words} # ${Json.text(inside).toString()}\n`;
      const script = this.script == "" ? migrationScript(shellLine([container.name])) : this.script;
      const at = script.lastIndexOf(listEnd);
      this.script = script.substring(0, at) + line + script.substring(at);
    }
  }

  /** Appends the steps that protect the data, and makes the steps of the item's unit wait for them. */
  keep(unit: Json): void {
    if (!this.needsKeep) return;
    const id = this.item.id;
    const key = `keep volumes of ${this.item.name}`;
    const needs: string[] = [];
    if (this.script != this.written) {
      needs.push(`write ${this.path}`);
      new Step(needs[0], id, `write the script that moves the anonymous volumes of ${id}`)
        .write(this.path, "0600", this.script);
    }
    new Step(key, id, `protect the anonymous volumes of ${id} from deletion`).needingAll(needs)
      .exec(["sh", this.path, "keep"]);
    this.keys.push(key);
    unit.set("firstSteps", Json.texts(this.keys));
  }

  /** Appends the step that moves the data of a stopped container, and returns the keys of all steps so far. */
  move(after: string[]): string[] {
    if (this.script == "") return after;
    const id = this.item.id;
    const key = `move volumes of ${this.item.name}`;
    new Step(key, id, `move the data of the anonymous volumes of ${id} into its mounts`)
      .needingAll(after).needingAll(this.keys).lasting().within(moveTimeoutMs).exec([
        "sh",
        this.path,
        "move",
      ]);
    return after.concat([key]);
  }

  /** Returns the `[Service]` lines that move the data. They remain until the next revision, so that the unit needs no repair. */
  lines(form: ContainerFile): string[] {
    const command = ["/bin/sh", "-c", '[ ! -e "$0" ] || exec sh "$0" move', this.path];
    const line = `ExecStartPre=${quoteAll(command)}`;
    const isKept = form.hasRevision(this.item.revision) && form.text.includes(line);
    return this.script != "" || isKept ? [line, "TimeoutStartSec=infinity"] : [];
  }

  /**
   * Reports a pending migration.
   *
   * @param observed The process plugin's answer for the item.
   */
  report(answer: Answer, observed: Json): void {
    const paths: string[] = [];
    const lines = this.script.split("\n");
    for (let i = 0; i < lines.length; i++) {
      const at = lines[i].lastIndexOf("' # \"");
      if (at >= 0) paths.push(parseJson(lines[i].substring(at + "' # ".length)).asText());
    }
    if (paths.length > 0 || this.item.attributes.has(attribute)) {
      answer.attribute(attribute, Json.texts(paths));
    }
    if (
      paths.length > 0 && this.item.want == "stopped" && observed.textOr("phase", "") != "ready"
    ) {
      answer.phase("degraded", `The data in "${paths[0]}" has not been moved into its mount yet`);
    }
  }
}

export function readMigrations(request: Request): VolumeMigration[] {
  const migrations: VolumeMigration[] = [];
  for (let i = 0; i < request.items.length; i++) {
    migrations.push(new VolumeMigration(request.items[i], request.host));
  }
  return migrations;
}

function isAnonymous(name: string): bool {
  for (let i = 0; i < name.length; i++) {
    if (!"0123456789abcdef".includes(name.charAt(i))) return false;
  }
  return name.length == anonymousNameLength;
}
