/** A model of podman's images, volumes and networks, driven by its argument vectors. */
import type { FakeCommand, FakeMachine, MemoryDisk } from "../../../core/sim/mod.ts";
import { overlaps } from "../../../core/plan/mod.ts";
import { fakeNamesScript } from "./fake_overlay.ts";

export class FakePodman {
  /** The tags of the local images. */
  readonly images = new Set<string>();
  readonly volumes = new Set<string>();
  readonly networks = new Set<string>();
  /** The subnets that were requested for networks, by name. */
  readonly #subnets = new Map<string, string | undefined>();
  /** Networks that another container still uses. */
  readonly networksInUse = new Set<string>();
  /** The output of `podman container inspect` for containers that Khutulun did not create, by name. */
  readonly containers = new Map<string, string>();
  /** The health status of running containers, by name. Other containers have no health check. */
  readonly health = new Map<string, string | null>();
  /** The containers whose inspection fails. */
  readonly uninspectable = new Set<string>();
  /** The volumes that images declare. */
  declared: readonly string[] = [];
  /** The image content for each tag, in the registry and locally. The default content is the tag itself. */
  readonly registry = new Map<string, string>();
  readonly contents = new Map<string, string>();
  /** A setting that a confined namespace does not allow, by image content. */
  readonly refused = new Map<string, string>();
  /** Dangling images, whose last tag moved to another image. */
  readonly unnamed = new Set<string>();
  /** Whether the registry is unreachable. */
  isOffline = false;
  /** How long fetching an image takes. */
  imageFetchMs = 0;
  /** The content of a built image. A `+` separates layers. */
  build: (tag: string) => string = (tag) => tag;
  /** The error output of every build, if builds fail. */
  buildError?: string;
  /** The command lines that time out, as on an overloaded host. */
  timesOut?: RegExp;
  /** Whether loads from the image store fail. */
  failsLoads = false;
  /** Whether the inspection that precedes an export fails. */
  failsExportInspection = false;
  /** The untagged images of earlier build stages, newest first. */
  stages: string[] = [];
  /** The disk that is mounted at `/state`, if that is not the machine's own disk. */
  shared?: MemoryDisk;
  /** Whether images have Docker's format instead of OCI's. */
  isDockerFormat = false;
  /** The layers that exports have written. */
  readonly exportedLayers: string[] = [];
  /** The content of the builds that have begun, by lock and tag. */
  readonly #building = new Map<string, string>();
  /** The lines of `iptables -S`, if the host has iptables. */
  filterRules?: string[];
  version: string;
  /** Every command line that was run. */
  readonly lines: string[] = [];

  constructor(version: string) {
    this.version = version;
  }

  /** The commands that a host with podman has. */
  get commands(): Record<string, FakeCommand> {
    const podman: FakeCommand = (argv, ...rest) =>
      this.timesOut?.test(argv.join(" "))
        ? { exit: undefined, failure: "timeout" }
        : this.run(argv, ...rest);
    const iptables: FakeCommand = () =>
      this.filterRules
        ? { stdout: this.filterRules.join("\n") }
        : { exit: undefined, failure: "not-found" };
    return { podman, flock: this.#locked, sh: this.#script, iptables };
  }

  /** sh -ec SCRIPT load FORMAT DIRECTORY NAME, or sh -ec SCRIPT export DIRECTORY ID */
  readonly #script: FakeCommand = ([, , script, verb, ...words], machine, command) => {
    if (this.filterRules && script.includes("iptables-restore")) {
      this.filterRules = [...this.filterRules.filter((it) => !it.includes(`"${verb} `)), ...words];
      return {};
    }
    if (verb === "stage-image") {
      const [kind, source, tag, name, , ...options] = words;
      const setting = this.refused.get(this.registry.get(source) ?? source);
      if (setting) return refusal(name, setting);
      return kind === "registry"
        ? this.run(["podman", "pull", ...options, source], machine, command)
        : this.#script(["sh", "-ec", "", "load", kind, source, tag], machine, command);
    }
    if (verb === "release") {
      this.containers.delete(`${words[0]}.release`);
      return {};
    }
    if (verb === "forget") {
      return fakeNamesScript(["sh", "-ec", script, verb, ...words], machine, command);
    }
    if (verb === "prune") {
      return this.run(["podman", "image", "prune", `--filter=label=${words[0]}`], machine, command);
    }
    if (verb === "build") return this.#build(words);
    if (verb === "check-image" || verb === "observe-image") return this.#check(words);
    if (verb !== "load" && verb !== "export") return { failure: "not-found" };
    this.lines.push([verb, ...words].join(" "));
    const path = words.at(-2)!;
    const disk = this.shared ?? machine.disk;
    const directory = this.shared ? path.slice("/state".length) : path;
    const manifest = `${directory}/manifest`;
    if (verb === "load") {
      if (this.failsLoads) return { exit: 125, stderr: "Error: input/output error\n" };
      // A layout from the CLI has only the standard files.
      const index = `${path}/index.json`;
      if (!disk.find(manifest) && machine.disk.find(index)) {
        return this.#bring([words[2]], new TextDecoder().decode(machine.disk.readBytes(index)));
      }
      if (!disk.find(manifest)) return { exit: 125, stderr: "Error: no such file or directory\n" };
      return this.#bring([words[2]], new TextDecoder().decode(disk.readBytes(manifest)));
    }
    const content = this.#find(words[1]);
    if (content === undefined || !disk.find(directory)) return { exit: 125 };
    if (this.isDockerFormat && disk.list(directory).length > 0) {
      return { exit: 125, stderr: "Error: not a containers image directory\n" };
    }
    const blobs = this.isDockerFormat ? directory : `${directory}/blobs/sha256`;
    disk.makeDirectory(blobs, 0o755, true);
    const write = (file: string, text: string) =>
      void disk.writeNew(file, new TextEncoder().encode(text), 0o644);
    for (const layer of content.split("+")) {
      if (disk.find(`${blobs}/${layerIdOf(layer)}`)) continue;
      write(`${blobs}/${layerIdOf(layer)}`, layer);
      this.exportedLayers.push(layer);
    }
    const end = () => {
      if (!disk.find(blobs)) return;
      write(`${blobs}/${idOf(content)}`, "{}");
      write(manifest, content);
    };
    return { lasts: { forMs: this.imageFetchMs, end } };
  };

  #check([name, image]: string[]): ReturnType<FakeCommand> {
    const content = this.#find(image);
    if (content === undefined) return noImage;
    const setting = this.refused.get(content);
    return setting ? refusal(name, setting) : {};
  }

  #build([lock, others, , tag, , layers, ...rest]: string[]): ReturnType<FakeCommand> {
    const shared =
      others.split(" ").flatMap((each) =>
        this.#find(each) ?? this.#building.get(`${lock} ${each}`) ?? []
      )[0];
    if (shared !== undefined) return this.#bring([tag], shared);
    this.lines.push(["podman build", layers, "--tag", tag, ...rest].join(" "));
    if (this.buildError !== undefined) return { exit: 1, stderr: this.buildError };
    const content = this.build(tag);
    this.#building.set(`${lock} ${tag}`, content);
    return this.#bring([tag], content);
  }

  /** flock LOCK sh -c "podman load … && podman tag …" load ARCHIVE NAME OWN, or flock LOCK podman … */
  readonly #locked: FakeCommand = (argv, machine, command) => {
    if (argv[2] === "podman") return this.run(argv.slice(2), machine, command);
    this.lines.push(argv.join(" "));
    const [archive, name, own] = argv.slice(-3);
    return this.#bring([name, own], `in ${archive}`);
  };

  #describeHealth(names: readonly string[]) {
    const lines = names.filter((name) => !this.uninspectable.has(name)).map((name) => {
      const Status = this.health.get(name);
      return `${name} ${JSON.stringify(Status ? { Status } : null)}\n`;
    });
    return { ...(lines.length < names.length && noContainer), stdout: lines.join("") };
  }

  readonly run: FakeCommand = (argv, machine) => {
    this.lines.push(argv.join(" "));
    const name = argv.at(-1)!;
    const there = (names: Set<string>) => ({ exit: names.has(name) ? 0 : 1 });
    switch (argv.slice(1, 3).join(" ")) {
      case "--version":
        return { stdout: `podman version ${this.version}\n` };
      case "info --format":
        return this.version.startsWith("5.")
          ? { stdout: "pasta\n" }
          : { exit: 125, stderr: "Error: can't evaluate field RootlessNetworkCmd\n" };
      case "image exists":
        return there(this.images);
      case "images --quiet":
        return { stdout: this.stages.join("\n") };
      case "image prune":
        this.stages = [];
        return {};
      case "image inspect": {
        if (argv[4].includes(".RootFS")) {
          return this.failsExportInspection ? { exit: 125 } : this.#describeLayers(name);
        }
        const volumes = Object.fromEntries(this.declared.map((path) => [path, {}]));
        const text = this.declared.length > 0 ? JSON.stringify(volumes) : "null";
        const found = argv.slice(5).flatMap((each) => this.#find(each) ?? []);
        const stdout = found.map((content) => `${idOf(content)} ${text}\n`).join("");
        return { ...(found.length < argv.length - 5 && noImage), stdout };
      }
      case "image rm": {
        const names = argv.slice(3).filter((word) => !word.startsWith("-"));
        this.stages = this.stages.filter((each) => !names.includes(each));
        for (const each of names) this.contents.delete(each);
        return { exit: names.map((each) => this.images.delete(each)).includes(false) ? 1 : 0 };
      }
      case "rm --force":
        for (const each of argv.slice(3)) this.containers.delete(each);
        return {};
      case "volume rm":
        return { exit: this.volumes.delete(name) ? 0 : 1 };
      case "container exists":
        return { exit: this.containers.has(name) ? 0 : 1 };
      case "container inspect":
        if (argv[4]?.includes('"runs"')) return describeRunning(argv.slice(5), machine);
        if (argv[4]?.includes(".State.Health")) return this.#describeHealth(argv.slice(5));
        return {
          ...(!this.containers.has(name) && noContainer),
          stdout: this.containers.get(name) ?? "",
        };
      case "container ls": {
        const unit = argv.find((word) => word.startsWith("--filter="))!.split("=").at(-1)!;
        if (name.startsWith("--filter=network=")) {
          return { stdout: this.networksInUse.has(unit) ? "0123456789ab\n" : "" };
        }
        const names = [...this.containers].flatMap(([each, facts]) =>
          facts.trim().endsWith(`|${unit}`) ? [each] : []
        );
        return { stdout: names.join("\n") };
      }
      case "update --help":
        return { stdout: this.version.startsWith("5.") ? "--restart string\n" : "" };
      case "network ls":
        return { stdout: [...this.networks].map((it) => `${it} bridge false true\n`).join("") };
      case "network exists":
        return there(this.networks);
      case "network create":
        return this.#createNetwork(
          name,
          argv.find((word) => word.startsWith("--subnet="))?.slice(9),
        );
      case "pod rm":
        return { exit: 1 }; // The container's unit has already removed it.
      case "network rm":
        if (this.networksInUse.has(name) || this.containers.has(`${name}.release`)) {
          return { exit: 2 };
        }
        return { exit: this.networks.delete(name) ? 0 : 1 };
    }
    if (argv[1] === "stop" || argv[1] === "update") {
      return { exit: this.containers.has(name) ? 0 : 125 };
    }
    if (argv[1] === "rename") {
      const known = this.containers.get(argv[2]);
      if (known === undefined || this.containers.has(name)) return { exit: 125 };
      this.containers.delete(argv[2]);
      this.containers.set(name, known);
      return {};
    }
    if (argv[1] === "tag") {
      const content = this.#find(argv[2]);
      if (content === undefined) return { exit: 125 };
      for (const each of argv.slice(3)) this.#name(each, content);
      return {};
    }
    if (argv[1] !== "pull") return { exit: 125 };
    if (this.isOffline) return { exit: 125, stderr: "Error: connection refused\n" };
    return this.#bring([name], this.registry.get(name) ?? name);
  };

  /** Returns the content of the image with this name or id. */
  #find(image: string): string | undefined {
    if (this.images.has(image)) return this.#contentOf(image);
    const contents = [...[...this.images].map((each) => this.#contentOf(each)), ...this.unnamed];
    return contents.find((each) => idOf(each) === image);
  }

  #describeLayers(image: string): ReturnType<FakeCommand> {
    const content = this.#find(image);
    if (content === undefined) return noImage;
    const type = this.isDockerFormat ? "docker.distribution.manifest.v2" : "oci.image.manifest.v1";
    const layers = JSON.stringify(content.split("+").map((each) => `sha256:${layerIdOf(each)}`));
    return {
      stdout: `${idOf(content)} application/vnd.${type}+json ${content.length} ${layers}\n`,
    };
  }

  #bring(names: readonly string[], content: string): ReturnType<FakeCommand> {
    const end = () => {
      for (const each of names) this.#name(each, content);
    };
    if (this.imageFetchMs > 0) return { lasts: { forMs: this.imageFetchMs, end } };
    end();
    return {};
  }

  #name(name: string, content: string): void {
    const before = this.images.has(name) ? this.#contentOf(name) : undefined;
    this.images.add(name);
    this.contents.set(name, content);
    this.unnamed.delete(content);
    const isNamed = [...this.images].some((each) => this.#contentOf(each) === before);
    if (before !== undefined && !isNamed) this.unnamed.add(before);
  }

  #contentOf(name: string): string {
    return this.contents.get(name) ?? name;
  }

  #createNetwork(name: string, subnet: string | undefined): ReturnType<FakeCommand> {
    if (this.networks.has(name)) return { exit: 125 };
    if (
      subnet && [...this.networks].some((each) => overlaps(subnet, this.#subnets.get(each) ?? ""))
    ) {
      const stderr = `Error: subnet ${subnet} is already used on the host or by another config\n`;
      return { exit: 125, stderr };
    }
    this.networks.add(name);
    this.#subnets.set(name, subnet);
    return {};
  }
}

/** Describes the containers for the drift check, without their interfaces. `FakeNetavark` has those. */
function describeRunning(names: readonly string[], machine: FakeMachine): ReturnType<FakeCommand> {
  const lines = machine.running().flatMap(({ pid, unit }) =>
    names.filter((name) => unit === `${name}.service`).map((name) =>
      `${JSON.stringify({ name, id: idOf(name), runs: true, pid, mode: "bridge" })}\n`
    )
  );
  return { ...(lines.length < names.length && noContainer), stdout: lines.join("") };
}

function layerIdOf(layer: string): string {
  return idOf(`layer ${layer}`);
}

/** Derives a fake image id from the image's content. */
export function idOf(content: string): string {
  const sum = new TextEncoder().encode(content).reduce(
    (sum, byte) => (sum * 31 + byte) % 2 ** 40,
    7,
  );
  return sum.toString(16).padStart(12, "0").padEnd(64, "0");
}

const noContainer = { exit: 125, stderr: "Error: no such container\n" };
const noImage = { exit: 125, stderr: "Error: image not known\n" };

function refusal(name: string, setting: string): ReturnType<FakeCommand> {
  return { exit: 65, stderr: `Error: The image ${name} has the ${setting}\n` };
}
