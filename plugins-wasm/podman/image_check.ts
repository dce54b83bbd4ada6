/**
 * The allow-list for the images of a confined namespace. Podman and the OCI runtime take settings from an image, which would override
 * the options of `podman run`. See `docs/design/confinement.md`.
 *
 * The check is one shell script, so that a step, a unit without an agent and a build all apply the same list.
 */
import { exec, Item } from "../../plugin-pdk/assemblyscript/mod";
import { failProbe } from "../_shared/probe";
import { ContainerFile } from "./container_file";

/** The prefixes of annotations that only describe an image. Names without a dot are also allowed, because no runtime reads them. */
const descriptivePrefixes = [
  "org.opencontainers.image",
  "org.label-schema",
  "com.docker",
  "vnd.docker",
  "moby.buildkit",
  "com.redhat",
  "com.vmware",
  "dev.chainguard",
  "io.artifacthub",
  "io.buildah",
  "io.buildpacks",
  "io.k8s",
  "io.openshift",
];

/** Prints each image's name, annotations and labels, and its variables without a value, which podman copies from its own environment. */
const format = "image {{println .ID}}{{range .RepoDigests}}image {{println .}}{{end}}" +
  "{{range .RepoTags}}image {{println .}}{{end}}" +
  "{{range $key, $_ := .Annotations}}annotation {{println (printf `%q` $key)}}{{end}}" +
  "{{range $key, $_ := .Labels}}label {{println (printf `%q` $key)}}{{end}}" +
  "{{range .Config.Env}}{{if eq (len (split . `=`)) 1}}inherited variable {{println (printf `%q` .)}}{{end}}{{end}}";

/** The exit code for a refused image. Any other failure means that the check could not run. */
const refusedExit: i32 = 65;

const scriptName = "check-image";

/**
 * `check-image NAME IMAGE...` calls an image NAME in its message, unless NAME is empty. Any label is allowed outside podman's own
 * namespaces. Within them, only the label that reduces the capabilities is allowed.
 */
export const checkingImages: string =
  `name=$1; shift; parts=$(podman image inspect --format '${format}' "$@"); ` +
  'printf "%s\\n" "$parts" | while read -r part; do case $part in image?*) image=${name:-${part#image }}; continue;; ' +
  `${
    descriptivePrefixes.map<string>((each: string): string => `annotation??${each}.*`).join("|")
  }|label??io.containers.capabilities?) continue;; ` +
  'annotation*.*|label??io.containers.*|label??PODMAN_*) ;; annotation*|label*|"") continue;; esac; ' +
  `echo "Error: The image $image has the $part, which a confined namespace does not allow" >&2; exit ${refusedExit}; done`;

export const refusalFix =
  "Remove the refused setting from the image or use another image, and deploy again";

export function isConfined(item: Item): bool {
  return item.properties.has("namespace_slice");
}

/** Returns the command that checks a local image. `name` is the image's name for users. */
export function checkCommand(image: string, name: string = image): string[] {
  return ["sh", "-ec", checkingImages, scriptName, name, image];
}

/** Returns the prefix for a command that runs only if the image passes the check. */
export function checkPrefix(image: string): string[] {
  const script = `sh -ec "$1" "$0" "$2" "$2"; shift 2; exec "$@"`;
  return ["/bin/sh", "-ec", script, scriptName, checkingImages, image];
}

/** Whether an existing unit checks its image before each start. Units of version 0.2 do not. */
export function hasCheck(form: ContainerFile): bool {
  return form.text.includes(`" ${scriptName} `);
}

/** The results of this plugin call's checks, by image. */
const refusals = new Map<string, string>();

/** Checks a local image now. Returns the reason for its refusal, or an empty string. */
export function refusalOf(image: string, name: string): string {
  if (!refusals.has(image)) {
    // The manifest allows this name while planning, and the other name in a step.
    const result = exec(["sh", "-ec", checkingImages, "observe-image", name, image]);
    if (!result.isOk && result.exit != refusedExit) {
      failProbe(["podman", "image", "inspect"], result);
    }
    const lines = result.stderr.trim().split("\n");
    refusals.set(image, result.isOk ? "" : lines[lines.length - 1].replace("Error: ", ""));
  }
  return refusals.get(image);
}
