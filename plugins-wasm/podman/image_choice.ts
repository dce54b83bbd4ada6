/**
 * Chooses the image of a container whose template names a tag. Any service or administrator can move a host's tag, so the unit
 * runs a pin instead: a tag that belongs to the instance. Only an explicit restart, or another name, selects a new image.
 */
import { Item } from "../../plugin-pdk/assemblyscript/mod";
import { fnvHash } from "../_shared/inline_files";
import { slotOf } from "../_shared/slot";
import { ContainerFile } from "./container_file";
import { ImageCache } from "./image_facts";
import { digestLength, localName, nodeName } from "./image_names";
import { StoredImage, storedImageOf } from "./image_store";
import { runningMarker } from "./names";
import { Predecessor } from "./predecessor";
import { imagePrefix, PulledImages } from "./pulled_images";

/** The number of characters of the template's image name that a pin repeats. A tag may have 128 characters. */
const shortNameMax: i32 = 90;

export class ImageChoice {
  constructor(
    /** The image to use, which may have to be pulled or loaded first. */
    readonly name: string,
    /** The tag to add to that image. Empty if the unit runs `name` itself. */
    readonly pin: string = "",
    readonly stored: StoredImage | null = null,
  ) {}
}

/** Returns the name under which the existing unit runs the image `given`. */
export function nameInUnit(item: Item, given: string, form: ContainerFile): string {
  for (let i = 0; i < item.owned.length; i++) {
    const name = item.owned[i].substring(imagePrefix.length);
    if (isLocalNameOf(item, given, name) && form.runs(name)) return name;
  }
  return given;
}

/** Whether `name` is a pin or a stored copy of the image `given`. */
export function isLocalNameOf(item: Item, given: string, name: string): bool {
  return name.startsWith(loadedPrefix(item, given)) || name.startsWith(pinPrefix(item, given));
}

export function chooseImage(
  item: Item,
  given: string,
  form: ContainerFile,
  images: ImageCache,
  pulled: PulledImages,
): ImageChoice {
  const isAlways = item.properties.textOr("pull", "missing") == "always";
  const revision = isAlways
    ? item.revision
    : item.properties.integerOr("image_revision", item.revision);
  const pin = needsPin(item, given) ? pinName(item, given, slotOf(item), revision) : "";
  const current = nameInUnit(item, given, form);
  const isThere = form.runs(current) && (item.owns(runningMarker) || images.get(current) !== null);
  const isRestarted = form.revision < revision;
  // A unit of version 0.1.0 keeps the host's tag until its next revision, because a new name would restart the container.
  if (isThere && (current == given ? pin == "" || form.hasRevision(item.revision) : !isRestarted)) {
    return new ImageChoice(current);
  }
  if (item.owns(imagePrefix + pin) && images.get(pin) !== null) return new ImageChoice(pin);
  const running = item.attributes.textOr("image_id", "");
  if (isThere && !isRestarted && running != "" && images.get(running) !== null) {
    return new ImageChoice(running, pin);
  }

  const local = images.get(given);
  const old = new Predecessor(item);
  for (let i = 0; i < old.owned.length; i++) {
    const name = old.owned[i].substring(imagePrefix.length);
    const isSamePin = pin != "" && name.startsWith(pinPrefix(item, given)) &&
      name.endsWith(`.${revision}`);
    if (isSamePin && images.get(name) !== null) return new ImageChoice(name, pin);
  }
  const previous = old.isRestart ? old.image : current;
  const isLoaded = previous.startsWith(loadedPrefix(item, given));
  if ((isThere || old.isRestart) && (isAlways || (local !== null && !isLoaded))) {
    return new ImageChoice(given, pin);
  }
  const stored = storedImageOf(item);
  const isExact = stored !== null && stored.isExact;
  const replica = item.properties.objectOr("image_store").find("replica");
  if (replica !== null && pin != "" && !isAlways && !isExact) {
    const name = pinName(
      item,
      given,
      replica.textOr("slot", replica.at("index").asInteger().toString()),
      replica.at("revision").asInteger(),
    );
    if (images.get(name) !== null) return new ImageChoice(name, pin);
  }
  const isLoadedByHand = local !== null && !pulled.has(given) && !item.owns(imagePrefix + given);
  // With `pull: always`, only an instance that moves to this host keeps its image.
  if (
    stored !== null &&
    (isAlways ? isExact && form.text.length == 0 : isExact || stored.isOfReplica || !isLoadedByHand)
  ) {
    if (local !== null && local.id == stored.id) return new ImageChoice(given, pin, stored);
    // The load neither moves a tag of the host, nor makes the image visible to other services.
    return new ImageChoice(
      loadedPrefix(item, given) + stored.id.substring(0, digestLength),
      "",
      stored,
    );
  }
  return isThere && local === null ? new ImageChoice(current) : new ImageChoice(given, pin);
}

/** A digest cannot move, and `podman auto-update` needs the tag in the unit. */
function needsPin(item: Item, given: string): bool {
  const label = "io.containers.autoupdate";
  return !given.includes("@") && !item.properties.objectOr("labels").has(label) &&
    !item.properties.textsOr("podman_arguments", []).join(" ").includes(label);
}

/** Returns a name such as `localhost/khutulun.shop.db:postgres-17-3f2a9c01-0.1`. */
function pinName(item: Item, given: string, slot: string, revision: i64): string {
  return `${pinPrefix(item, given)}${slot.substring(slot.lastIndexOf("-") + 1)}.${revision}`;
}

/** The node's other tags are hexadecimal. */
export function isPin(item: Item, name: string): bool {
  const prefix = `localhost/${nodeName(item)}:`;
  return name.startsWith(prefix) && name.includes(".", prefix.length);
}

function pinPrefix(item: Item, given: string): string {
  const short = given.substr(given.lastIndexOf("/") + 1, shortNameMax).replaceAll(":", "-");
  return `localhost/${nodeName(item)}:${short}-${fnvHash(given).substring(0, 8)}-`;
}

/** Returns the start of the node's names for stored copies of the image `given`. */
function loadedPrefix(item: Item, given: string): string {
  return `${localName(item, fnvHash(given))}-`;
}
