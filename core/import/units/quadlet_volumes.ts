import type { YamlNode } from "../../yaml/mod.ts";
import { mapOf, type Pair } from "../compose/mod.ts";
import { external } from "./quadlet_networks.ts";
import { list, text } from "./quadlet.ts";
import type { Setting, UnitFile, UnitReader } from "./unit_file.ts";

/** Translates the volumes of quadlets to compose volumes. */
export class QuadletVolumes {
  /** The compose definitions of the named volumes found so far, by name. */
  readonly found = new Map<string, Pair>();

  constructor(readonly reader: UnitReader, readonly inPlace: boolean) {}

  /** Returns the compose `volumes` key for a container's mounts. */
  async of(unit: UnitFile, settings: readonly Setting[]): Promise<readonly Pair[]> {
    const items: YamlNode[] = [];
    for (const { value, at } of settings) {
      const [source, ...rest] = value.split(":");
      const stem = source.replace(/\.volume$/, "");
      items.push(text([stem, ...rest].join(":"), at));
      const isNamed = rest.length > 0 && !/^[./]/.test(source);
      if (!isNamed || this.found.has(stem)) continue;
      const isOurs = source.endsWith(".volume");
      const file = isOurs ? await this.reader.beside(unit.path, source) : undefined;
      this.found.set(stem, file ? this.#described(file, stem, at) : external(stem, at));
    }
    const [first] = items;
    return first ? [{ name: "volumes", at: first, value: list(items, first) }] : [];
  }

  #described(file: UnitFile, stem: string, from: YamlNode): Pair {
    const at = file.settings[0]?.at ?? from;
    const of = (key: string, name: string): Pair[] => {
      const found = file.last("Volume", key);
      return found ? [{ name, at: found.at, value: text(found.value, found.at) }] : [];
    };
    const given = [...of("Type", "type"), ...of("Device", "device"), ...of("Options", "o")];
    const options = given.length > 0 ? given : this.#stored(file, stem, at);
    const value = mapOf(options, at);
    const pairs = options.length > 0 ? [{ name: "driver_opts", at, value }] : [];
    return { name: stem, at, value: mapOf([...pairs, ...of("Driver", "driver")], at) };
  }

  /**
   * With `--in-place`, binds the volume's existing podman directory. Otherwise adds a note that the volume starts
   * empty.
   */
  #stored(file: UnitFile, stem: string, at: YamlNode): readonly Pair[] {
    if (!this.inPlace) {
      this.reader.draft.addNote("differs", {
        at,
        item: stem,
        what:
          "is initially empty, because the podman volume's data is not copied; --in-place keeps the current path",
      });
      return [];
    }
    const home = /^(\/.*?)\/\.config\//.exec(this.reader.files.absolute(file.path))?.[1];
    const name = file.last("Volume", "VolumeName")?.value ?? `systemd-${stem}`;
    const share = home ? `${home}/.local/share` : "/var/lib";
    const path = `${share}/containers/storage/volumes/${name}/_data`;
    return [
      { name: "o", at, value: text("bind", at) },
      { name: "device", at, value: text(path, at) },
    ];
  }
}
