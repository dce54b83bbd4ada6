import type { Pair } from "../compose/mod.ts";
import { text } from "./quadlet.ts";
import type { UnitFile, UnitReader } from "./unit_file.ts";

/** Resolves a container's `Image=`, which is an image name or a reference to an `.image` or `.build` quadlet. */
export async function imageOf(reader: UnitReader, unit: UnitFile): Promise<readonly Pair[]> {
  const image = unit.last("Container", "Image");
  if (!image) return [];
  const [, stem, kind] = /^(.*)\.(image|build)$/.exec(image.value) ?? [];
  const other = stem === undefined ? undefined : await reader.beside(unit.path, image.value);
  if (kind === "build") {
    return [{ name: "Build", at: image.at, value: text(buildCommand(other, stem), image.at) }];
  }
  const found = other?.last("Image", "Image") ?? image;
  return [{ name: "Image", at: found.at, value: text(found.value, found.at) }];
}

function buildCommand(unit: UnitFile | undefined, stem: string): string {
  const value = (key: string) => unit?.last("Build", key)?.value;
  const file = value("File");
  const folder = value("SetWorkingDirectory");
  return [
    `podman build --tag ${value("ImageTag") ?? `localhost/${stem}:latest`}`,
    ...file ? [`--file ${file}`] : [],
    folder === undefined || folder === "unit" ? "." : folder,
  ].join(" ");
}
