import { Host, Item, Json, panic, Step } from "../../plugin-pdk/assemblyscript/mod";
import { fnvHash } from "../_shared/inline_files";
import { podmanName } from "./container";
import { ImageFacts } from "./image_facts";
import { ArchiveNames, restoreName, withImageLock } from "./archive_names";
import { imagePrefix, PulledImages } from "./pulled_images";

/** Loads an archive and tags the image with a unique name, before another archive can take over the original name. */
const loading = 'podman load --input "$1" && podman tag "$2" "$3"';

/** The number of digest characters in the tag of an image that comes from the template. */
const digestLength: i32 = 12;

/** A container's image, which is pulled from a registry, loaded from an archive or built from a Containerfile. */
export class Image {
  /** The image name that the container's unit uses. */
  readonly name: string;
  private readonly given: string;
  private readonly archive: Json | null;
  private readonly containerfile: Json | null;

  constructor(private readonly item: Item) {
    const given = item.properties.textOr("image", "");
    const archive = item.artifacts.find("image");
    const containerfile = item.artifacts.find("containerfile");
    this.given = given;
    this.archive = archive;
    this.containerfile = containerfile;
    this.name = archive !== null
      ? localName(item, archive.at("digest").asText())
      : containerfile !== null
      ? localName(item, digestOfAll(item))
      : given;
    if (given.length == 0 && containerfile === null) {
      panic(
        `${item.id}: image is required${
          archive === null ? "" : ", and must be the image's name in the archive"
        }`,
      );
    }
    if (given.length > 0 && !isReference(given)) {
      panic(
        `${item.id}: image must be a name such as "registry.example.org/web:1", found "${given}"`,
      );
    }
  }

  /**
   * Determines how to preserve the image that currently has the name. For an archive, returns the resource of the
   * borrowed name. For a repeated pull, returns a new tag for the old image. Otherwise returns an empty string.
   */
  observeName(names: ArchiveNames, last: ImageFacts | null): string {
    if (this.archive !== null) return names.borrow(this.given);
    return this.isAlwaysPulled && last !== null ? localName(this.item, last.id) : "";
  }

  /** Whether the image comes from a registry instead of the template's artifacts. */
  get isPulled(): bool {
    return this.name == this.given;
  }

  /** Whether the container needs the image with this name. */
  uses(name: string): bool {
    return name == this.name || name == this.given;
  }

  /** Whether the image is pulled even if it is already present (`pull: always`). */
  get isAlwaysPulled(): bool {
    return this.isPulled && this.item.properties.textOr("pull", "missing") == "always";
  }

  /**
   * Appends the steps that pull, load or build the image, and returns their keys. `before` is the result of
   * `observeName`.
   */
  fetch(host: Host, before: string, isThere: bool, pulled: PulledImages): string[] {
    if (this.archive !== null) {
      return this.load(this.archive!.at("path").asText(), before, pulled.loaded);
    }
    if (this.containerfile !== null) return this.build(this.containerfile!);
    const login = this.item.properties.textOr("registry_login", "");
    const argv = ["podman", "pull"];
    if (login.length > 0) {
      argv.push(`--authfile=${host.runtime}/secrets/${this.item.name}/${login}`);
    }
    const key = `pull ${this.name}`;
    const step = new Step(key, this.item.id, `pull the image of ${this.item.id}`).lasting().whole()
      .fix(this.pullFix(login));
    if (isThere) {
      if (before.length > 0) step.needing(this.tagPrevious(before));
      step.exec(argv.concat([this.name]));
      return [key];
    }
    if (pulled.has(this.name)) step.needing(pulled.deleteStaleRecord(this.item, this.name));
    step.owning(imagePrefix + this.name).exec(argv.concat([this.name]));
    return [pulled.record(this.item, this.name, [key]), key];
  }

  private pullFix(login: string): string {
    const access = login.length > 0
      ? `the secret "${login}" has a valid login for it`
      : "the registry needs no login (otherwise set registry_login)";
    return `Check that "${this.name}" is the right name, that the host reaches its registry, and that ${access}. ` +
      "The agent retries automatically";
  }

  /** Tags the old image, which the pull would leave untagged. The tag is removed at the next update. */
  private tagPrevious(name: string): string {
    const key = `tag ${name}`;
    new Step(key, this.item.id, `tag the previous image of ${this.item.id} to keep it`)
      .owning(imagePrefix + name).exec(["podman", "tag", this.name, name]);
    return key;
  }

  private load(path: string, name: string, loaded: Map<string, string>): string[] {
    const key = `load ${this.name}`;
    const step = new Step(key, this.item.id, `load the image of ${this.item.id}`).lasting().whole()
      .owning(imagePrefix + this.name).owning(name).fix(
        "Create a new archive with: podman save --output FILE IMAGE. Or set image to the name that the image has in the archive, " +
          "as podman load shows it. Then deploy again",
      );
    const isFirst = !loaded.has(this.given) || loaded.get(this.given).endsWith(` after ${key}`);
    if (!isFirst) step.needing(loaded.get(this.given));
    step.exec(withImageLock(["sh", "-c", loading, "load", path, this.given, this.name]));
    const restoreKey = restoreName(this.item, name, [key]);
    loaded.set(this.given, restoreKey);
    return [restoreKey, key];
  }

  private build(file: Json): string[] {
    const key = `build ${this.name}`;
    const path = file.at("path").asText();
    // Without `--layers=false`, podman keeps an intermediate image for each instruction, even when it is unused.
    const argv = ["podman", "build", "--layers=false", "--tag", this.name, "--file", path];
    new Step(key, this.item.id, `build the image of ${this.item.id}`)
      .owning(imagePrefix + this.name).lasting().whole()
      .fix("Fix the errors in the Containerfile, then deploy again")
      .exec(argv.concat(buildOptions(file)).concat([path.substring(0, path.lastIndexOf("/"))]));
    return [key];
  }
}

/** Returns the `podman build` options from a Containerfile artifact's properties. Empty for other artifacts. */
function buildOptions(file: Json): string[] {
  if (!file.at("types").asTexts().includes("org.khutulun:1.0::Containerfile")) return [];
  const properties = file.objectOr("properties");
  const options: string[] = [];
  const target = properties.textOr("target", "");
  if (target.length > 0) options.push(`--target=${target}`);
  const values = properties.objectOr("arguments");
  const names = values.keys();
  for (let i = 0; i < names.length; i++) {
    options.push(`--build-arg=${names[i]}=${values.at(names[i]).asText()}`);
  }
  return options;
}

/** Returns a content-based local image name, such as `localhost/khutulun.shop.db:0f3a51c09d2e`. */
function localName(item: Item, digest: string): string {
  const node = podmanName(item.name).substring(0, podmanName(item.name).lastIndexOf("-"));
  const start = digest.indexOf(":") + 1;
  return `localhost/${node.toLowerCase()}:${digest.substr(start, digestLength)}`;
}

/** Returns a 64-bit FNV-1a hash of the build inputs: each artifact's name, digest and build options. */
function digestOfAll(item: Item): string {
  const names = item.artifacts.keys();
  let text = "";
  for (let i = 0; i < names.length; i++) {
    const artifact = item.artifacts.at(names[i]);
    const options = buildOptions(artifact).join(" ");
    text += `${artifact.at("fileName").asText()} ${artifact.at("digest").asText()} ${options}`;
  }
  return fnvHash(text);
}

/** Whether an image name starts with a letter or digit, and has only letters, digits and `._/:@-`. */
function isReference(name: string): bool {
  for (let i = 0; i < name.length; i++) {
    const code = name.charCodeAt(i);
    const isAlphanumeric = (code >= 0x30 && code <= 0x39) || (code >= 0x41 && code <= 0x5a) ||
      (code >= 0x61 && code <= 0x7a);
    if (!isAlphanumeric && (i == 0 || !"._/:@-".includes(name.charAt(i)))) return false;
  }
  return true;
}
