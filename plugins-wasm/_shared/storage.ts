import { Host, Item, panic, Step } from "../../plugin-pdk/assemblyscript/mod";
import { noSuchPath, probe } from "./probe";
import { ScriptFolder } from "./script_folder";
import { checkPath, pathOf, relationsOf } from "./requirements";
import { Settings, stopScript } from "./texts";

/**
 * Shell code that atomically creates a disk or a root file system, using the script's `fill FOLDER` function. Existing
 * storage is replaced only if it is scratch, because data may have been restored since the step was planned.
 *
 * `remove_scratch` deletes the scratch storage of a removed replica, because the directory stays while the host has
 * other replicas. Storage outside the agent's data directory stays, because another host may already use it.
 */
export const storageScript = `${stopScript}
make_storage() {
  exec 9>"$place.lock"
  flock 9
  if [ -e "$place" ]; then
    [ "$content" = scratch ] && [ "$(cat "$place/image")" != "$image_id" ] || return 0
  fi
  [ -z "$image" ] || [ -r "$image" ] || fail "The image \\"$image\\" is not on this host"
  trap 'rm -rf --one-file-system "$place.new"' EXIT
  trap 'exit 1' TERM
  rm -rf --one-file-system "$place.new"
  mkdir -m 0700 "$place.new"
  fill "$place.new"
  echo "$image_id" >"$place.new/image"
  sync --file-system "$place.new"
  if [ -e "$place" ]; then
    stop_unit
    rm -rf --one-file-system "$place"
  fi
  mv -T "$place.new" "$place"
  sync --file-system "$place"
}

remove_scratch() {
  [ "$content" = scratch ] || return 0
  case $place in
    "$(dirname "$folder")"/*)
      # Without this file, a partly deleted folder is created again instead of being booted.
      rm -f "$place/image"
      rm -rf --one-file-system "$place" "$place.lock"
      ;;
  esac
}
`;

/** A machine's disk or root file system, stored in the directory of its `storage` requirement. */
export class Storage {
  /** The folder that holds the disk or root file system. */
  readonly directory: string;
  /** The path of the source image. Empty if there is no image. */
  readonly image: string;
  /** Whether the image is an artifact of the template, and is therefore deleted with the template. */
  readonly isArtifact: bool;
  private readonly imageId: string;
  private readonly isScratch: bool;
  private needsCreation: bool = false;

  /** @param kind `disk`, or `tree` for a root file system. */
  constructor(private readonly item: Item, private readonly kind: string) {
    const relations = relationsOf(item, "storage");
    const path = item.properties.textOr("image", "");
    const artifact = item.artifacts.find("image");
    if (path.length > 0) checkPath(item, "image", path);
    if (path.length > 0 && artifact !== null) {
      panic(
        `${item.id}: "image" is set both as a property and as an artifact`,
        "Remove one of the two",
      );
    }
    this.directory = `${relations.length > 0 ? pathOf(relations[0]) : ""}/${item.id}.${kind}`;
    this.image = artifact === null ? path : artifact.at("path").asText();
    this.imageId = artifact === null ? path : artifact.at("digest").asText();
    this.isArtifact = artifact !== null;
    this.isScratch = item.properties.textOr("content", "") == "scratch";
  }

  /** Checks whether the storage must be created, and returns notices for the user. */
  observe(): string[] {
    const made = probe(["cat", "--", `${this.directory}/image`], noSuchPath);
    const isOther = made.isOk && made.stdout != `${this.imageId}\n`;
    this.needsCreation = !made.isOk || isOther && this.isScratch;
    if (this.needsCreation) {
      const isPath = this.image.length > 0 && !this.isArtifact;
      const isMissing = isPath && probe(["test", "-r", this.image]).exit == 1;
      return isMissing ? [`Its image "${this.image}" is not on this host`] : [];
    }
    if (!isOther) return [];
    return [
      `The image has changed, but the existing ${this.kind} is kept because it holds data. To start from the new image, rename the node`,
    ];
  }

  settings(host: Host): Settings {
    return new Settings().set("manager", host.systemd).set("unit", `${this.item.name}.service`)
      .set("place", this.directory).set("content", this.isScratch ? "scratch" : "data")
      .set("image", this.image).set("image_id", this.imageId);
  }

  /** Appends the step that creates the storage if necessary, and returns its key. */
  create(folder: ScriptFolder, after: string[]): string[] {
    if (!this.needsCreation && !folder.has("start_owed")) return [];
    const key = `make ${this.directory}`;
    new Step(key, this.item.id, `create the ${this.kind} of ${this.item.id} in "${this.directory}"`)
      .needingAll(after).gated("start").lasting()
      .fix("Provide an undamaged image, or free disk space; the agent retries automatically")
      .exec(folder.run(["make"]));
    return [key];
  }
}
