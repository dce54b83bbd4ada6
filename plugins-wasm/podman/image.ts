import { Host, Item, Json, panic, Step } from "../../plugin-pdk/assemblyscript/mod";
import { BuildCache, buildCacheOf } from "./build_cache";
import { ContainerFile, podmanRelease } from "./container_file";
import { addBuild } from "./image_build";
import { checkCommand, hasCheck, isConfined, refusalFix, refusalOf } from "./image_check";
import { ImageCache, ImageFacts } from "./image_facts";
import { builtName, isFolder, isReference, localName, nodeName } from "./image_names";
import { stageCommand } from "./image_staging";
import { loadCommand, StoredImage, storedImageOf, storeStepKey } from "./image_store";
import { runningMarker } from "./names";
import { ArchiveNames, restoreName, withImageLock } from "./archive_names";
import { imagePrefix, PulledImages } from "./pulled_images";
import { sharedSecretsFolder } from "./step_secrets";
import { chooseImage, isLocalNameOf, nameInUnit } from "./image_choice";
import { hasUserNamespace } from "./user_namespace";
import { Predecessor } from "./predecessor";

/** Loads an archive and tags the image with a unique name, before another archive can take over the original name. */
const loading = 'podman load --input "$1" && podman tag "$2" "$3"';

/**
 * A container's image. It is pulled from a registry, loaded from an archive or a folder of the template, built from a
 * Containerfile, or loaded from the cluster's image store.
 */
export class Image {
  /** The name under which the host has or gets the image. */
  name: string;
  /** See `ImageChoice`. */
  pin: string = "";
  /** Whether the template names the image, instead of bringing it or its sources. */
  readonly isNamed: bool;
  readonly isBuilt: bool;
  readonly given: string;
  /** The archive or folder that holds the image. */
  private readonly shipped: Json | null;
  private readonly context: Json | null;
  /** The stored image that the container gets. */
  private stored: StoredImage | null = null;
  private cache: BuildCache | null = null;
  /** Whether a confined container's image has yet to be fetched, or is known to be refused. */
  private needsCheck: bool = false;

  constructor(private readonly item: Item) {
    const given = item.properties.textOr("image", "");
    const shipped = item.artifacts.find("image");
    const context = isFolder(item.artifacts.find("context")) ? item.artifacts.at("context") : null;
    const containerfile = item.artifacts.find("containerfile");
    const isBuilt = shipped === null && (context !== null || containerfile !== null);
    this.given = given;
    this.shipped = shipped;
    this.context = context;
    this.isBuilt = isBuilt;
    this.isNamed = shipped === null && !isBuilt;
    this.name = shipped !== null
      ? localName(item, shipped.at("digest").asText())
      : isBuilt
      ? builtName(item, context !== null)
      : given;
    if (given.length == 0 && containerfile === null && !isBuilt && !isFolder(shipped)) {
      panic(
        `${item.id}: image is required${
          shipped === null ? "" : ", and must be the image's name in the archive"
        }`,
      );
    }
    if (given.length > 0 && !isReference(given)) {
      panic(
        `${item.id}: image must be a name such as "registry.example.org/web:1", found "${given}"`,
      );
    }
  }

  /** Returns the name under which the existing unit runs the image. */
  nameIn(form: ContainerFile): string {
    return this.isNamed ? nameInUnit(this.item, this.given, form) : this.name;
  }

  /** Chooses between the instance's current image, the host's image and the stored image. */
  choose(form: ContainerFile, images: ImageCache, pulled: PulledImages): void {
    if (this.isBuilt) this.stored = storedImageOf(this.item);
    if (!this.isNamed) return;
    const choice = chooseImage(this.item, this.given, form, images, pulled);
    this.name = choice.name;
    this.pin = choice.pin;
    this.stored = choice.stored;
  }

  /** The image name that the container's unit uses. */
  get unitName(): string {
    return this.pin.length > 0 ? this.pin : this.name;
  }

  /** Appends the step that tags the image for this instance, and returns its key. Without the lock, podman 4.3 loses concurrent tags. */
  addPin(needs: string[], owns: string[], lock: string): string {
    const key = `tag ${this.pin}`;
    const step = new Step(key, this.item.id, `pin the image of ${this.item.id}`).needingAll(needs);
    for (let i = 0; i < owns.length; i++) step.owning(owns[i]);
    step.joinable().exec(withImageLock(lock, ["podman", "tag", this.name, this.pin]));
    return key;
  }

  /** The name by which users know the image. */
  get shownName(): string {
    return this.given.length > 0 ? this.given : this.name;
  }

  /** Reads the host's state for `addCheck`. A running container is checked only before it is replaced. */
  observeRefusal(form: ContainerFile, images: ImageCache, needsFetch: bool): void {
    const isKept = this.item.owns(runningMarker) && form.hasRevision(this.item.revision) &&
      form.runs(this.unitName);
    this.needsCheck = isConfined(this.item) &&
      (needsFetch ||
        !isKept && images.get(this.name) !== null && refusalOf(this.name, this.shownName) != "");
  }

  /** Appends the step that fails for a refused image, and returns the keys that the container's unit must wait for. */
  addCheck(form: ContainerFile, needs: string[]): string[] {
    if (!this.needsCheck) return [];
    const key = `check ${this.name}${this.name == this.shownName ? "" : ` (${this.shownName})`}`;
    new Step(key, this.item.id, `check the image of ${this.item.id}`).needingAll(needs.slice(0))
      .fix(`${refusalFix}. If podman failed, the agent retries automatically`)
      .exec(checkCommand(this.name, this.shownName));
    // A unit that already runs the image unchecked must be rewritten, or systemd could still start the image.
    return form.runs(this.unitName) && !hasCheck(form) ? [] : [key];
  }

  /** Whether the host's image differs from the stored image, because another host published its build first. */
  isSuperseded(local: ImageFacts): bool {
    return this.stored !== null && this.stored!.id != local.id;
  }

  /**
   * Reads the host's state for `fetch`, and determines how to preserve the image that currently has the name. For an
   * archive, returns the resource of the borrowed name. If another image will get the name, returns a new tag for the
   * old image. Otherwise returns an empty string.
   */
  observeName(names: ArchiveNames, last: ImageFacts | null): string {
    if (this.isBuilt && this.stored === null) podmanRelease();
    if (
      this.isBuilt && this.context !== null && this.stored === null && !hasUserNamespace(this.item)
    ) {
      this.cache = buildCacheOf(nodeName(this.item));
    }
    if (this.shipped !== null && !isFolder(this.shipped)) return names.borrow(this.given);
    return last !== null ? localName(this.item, last.id) : "";
  }

  /** Whether the image has the name from the template, so that a missing image is pulled from its registry. */
  get isPulled(): bool {
    return this.name == this.given;
  }

  /**
   * Whether a confined container must pull an image that the host has, to prove that the registry lets it. Another namespace may have
   * pulled the image with its own login. Images that an administrator has loaded are for all namespaces.
   */
  needsOwnPull(form: ContainerFile, pulled: PulledImages): bool {
    return this.item.properties.has("namespace_slice") && this.isPulled && this.stored === null &&
      pulled.has(this.given) &&
      !form.runs(this.nameIn(form)) &&
      !isLocalNameOf(this.item, this.given, new Predecessor(this.item).image);
  }

  /** Whether the container needs the image with this name. */
  uses(name: string): bool {
    return name == this.name || name == this.pin || name == this.given;
  }

  /** Whether the image is pulled even if it is already present (`pull: always`). */
  get isAlwaysPulled(): bool {
    return this.isPulled && this.stored === null &&
      this.item.properties.textOr("pull", "missing") == "always";
  }

  /**
   * Appends the steps that pull, load or build the image, and returns their keys. `before` is the result of
   * `observeName`.
   */
  fetch(host: Host, before: string, isThere: bool, pulled: PulledImages): string[] {
    if (this.stored !== null) return this.loadStored(this.stored!, before, pulled);
    if (isFolder(this.shipped)) return this.loadFolder(this.shipped!.at("path").asText(), pulled);
    if (this.shipped !== null) {
      return this.load(this.shipped!.at("path").asText(), before, pulled);
    }
    if (this.isBuilt) return [addBuild(this.item, host, this.name, this.cache)];
    const login = this.item.properties.textOr("registry_login", "");
    // Steps with one key are merged, so the key must contain everything that changes the command.
    const key = `pull ${this.name}${login.length > 0 ? ` with ${login}` : ""}`;
    const options: string[] = [];
    if (login.length > 0) {
      options.push(`--authfile=${sharedSecretsFolder(key, this.item, host)}/${login}`);
    }
    const argv = this.pullCommand(options, pulled);
    const step = new Step(key, this.item.id, `pull the image of ${this.item.id}`).lasting().whole()
      .fix(this.withRefusalFix(this.pullFix(login)));
    if (isThere) {
      if (before.length > 0) step.needing(this.tagPrevious(before, pulled.lock));
      step.exec(argv);
      return [key];
    }
    if (pulled.has(this.name)) step.needing(pulled.deleteStaleRecord(this.item, this.name));
    step.owning(imagePrefix + this.name).exec(argv);
    return [pulled.record(this.item, this.name, [key]), key];
  }

  /** Returns the command that pulls the image with these options of `podman pull`. */
  pullCommand(options: string[], pulled: PulledImages): string[] {
    return isConfined(this.item)
      ? stageCommand("registry", this.name, this.name, this.name, pulled.lock).concat(options)
      : ["podman", "pull"].concat(options).concat([this.name]);
  }

  private directoryCommand(format: string, path: string, pulled: PulledImages): string[] {
    return isConfined(this.item)
      ? stageCommand(format, path, this.name, this.shownName, pulled.lock)
      : loadCommand(format, path, this.name);
  }

  private withRefusalFix(fix: string): string {
    return isConfined(this.item) ? `${refusalFix}. If no setting was refused: ${fix}` : fix;
  }

  /** Returns a warning if `fetch` pulls a name without a registry, or else an empty string. */
  get shortNameNotice(): string {
    const parts = this.name.split("/");
    const hasRegistry = parts.length > 1 &&
      (parts[0].includes(".") || parts[0].includes(":") || parts[0] == "localhost");
    if (hasRegistry || this.stored !== null) return "";
    return `The image "${this.name}" names no registry, and most distributions refuse to guess one. ` +
      `For Docker Hub, write "docker.io/${parts.length == 1 ? "library/" : ""}${this.name}"`;
  }

  private pullFix(login: string): string {
    if (this.shortNameNotice != "") return this.shortNameNotice;
    if (this.name.startsWith("localhost/") && login.length == 0) {
      return `Load "${this.name}" on this host with podman load, or deploy with --with-images from a machine that has the image. ` +
        "The agent retries automatically";
    }
    const access = login.length > 0
      ? `the secret "${login}" has a valid login for it`
      : "the registry needs no login (otherwise set registry_login, or x-khutulun.registry_login in a compose file)";
    return `Check that "${this.name}" is the right name, that the host reaches its registry, and that ${access}. ` +
      "The agent retries automatically";
  }

  /** Tags the old image, which the pull or load would leave untagged. The tag is removed at the next update. */
  private tagPrevious(name: string, lock: string): string {
    const key = `tag ${name}`;
    new Step(key, this.item.id, `tag the previous image of ${this.item.id} to keep it`)
      .owning(imagePrefix + name).exec(withImageLock(lock, ["podman", "tag", this.name, name]));
    return key;
  }

  private load(path: string, name: string, pulled: PulledImages): string[] {
    const loaded = pulled.loaded;
    const key = `load ${this.name}`;
    const step = new Step(key, this.item.id, `load the image of ${this.item.id}`).lasting().whole()
      .owning(imagePrefix + this.name).owning(name).fix(
        "Create a new archive with: podman save --output FILE IMAGE. Or set image to the name that the image has in the archive, " +
          "as podman load shows it. Then deploy again",
      );
    const isFirst = !loaded.has(this.given) || loaded.get(this.given).endsWith(` after ${key}`);
    if (!isFirst) step.needing(loaded.get(this.given));
    step.exec(
      withImageLock(pulled.lock, ["sh", "-c", loading, "load", path, this.given, this.name]),
    );
    const restoreKey = restoreName(this.item, name, [key], pulled.lock);
    loaded.set(this.given, restoreKey);
    return [restoreKey, key];
  }

  private loadFolder(path: string, pulled: PulledImages): string[] {
    const key = `load ${this.name}`;
    new Step(key, this.item.id, `load the image of ${this.item.id}`).lasting().whole()
      .owning(imagePrefix + this.name).fix(
        this.withRefusalFix(
          "Create the folder with: podman save --format oci-dir --uncompressed --output FOLDER IMAGE. Then deploy again",
        ),
      ).exec(this.directoryCommand("oci", path, pulled));
    return [key];
  }

  private loadStored(stored: StoredImage, before: string, pulled: PulledImages): string[] {
    const key = storeStepKey(this.item, "loadStep");
    const step = new Step(key, this.item.id, `load the image of ${this.item.id} from the cluster`)
      .lasting().owning(imagePrefix + this.name)
      .fix(`Wait: the agent ${this.isBuilt ? "builds" : "pulls"} the image instead`);
    if (before.length > 0) step.needing(this.tagPrevious(before, pulled.lock));
    step.exec(this.directoryCommand(stored.format, stored.path, pulled));
    return [key];
  }
}
