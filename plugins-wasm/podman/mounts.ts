/** The mounts of a container, parsed from its options so that those in `podman_arguments` count too. */
import { Container } from "./container";

export class Mount {
  /** The normalised path in the container. The root is the empty string. */
  readonly inside: string;

  constructor(
    /** The podman option, as a single argument. */
    readonly option: string,
    inside: string,
    /** A host path, or the name of a volume that Khutulun does not manage. Empty for a tmpfs or an anonymous volume. */
    readonly source: string,
    /** The normalised path of the mounted folder within the source. */
    readonly subpath: string,
    /** Whether the container's writes reach the source. */
    readonly storesData: bool,
  ) {
    this.inside = normalPath(inside);
  }
}

export class Mounts {
  /** Nested mounts precede their parents. */
  readonly all: Mount[] = [];
  /** Whether any image volume can be stored in a mount. The template's own `--image-volume` or `--volumes-from` takes precedence. */
  readonly storeImageVolumes: bool;

  constructor(container: Container) {
    const words = container.options.unquoted();
    const volumes = optionValues(words, "--volume").concat(optionValues(words, "-v"));
    for (let i = 0; i < volumes.length; i++) this.all.push(parseVolume(volumes[i], container));
    const mounts = optionValues(words, "--mount");
    for (let i = 0; i < mounts.length; i++) this.all.push(parseMount(mounts[i], container));
    const tmpfs = optionValues(words, "--tmpfs");
    for (let i = 0; i < tmpfs.length; i++) {
      this.all.push(new Mount(`--tmpfs=${tmpfs[i]}`, tmpfs[i].split(":")[0], "", "", false));
    }
    this.all.sort((a: Mount, b: Mount): i32 => b.inside.length - a.inside.length);
    this.storeImageVolumes = this.all.some((each: Mount): bool => each.storesData) &&
      !container.options.hasFlag("--image-volume") && !container.options.hasFlag("--volumes-from");
  }

  /** Returns the innermost mount that contains a normalised path. */
  find(path: string): Mount | null {
    for (let i = 0; i < this.all.length; i++) {
      if (`${path}/`.startsWith(`${this.all[i].inside}/`)) return this.all[i];
    }
    return null;
  }

  /** Whether the data in a volume of the image survives a restart. */
  isPersistent(volume: string): bool {
    const path = normalPath(volume);
    const mount = this.find(path);
    if (mount === null) return false;
    return mount.inside == path ? mount.source != "" : mount.storesData && this.storeImageVolumes;
  }
}

/** Returns the values of an option that is written as `FLAG=VALUE` or as two arguments. */
export function optionValues(words: string[], flag: string): string[] {
  const values: string[] = [];
  for (let i = 0; i < words.length; i++) {
    if (words[i].startsWith(`${flag}=`)) values.push(words[i].substring(flag.length + 1));
    else if (words[i] == flag && i + 1 < words.length) values.push(words[++i]);
  }
  return values;
}

/** Resolves `.`, `..` and repeated slashes. Returns an absolute path, or the empty string for the root. */
export function normalPath(path: string): string {
  const parts = path.split("/");
  const kept: string[] = [];
  for (let i = 0; i < parts.length; i++) {
    if (parts[i] == "..") kept.length = max(kept.length - 1, 0);
    else if (parts[i] != "" && parts[i] != ".") kept.push(`/${parts[i]}`);
  }
  return kept.join("");
}

/** Parses `[SOURCE:]PATH[:FLAGS]`. With the flag `O`, writes go to a temporary overlay. */
function parseVolume(value: string, container: Container): Mount {
  const parts = value.split(":");
  const option = `--volume=${value}`;
  if (parts.length == 1) return new Mount(option, value, "", "", false);
  const flags = parts.length > 2 ? parts[2].split(",") : [] as string[];
  const storesData = !flags.includes("ro") && !flags.includes("O");
  return new Mount(option, parts[1], sourcePath(parts[0], container), "", storesData);
}

/** Parses `type=TYPE,KEY=VALUE,…`. */
function parseMount(value: string, container: Container): Mount {
  const fields = value.split(",");
  const type = fieldValue(fields, ["type"]);
  const source = type == "bind" || type == "volume"
    ? sourcePath(fieldValue(fields, ["source", "src"]), container)
    : "";
  const isReadOnly = fields.includes("ro") || fields.includes("readonly") ||
    fieldValue(fields, ["ro", "readonly"]) == "true" || fields.includes("rw=false");
  return new Mount(
    `--mount=${value}`,
    fieldValue(fields, ["destination", "dst", "dest", "target"]),
    source,
    normalPath(fieldValue(fields, ["subpath", "volume-subpath"])),
    // A colon separates the paths that the start command receives.
    source != "" && !isReadOnly && !value.includes(":"),
  );
}

function fieldValue(fields: string[], keys: string[]): string {
  for (let i = 0; i < fields.length; i++) {
    const key = fields[i].split("=")[0];
    if (keys.includes(key)) return fields[i].substring(key.length + 1);
  }
  return "";
}

/** Replaces the name of a managed volume with the path of its directory. */
function sourcePath(source: string, container: Container): string {
  for (let i = 0; i < container.volumes.length; i++) {
    if (container.volumes[i].name == source) return container.volumes[i].path;
  }
  return source;
}
