import {
  Host,
  Item,
  Json,
  listDirectory,
  panic,
  readFile,
  Step,
} from "../../plugin-pdk/assemblyscript/mod";
import { packagedPodman, podmanPath } from "../_shared/podman_path";
import { probe } from "../_shared/probe";
import { isJob } from "./job";
import { runningMarker } from "./names";
import { quadletImage } from "./options";
import { isPod } from "./pod_members";

/** The file that defines a container on its host: a quadlet or a plain service unit. */
export class ContainerFile {
  constructor(
    readonly isQuadlet: bool,
    readonly path: string,
    /** The file's current text. Empty if the file does not exist. */
    readonly text: string,
  ) {}

  /** Whether the existing file runs this image. */
  runs(image: string): bool {
    return this.isQuadlet
      ? this.text.includes(`\nImage=${quadletImage(image)}\n`)
      : this.text.includes(` ${image} `) || this.text.includes(` ${image}\n`);
  }

  /** Whether the existing file was written for this revision. File names may follow the revision in the header line. */
  hasRevision(revision: i64): bool {
    const start = `, revision ${revision}`;
    return this.text.includes(`${start}\n`) || this.text.includes(`${start}, `);
  }

  /** The revision for which the existing file was written, or 0. */
  get revision(): i64 {
    const start = ", revision ";
    const at = this.text.indexOf(start);
    return at < 0 ? 0 : I64.parseInt(this.text.substr(at + start.length, 12));
  }

  /** Returns the unit's location, which the process plugin needs with every verb. */
  unit(): Json {
    const unit = Json.object().setText("path", this.path)
      .setText("enabling", this.isQuadlet ? "section" : "link");
    return this.isQuadlet && this.text.length > 0 ? unit.setText("known", this.text) : unit;
  }

  /** Appends the steps that write or remove a quadlet file. The systemd plugin delegates those steps to its caller. */
  change(item: Item, found: Json, after: string[] = []): void {
    const files = found.objectOr("data").find("files");
    const changes: Json[] = files === null ? [] : files.asList();
    for (let i = 0; i < changes.length; i++) {
      const file = changes[i];
      const step = new Step(file.at("key").asText(), item.id, file.at("why").asText())
        .needingAll(file.at("needs").asTexts()).needingAll(after);
      const owns = file.at("owns").asTexts();
      for (let n = 0; n < owns.length; n++) step.owning(owns[n]);
      if (file.has("text")) step.write(this.path, "0644", file.at("text").asText());
      else step.remove(this.path);
    }
  }
}

/** Returns each item's unit file. An existing file keeps its format, even if podman is upgraded or downgraded. */
export function readContainerFiles(items: Item[], host: Host): ContainerFile[] {
  let hasQuadlets = -1;
  const files: ContainerFile[] = [];
  for (let i = 0; i < items.length; i++) {
    // Pods never use quadlets, because pod quadlets need podman 5.0 and produce different unit names.
    const isQuadlet = host.quadlets.length > 0 && !isPod(items[i]);
    const quadlet = `${host.quadlets}/${items[i].name}.container`;
    const service = `${host.units}/${items[i].name}.service`;
    const written = isQuadlet ? readFile(quadlet) : null;
    if (written !== null && isJob(items[i]) && items[i].want == "running") {
      panic(
        `${items[i].id}: a long-running container cannot become a job under the same name`,
        "Give the job another name",
      );
    }
    const known = written === null ? readFile(service) : written;
    if (known !== null) {
      files.push(
        new ContainerFile(written !== null, written !== null ? quadlet : service, known.text),
      );
      continue;
    }
    if (isQuadlet && hasQuadlets < 0) hasQuadlets = supportsQuadlets(host) ? 1 : 0;
    // Jobs never use quadlets, because a quadlet cannot wrap the command in a retry loop.
    const isNew = isQuadlet && hasQuadlets == 1 && !isJob(items[i]);
    files.push(new ContainerFile(isNew, isNew ? quadlet : service, ""));
  }
  return files;
}

/**
 * Whether a pod runs inside its unit's control group. Rootless pods do not before podman 4.6. A running pod keeps its
 * unit format, even if podman's version changes.
 */
export function isPodInUnit(item: Item, form: ContainerFile, host: Host): bool {
  if (host.systemd != "user") return true;
  return item.owns(runningMarker) && form.text.length > 0
    ? form.text.includes(" --infra-conmon-pidfile=")
    : supportsQuadlets(host);
}

/** Returns the folder of the generator that belongs to the podman in use. Another generator would run another podman. */
export function generatorsFolder(): string {
  return `${podmanPath() == packagedPodman ? "/usr" : "/usr/local"}/lib/systemd/system-generators`;
}

/** Whether podman supports all required quadlet features, which needs version 4.6 or newer. */
export function supportsQuadlets(host: Host): bool {
  const found = host.quadlets.length > 0 ? listDirectory(generatorsFolder()) : null;
  if (found === null || !found.includes("podman-system-generator")) return false;
  return podmanRelease().number >= 4_006;
}

/** A podman version as text (`5.4.2`) and as a number (5004). The number is 0 if the version is unknown. */
export class Release {
  readonly number: f64;

  constructor(readonly text: string) {
    const parts = text.split(".");
    const number = parts.length < 2 ? NaN : parseInt(parts[0]) * 1_000 + parseInt(parts[1]);
    this.number = isNaN(number) ? 0 : number;
  }
}

/** Caches podman's version for the duration of the call. */
let release: Release | null = null;

export function podmanRelease(): Release {
  if (release === null) {
    // The output looks like `podman version 5.4.2`.
    const words = probe(["podman", "--version"]).stdout.trim().split(" ");
    release = new Release(words[words.length - 1]);
  }
  return release!;
}
