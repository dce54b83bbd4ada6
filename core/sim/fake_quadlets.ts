import type { CommandResult } from "../ports/mod.ts";
import type { MemoryDisk } from "./memory_disk.ts";

/** The input directory of podman's quadlet generator, and the directory where systemd finds generated units. */
const source = "/etc/containers/systemd";
export const generated = "/run/systemd/generator";

const knownKeys =
  /^(ContainerName|Image|Pull|Exec|Environment|EnvironmentFile|PublishPort|Volume|User|Network|Label|AddDevice|AddCapability|DropCapability|PodmanArgs)=/;

/** A `.container` file with either the generated unit text or the unsupported key that prevents generation. */
interface GeneratedUnit {
  readonly file: string;
  readonly unit: string;
  readonly text?: string;
  readonly wrong?: string;
}

/** Simulates podman's quadlet generator, which converts `.container` files to services at each reload and boot. */
export class FakeQuadlets {
  readonly #disk: MemoryDisk;

  constructor(disk: MemoryDisk) {
    this.#disk = disk;
  }

  generate(): void {
    this.#disk.removeAll(generated);
    for (const { unit, text } of this.#read()) {
      if (text === undefined) continue;
      this.#disk.makeDirectory(generated, 0o755, true);
      this.#disk.writeNew(`${generated}/${unit}`, new TextEncoder().encode(text), 0o644);
    }
  }

  /** Returns the generated units that start at boot. */
  installed(): string[] {
    return this.#read().flatMap(({ unit, text }) => text?.includes("\nWantedBy=") ? [unit] : []);
  }

  /** Whether the `.container` file has changed since its unit was generated. */
  isOutdated(unit: string, text: string | undefined): boolean {
    const found = this.#read().find((each) => each.unit === unit);
    return found !== undefined && found.text !== text;
  }

  /** Simulates `--dryrun`: reports the unsupported keys of each file. */
  dryRun(): Partial<CommandResult> {
    const lines = this.#read().flatMap(({ file, wrong }) => [
      `quadlet-generator[81]: Loading source unit file ${source}/${file}\n`,
      ...wrong === undefined ? [] : [
        `quadlet-generator[81]: converting "${file}": unsupported key '${wrong}' in group 'Container' in ${source}/${file}\n`,
      ],
    ]);
    return {
      exit: lines.some((line) => line.includes(" converting ")) ? 1 : 0,
      stderr: lines.join(""),
    };
  }

  #read(): readonly GeneratedUnit[] {
    const names = this.#disk.find(source) ? this.#disk.list(source) : [];
    return names.filter((file) => file.endsWith(".container")).map((file) => {
      const unit = file.replace(/container$/, "service");
      const node = this.#disk.find(`${source}/${file}`);
      const text = node?.kind === "file" ? new TextDecoder().decode(node.bytes) : "";
      const own = text.split("[Container]\n")[1]?.split("\n\n")[0].split("\n") ?? [];
      const wrong = own.find((line) => !knownKeys.test(line))?.split("=")[0];
      const service = text.replace("[Container]", "[X-Container]");
      const image = own.find((line) => line.startsWith("Image="))?.slice("Image=".length);
      return {
        file,
        unit,
        ...wrong === undefined
          ? { text: `${service}\n[Service]\nExecStart=/usr/bin/podman run ${image}\n` }
          : { wrong },
      };
    });
  }
}
