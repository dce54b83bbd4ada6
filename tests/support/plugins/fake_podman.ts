/** A model of podman's images, volumes and networks, driven by its argument vectors. */
import type { FakeCommand } from "../../../core/sim/mod.ts";

export class FakePodman {
  /** The tags of the local images. */
  readonly images = new Set<string>();
  readonly volumes = new Set<string>();
  readonly networks = new Set<string>();
  /** Networks that another container still uses. */
  readonly networksInUse = new Set<string>();
  /** The output of `podman container inspect` for containers that Khutulun did not create, by name. */
  readonly containers = new Map<string, string>();
  /** The volumes that images declare. */
  declared: readonly string[] = [];
  /** The image content for each tag, in the registry and locally. The default content is the tag itself. */
  readonly registry = new Map<string, string>();
  readonly contents = new Map<string, string>();
  /** Dangling images, whose last tag moved to another image. */
  readonly unnamed = new Set<string>();
  /** Whether the registry is unreachable. */
  isOffline = false;
  /** How long fetching an image takes. */
  imageFetchMs = 0;
  version: string;
  /** Every command line that was run. */
  readonly lines: string[] = [];

  constructor(version: string) {
    this.version = version;
  }

  /** The commands that a host with podman has. */
  get commands(): Record<string, FakeCommand> {
    return { podman: this.run, flock: this.#locked };
  }

  /** flock LOCK sh -c "podman load … && podman tag …" load ARCHIVE NAME OWN, or flock LOCK podman … */
  readonly #locked: FakeCommand = (argv, machine, command) => {
    if (argv[2] === "podman") return this.run(argv.slice(2), machine, command);
    this.lines.push(argv.join(" "));
    const [archive, name, own] = argv.slice(-3);
    return this.#bring([name, own], `in ${archive}`);
  };

  readonly run: FakeCommand = (argv) => {
    this.lines.push(argv.join(" "));
    const name = argv.at(-1)!;
    const there = (names: Set<string>) => ({ exit: names.has(name) ? 0 : 1 });
    switch (argv.slice(1, 3).join(" ")) {
      case "--version":
        return { stdout: `podman version ${this.version}\n` };
      case "info --format":
        return this.version.startsWith("5.") ? { stdout: "pasta\n" } : { exit: 125 };
      case "image exists":
        return there(this.images);
      case "image inspect": {
        const volumes = Object.fromEntries(this.declared.map((path) => [path, {}]));
        const text = this.declared.length > 0 ? JSON.stringify(volumes) : "null";
        return { ...there(this.images), stdout: `${idOf(this.#contentOf(name))} ${text}\n` };
      }
      case "image rm":
        this.contents.delete(name);
        return { exit: this.images.delete(name) ? 0 : 1 };
      case "volume rm":
        return { exit: this.volumes.delete(name) ? 0 : 1 };
      case "container exists":
        return { exit: this.containers.has(name) ? 0 : 1 };
      case "container inspect":
        return {
          exit: this.containers.has(name) ? 0 : 125,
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
      case "network exists":
        return there(this.networks);
      case "network create":
        if (this.networks.has(name)) return { exit: 125 };
        this.networks.add(name);
        return {};
      case "pod rm":
        return { exit: 1 }; // The container's unit has already removed it.
      case "network rm":
        if (this.networksInUse.has(name)) return { exit: 2 };
        return { exit: this.networks.delete(name) ? 0 : 1 };
      case "build --layers=false":
        return this.#bring([argv[4]], argv[4]);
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
      const contents = [...[...this.images].map((each) => this.#contentOf(each)), ...this.unnamed];
      const content = this.images.has(argv[2])
        ? this.#contentOf(argv[2])
        : contents.find((each) => idOf(each) === argv[2]);
      if (content === undefined) return { exit: 125 };
      this.#name(name, content);
      return {};
    }
    if (argv[1] !== "pull") return { exit: 125 };
    if (this.isOffline) return { exit: 125, stderr: "Error: connection refused\n" };
    return this.#bring([name], this.registry.get(name) ?? name);
  };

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
}

/** Derives a fake image id from the image's content. */
function idOf(content: string): string {
  const sum = new TextEncoder().encode(content).reduce(
    (sum, byte) => (sum * 31 + byte) % 2 ** 40,
    7,
  );
  return sum.toString(16).padStart(12, "0").padEnd(64, "0");
}
