/** Resolves `Image=`, which is an image name or a reference to an `.image` or `.build` quadlet. */
import { parentOf, shellQuote } from "../../base/mod.ts";
import type { YamlScalar } from "../../yaml/mod.ts";
import { scalarAt, scalarText } from "../compose/mod.ts";
import type { Fields } from "./model_nodes.ts";
import type { QuadletSection } from "./quadlet_section.ts";
import type { Setting } from "./unit_syntax.ts";

/** Returns the key `Image` of `quadletKeys`, and a pull policy if the image is not in a registry. */
export async function imageFields(section: QuadletSection): Promise<Fields> {
  const [setting] = section.read("Image", "single");
  if (!setting) return {};
  const { name, isLocal } = await resolveImage(section, setting, setting.value);
  return {
    Image: section.expand(setting, name),
    ...isLocal && { pull_policy: scalarAt("never", setting.at) },
  };
}

/** Returns the name that the generator puts in place of `reference`, before systemd expands it. */
export async function resolveImage(
  section: QuadletSection,
  setting: Setting,
  reference: string,
): Promise<{ readonly name: string; readonly isLocal?: boolean }> {
  const other = /\.(image|build)$/.test(reference) && await section.open(setting, reference);
  if (!other) return { name: reference };
  const [tag] = other.read("ImageTag", other.unit.type === "build" ? "lines" : "single");
  if (other.unit.type === "build") {
    const name = tag?.value ?? `localhost/${other.unit.name}:latest`;
    const fix = `Build it on the hosts that run it: ${buildCommand(other, name)}`;
    section.addNote("decide", setting, "the image is built by a separate .build quadlet", fix);
    return { name, isLocal: true };
  }
  const [image] = other.read("Image", "single");
  if (!image) section.addNote("lost", setting, `${reference} has no Image=`);
  if (!image || !tag) return { name: image?.value ?? reference };
  const fix = `Pull it on the hosts that run it: podman pull ${shellQuote(image.value)}`;
  section.addNote("decide", setting, `${reference} gets the image under a different name`, fix);
  return { name: tag.value, isLocal: true };
}

/** Returns the `podman build` command of a `.build` quadlet. */
function buildCommand(build: QuadletSection, defaultTag: string): string {
  const texts = (values: readonly YamlScalar[]) => values.map(scalarText);
  const tags = texts(build.values("ImageTag", "lines"));
  const [file] = texts(build.values("File", "single"));
  const [given = "unit"] = texts(build.values("SetWorkingDirectory", "single"));
  const isUrl = (path: string) => /^(https?|git):\/\//.test(path);
  const absolute = (path: string) => isUrl(path) ? path : build.absolute(path);
  const context = build.unit.last("Service", "WorkingDirectory")?.value ??
    (/^file$/i.test(given) && file
      ? parentOf(absolute(file))
      : absolute(/^unit$/i.test(given) ? "." : given));
  return [
    ...["podman", "build"],
    ...(tags.length > 0 ? tags : [defaultTag]).flatMap((tag) => ["--tag", tag]),
    ...file ? ["--file", absolute(file)] : [],
    ...texts(build.values("Target", "single")).flatMap((target) => ["--target", target]),
    ...texts(build.values("PodmanArgs", "arguments")),
    context,
  ].map(shellQuote).join(" ");
}
