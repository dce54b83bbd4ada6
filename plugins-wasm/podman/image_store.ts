/**
 * The plugin's side of the cluster's image store. The agent decides which image an item gets and which host builds it,
 * and passes the result in the property `image_store`. Without that property, each host pulls or builds by itself.
 */
import { Answer, Item, Json, parseJson } from "../../plugin-pdk/assemblyscript/mod";
import { probe } from "../_shared/probe";
import { noSuchImage } from "./image_facts";

/**
 * Loads an image from a directory: `load FORMAT DIRECTORY NAME`. Podman 4.3 names the image after the path, and rejects
 * a path with a capital letter. The script therefore pulls through a link, and then removes the link's name. That name
 * is derived from NAME, because podman finds the loaded image by name and several loads may run at once.
 */
const loading =
  'cd "$(mktemp -d)"; trap "rm -r $PWD" EXIT; link=$(echo "${3#*/}" | tr : .); ln -s "$2" "$link"; id=$(podman pull "$1:$link"); podman tag "$id" "$3"; podman untag "$id" "localhost/$link" 2>/dev/null || :';

/**
 * The export scripts write to their working directory, so that they cannot recreate the directory of a deleted service.
 * An image in Docker's format is not converted, because it would get another id and lose its health check.
 */
const exportingOci =
  'cd "$1"; exec podman save --quiet --format=oci-dir --uncompressed --output=. "$2"';
/** The push finds the saved layers, and adds only the original manifest and configuration. A build thus exports only its new layers. */
const exportingBuild =
  'cd "$1"; podman save --quiet --format=oci-dir --uncompressed --output=. "$2"; rm index.json; exec podman push --quiet --remove-signatures --format=v2s2 "$2" oci:.';
const exportingDocker = 'cd "$1"; exec podman push --quiet --remove-signatures "$2" dir:.';

/** An image that the agent offers from the store. */
export class StoredImage {
  readonly id: string;
  readonly path: string;
  readonly format: string;
  /** Whether this instance has run the image in its current revision, on any host. */
  readonly isExact: bool;
  /** Whether another replica runs the image. */
  readonly isOfReplica: bool;

  constructor(json: Json) {
    this.id = json.at("id").asText();
    this.path = json.at("path").asText();
    this.format = json.at("format").asText();
    this.isExact = json.booleanOr("isExact", false);
    this.isOfReplica = json.booleanOr("isOfReplica", false);
  }
}

export function storedImageOf(item: Item): StoredImage | null {
  const found = item.properties.objectOr("image_store").find("image");
  return found === null ? null : new StoredImage(found);
}

/** Returns the key by which the agent recognises the step `buildStep` or `loadStep`, or an empty string. */
export function storeStepKey(item: Item, step: string): string {
  return item.properties.objectOr("image_store").textOr(step, "");
}

export function loadCommand(format: string, directory: string, name: string): string[] {
  return ["sh", "-ec", loading, "load", format, directory, name];
}

/** Describes a local image, and the command that exports it to `directory`. The answer is empty if the image is missing. */
export function describeExport(
  item: Item,
  image: string,
  directory: string,
  isBuilt: bool = false,
): Answer {
  const answer = new Answer(item.id);
  const format = "{{.Id}} {{.ManifestType}} {{.Size}} {{json .RootFS.Layers}}";
  const result = probe(["podman", "image", "inspect", "--format", format, image], noSuchImage);
  const words = result.stdout.trim().split(" ");
  if (!result.isOk || words.length != 4) return answer;
  const hasOciManifest = words[1].includes(".oci.");
  const isOci = hasOciManifest || isBuilt;
  const blobs = isOci ? "blobs/sha256/" : "";
  const listed = parseJson(words[3]);
  const digests: string[] = listed.isNull ? [] : listed.asTexts();
  const layers: string[] = [];
  for (let i = 0; i < digests.length; i++) layers.push(blobs + digests[i].replace("sha256:", ""));
  const data = Json.object().setText("id", words[0]).setText("format", isOci ? "oci" : "dir")
    .set("sizeBytes", Json.number(parseFloat(words[2]))).set("layers", Json.texts(layers))
    .setText("config", blobs + words[0]).set("skipsLayers", Json.boolean(isOci));
  const script = hasOciManifest ? exportingOci : isBuilt ? exportingBuild : exportingDocker;
  return answer.data(data)
    .command(["sh", "-ec", script, "export", directory, words[0]], Json.object(), "");
}
