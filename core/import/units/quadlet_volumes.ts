/** Translates `Volume=` and `Mount=`, and the `.volume` files that they refer to. */
import type { YamlNode, YamlScalar } from "../../yaml/mod.ts";
import { hasUnsetUse, scalarAt, scalarText, sliceScalar, withWrittenForm } from "../compose/mod.ts";
import { type Definitions, type Fields, mapNode, parseOptions, partOf } from "./model_nodes.ts";
import { resolveImage } from "./quadlet_image.ts";
import { podmanNameOf } from "./quadlet_networks.ts";
import { option } from "./quadlet_options.ts";
import type { QuadletSection } from "./quadlet_section.ts";
import { homeOf } from "./specifiers.ts";
import type { Setting } from "./unit_syntax.ts";

/** A bind mount or a volume, after expansion. */
interface Mount {
  readonly setting: Setting;
  /** Absent for an anonymous volume. */
  readonly source?: YamlScalar;
  /** The source as written, if it is relative to the quadlet. */
  readonly relativeSource?: YamlScalar;
  readonly target: YamlScalar;
  /** The options, spelled as for `podman run --volume`. */
  readonly options: readonly string[];
  /** The `.volume` file that `source` names. */
  readonly file?: QuadletSection;
  /** The mount as arguments of podman. */
  readonly podmanArguments: readonly YamlScalar[];
}

/** The options that Compose's long syntax has no field for. */
const podmanOption = /^(U|O|idmap(=.*)?|(no)?(exec|suid|dev)|r?bind)$/;
const propagationOption = /^r?(private|shared|slave)$/;
/** The other options that the model can express. `rw` and `copy` are podman's defaults. */
const composeOption = /^(ro|rw|z|Z|(no)?copy|subpath=.+)$/;

/** The `--mount` options that are spelled differently for `--volume`, with their replacement patterns. */
const volumeOptions: readonly (readonly [RegExp, string])[] = [
  [/^(ro|readonly)(=true)?$|^rw=false$/i, "ro"],
  [/^rw(=true)?$|^(ro|readonly)=false$/i, "rw"],
  [/^relabel=shared$/, "z"],
  [/^relabel=private$/, "Z"],
  [/^(U|chown)(=true)?$/, "U"],
  [/^bind-nonrecursive$/, "bind"],
  [/^bind-propagation=(.*)$/, "$1"],
  [/^volume-(subpath=.*)$/, "$1"],
];

/** The mounts of one container. */
export class QuadletMounts {
  /** The items of the Compose key `volumes`. */
  readonly volumes: YamlNode[] = [];
  readonly podmanArguments: YamlScalar[] = [];

  constructor(readonly definitions: Definitions, readonly inPlace: boolean) {}

  /** Adds the mounts of a container, or of its pod. */
  async add(section: QuadletSection): Promise<void> {
    for (const setting of section.read("Volume", "lines")) {
      this.#add(section, await parseVolume(section, setting));
    }
    for (const setting of section.unit.type === "pod" ? [] : section.read("Mount", "arguments")) {
      const mount = await parseMount(section, setting);
      if ("target" in mount) this.#add(section, mount);
      else this.podmanArguments.push(...mount.podmanArguments);
    }
  }

  #add(section: QuadletSection, mount: Mount): void {
    const { setting, source, target, options, file } = mount;
    const { at } = setting;
    const name = source && scalarText(source);
    if (!file && (/^%/.test(name ?? "") || mount.podmanArguments.some(hasUnsetUse))) {
      this.podmanArguments.push(...mount.podmanArguments);
      const what = "is mounted directly by podman, because its path is not known yet: " +
        "Khutulun does not back up the data, or keep the container on the host that has the data";
      return section.unit.addNote("differs", setting, what, { item: scalarText(target) });
    }
    const isBind = !file && /^[/.]/.test(name ?? "");
    const forms = [podmanOption, propagationOption, composeOption];
    for (const unknown of options.filter((each) => !forms.some((form) => form.test(each)))) {
      section.addNote(
        "lost",
        setting,
        `the option ${unknown} of the mount at ${scalarText(target)}`,
      );
    }
    const find = (form: RegExp) => {
      const found = options.findLast((each) => form.test(each));
      return found === undefined ? undefined : scalarAt(found.replace(/^subpath=/, ""), at);
    };
    const flag = (option: string) => options.includes(option) ? scalarAt(true, at) : undefined;
    const others = scalarAt(options.filter((each) => podmanOption.test(each)).join(","), at);
    this.volumes.push(mapNode({
      type: withWrittenForm(scalarAt(isBind ? "bind" : "volume", at), others),
      source: isBind
        ? withWrittenForm(source!, mount.relativeSource)
        : name === undefined
        ? undefined
        : scalarAt(this.#keyOf(name, at, file), at),
      target,
      read_only: flag("ro"),
      bind: mapNode({ selinux: find(/^z$/i), propagation: find(propagationOption) }, at),
      volume: mapNode({ nocopy: flag("nocopy"), subpath: find(/^subpath=./) }, at),
    }, at));
  }

  #keyOf(name: string, at: YamlNode, file?: QuadletSection): string {
    if (!file) return this.definitions.keyOf(name, name.replace(/\.volume$/, ""), at);
    const { name: key, start } = file.unit;
    return this.definitions.keyOf(podmanNameOf(file), key, start, () => this.#definitionOf(file));
  }

  /** Translates a `.volume` file. */
  #definitionOf(file: QuadletSection): Fields {
    const { draft, name, start, absolutePath } = file.unit;
    const driver = file.single("Driver");
    const device = file.single("Device");
    if (device) {
      const options = { type: file.single("Type"), device, o: file.single("Options") };
      return { driver, driver_opts: mapNode(options, device) };
    }
    if (!this.inPlace) {
      const what =
        "is initially empty, because the podman volume's data is not copied; --in-place keeps the current path";
      draft.addNote("differs", { at: start, key: "empty-volume", item: name, what });
      return { driver };
    }
    const home = homeOf(absolutePath);
    const storage = `${home ? `${home}/.local/share` : "/var/lib"}/containers/storage`;
    const path = `${storage}/volumes/${podmanNameOf(file)}/_data`;
    const options = { o: scalarAt("bind", start), device: scalarAt(path, start) };
    return { driver, driver_opts: mapNode(options, start) };
  }
}

/** Parses `Volume=[SOURCE:]TARGET[:OPTIONS]`. */
async function parseVolume(section: QuadletSection, setting: Setting): Promise<Mount> {
  const colon = setting.value.indexOf(":");
  const { path, ...resolved } = await resolveSource(
    section,
    setting,
    setting.value.slice(0, Math.max(colon, 0)),
  );
  // With an empty source, the generator passes only the target.
  const text = colon === 0
    ? setting.value.split(":")[1]
    : path + setting.value.slice(Math.max(colon, 0));
  if (colon === 0 && setting.value.includes(":", 1)) {
    section.addNote(
      "lost",
      setting,
      "podman's generator ignores the options of a volume without a source",
    );
  }
  const value = section.expand(setting, text);
  const [first, second, ...rest] = scalarText(value).split(":");
  const podmanArguments = option("--volume", value);
  if (second === undefined) return { setting, target: value, options: [], podmanArguments };
  return {
    setting,
    source: sliceScalar(value, 0, first.length),
    target: sliceScalar(value, first.length + 1, first.length + 1 + second.length),
    options: rest.join(":").split(",").filter((each) => each !== ""),
    ...resolved,
    podmanArguments,
  };
}

/** Parses `Mount=type=TYPE,…`. A type other than `bind` and `volume` yields only podman arguments. */
async function parseMount(
  section: QuadletSection,
  setting: Setting,
): Promise<Mount | Pick<Mount, "podmanArguments">> {
  const type = /(?:^|,)type=([^,]*)/.exec(setting.value)?.[1] ?? "";
  const [, before, written = "", after] =
    /^((?:.*,)?(?:source|src)=)([^,]*)(.*)$/s.exec(setting.value) ?? [];
  const { path, ...resolved } = type === "image"
    ? { path: (await resolveImage(section, setting, written)).name }
    : await resolveSource(section, setting, written);
  const isResolved = before !== undefined && /^(bind|volume|glob|image)$/.test(type);
  const value = section.expand(setting, isResolved ? before + path + after : setting.value);
  const podmanArguments = option("--mount", value);
  let source: YamlScalar | undefined;
  let target: YamlScalar | undefined;
  const options: string[] = [];
  for (const [name, text] of parseOptions(scalarText(value))) {
    const whole = text === undefined ? name : `${name}=${text}`;
    if (/^(source|src)$/.test(name)) source = text ? partOf(value, text) : undefined;
    else if (/^(target|dst|dest|destination)$/.test(name)) target = partOf(value, text ?? "");
    else if (name !== "type") {
      options.push(volumeOptions.reduce((each, [form, short]) => each.replace(form, short), whole));
    }
  }
  // Double quotes are CSV syntax, which only podman parses.
  const isDirectory = (type === "volume" || (type === "bind" && source)) &&
    !scalarText(value).includes('"');
  if (!isDirectory || !target) return { podmanArguments };
  return { setting, source, target, options, ...resolved, podmanArguments };
}

/** Makes a source that starts with a dot absolute, and opens a source that is a `.volume` file. */
async function resolveSource(
  section: QuadletSection,
  setting: Setting,
  source: string,
): Promise<{ readonly path: string } & Pick<Mount, "file" | "relativeSource">> {
  if (source.startsWith(".")) {
    return { path: section.absolute(source), relativeSource: section.expand(setting, source) };
  }
  const isFile = !source.startsWith("/") && source.endsWith(".volume");
  return { path: source, file: isFile ? await section.open(setting, source) : undefined };
}
