import {
  isEnvFile,
  joinPath,
  normalPath,
  parentOf,
  relativePath,
  shellQuote,
} from "../../base/mod.ts";
import type { Writable, YamlNode } from "../../yaml/mod.ts";
import { literal, readText, secretLabel, type TemplatePath } from "../draft/mod.ts";
import { rootOwnedWorkdir } from "./dockerfile.ts";
import { gitContextFix } from "./git_context.ts";
import { useSecret } from "./granted_files.ts";
import { usesOf } from "./load/mod.ts";
import type { KeyImports, ServiceImport } from "./service_import.ts";
import {
  entriesOf,
  get,
  ignore,
  isNull,
  isTrue,
  itemsOf,
  type Pair,
  peek,
  textOf,
} from "./tree.ts";
import { isMissing } from "./variable_uses.ts";
import { refuseMistypedSecrets } from "./mistyped_secrets.ts";

/** Build options that affect only the speed of a build or the metadata of its image. */
const minorBuildOptions =
  /^(cache_from|cache_to|no_cache_filter|tags|labels|provenance|sbom|platforms|isolation)$/;

export const imageKeys: KeyImports = {
  async image(service, value) {
    if (get(service.definition, "build")) return;
    if (peek(value) === "" && !usesOf(value).some(isMissing)) return ignore(value);
    // A service may run the image that another service builds.
    const builder = [...service.context.services.values()].find((each) =>
      get(each, "build") && peek(get(each, "image")) === peek(value)
    );
    if (builder) return await build(service, get(builder, "build")!);
    const place = service.set("image", qualifiedImage(service, value));
    noteUnpinnedImage(service, value, place);
    return place;
  },

  build,

  pull_policy(service, value) {
    const policy = textOf(value) ?? "";
    if (/^(build|missing|if_not_present|)$/.test(policy)) return;
    if (/^(always|never)$/.test(policy)) return service.set("pull", policy);
    if (!/^(daily|weekly|refresh|every_.+)$/.test(policy)) {
      return service.addNote("lost", value, `pull_policy "${policy}" is not supported`);
    }
    const place = service.set("pull", "always");
    const what =
      `the image is pulled whenever Khutulun restarts the container, instead of "${policy}"`;
    service.addNote("differs", value, what, { place });
    return place;
  },
};

/** Adds a note if an image has no pinned version, because hosts could then pull different images. */
export function noteUnpinnedImage(
  service: ServiceImport,
  value: YamlNode,
  place: TemplatePath,
): void {
  const last = (peek(value) ?? "").split("/").at(-1)!;
  if ((/[:@]/.test(last) && !last.endsWith(":latest")) || usesOf(value).some(isMissing)) return;
  const what = "the image has no pinned version, so hosts may pull different versions";
  service.addNote("decide", value, what, { place, key: "unpinned-image" });
}

/**
 * Returns a fully qualified image name. Compose defaults to Docker Hub, whereas podman searches any configured
 * registry. Only the tag may be an input, because the other parts determine whether the name needs the prefix.
 */
function qualifiedImage(service: ServiceImport, value: YamlNode): Writable {
  const text = peek(value) ?? "";
  const colon = text.indexOf(":", text.lastIndexOf("/") + 1);
  const lacksStart = usesOf(value).some((use) => use.start === 0 && isMissing(use));
  return service.context.inputs.text(
    value,
    (use) => isMissing(use) || (colon >= 0 && use.start > colon),
    lacksStart ? "" : missingPrefix(text),
  );
}

function missingPrefix(image: string): string {
  const parts = image.split("/");
  if (parts.length === 1) return "docker.io/library/";
  return /[.:]|^localhost$/.test(parts[0]) ? "" : "docker.io/";
}

async function build(service: ServiceImport, value: YamlNode): Promise<TemplatePath> {
  const folder = textOf(get(value, "context")) ?? service.context.folder;
  const file = await containerfileOf(service, value, folder);
  const unsupported = entriesOf(value).map(({ name }) => name).find((name) =>
    !/^(context|dockerfile|target|args|secrets|pull|no_cache|x-.*)$/.test(name) &&
    !minorBuildOptions.test(name)
  );
  const obstacle = unsupported !== undefined
    ? `"${unsupported}" is not supported`
    : !folder.startsWith("/")
    ? "its context is not a local folder"
    : await service.context.files.kind(folder) !== "directory"
    ? `there is no folder "${service.shown(folder)}"`
    : await service.context.files.kind(file) !== "file"
    ? `there is no file "${service.shown(file)}"`
    : undefined;
  if (obstacle !== undefined) return manualBuild(service, value, { folder, file }, obstacle);
  const target = get(value, "target");
  const args = new Map(
    argumentsOf(service, value).map(({ name, value }) => [name, service.text(value)]),
  );
  const platform = get(service.definition, "platform");
  const flags = ["pull", "no_cache"].filter((name) => isTrue(get(value, name)));
  const properties = {
    ...(target && { target: service.text(target) }),
    ...(args.size > 0 && { arguments: args }),
    ...(platform && { platform: service.text(platform) }),
    ...Object.fromEntries(flags.map((name) => [name, true])),
  };
  await addBuildSecrets(service, value);
  const hasOptions = Object.keys(properties).length > 0;
  service.addArtifact(
    file,
    platform || flags.length > 0 ? "Dockerfile" : hasOptions ? "Containerfile" : "File",
    hasOptions ? properties : undefined,
    "containerfile",
  );
  await refuseMistypedSecrets(service, folder);
  const exclude = await excludedFrom(service, folder, file);
  service.node.artifacts.set("context", {
    type: "Folder",
    file: parentOf(relativePath(service.context.options.folder, `${folder}/file`)) || ".",
    ...(exclude.length > 0 && { properties: { exclude } }),
  });
  const place = service.node.at("artifacts", "containerfile");
  // The image is named after its content.
  ignore(get(service.definition, "image"));
  for (const { name, at } of entriesOf(value).filter(({ name }) => minorBuildOptions.test(name))) {
    service.addNote("differs", at, "is not applied to the build", { place, item: name });
  }
  const workdir = rootOwnedWorkdir(
    new TextDecoder().decode(await service.context.files.read(file)),
  );
  if (workdir !== undefined) {
    const what =
      `if WORKDIR ${workdir} is new, it belongs to root instead of the Dockerfile's USER`;
    service.addNote("differs", get(value, "context") ?? value, what, {
      place,
      fix: 'Add "RUN true" after that WORKDIR',
    });
  }
  for (const item of flags) {
    const fix = "To build although no file has changed, deploy with --rebuild";
    service.addNote(
      "differs",
      get(value, item)!,
      "applies only if the build's inputs have changed",
      { place, item, fix },
    );
  }
  return place;
}

async function addBuildSecrets(service: ServiceImport, build: YamlNode): Promise<void> {
  for (const item of itemsOf(get(build, "secrets"))) {
    const at = get(item, "source") ?? item;
    const name = textOf(at)!;
    const id = literal(textOf(get(item, "target")) || name);
    // Docker ignores these keys in a build too.
    for (const key of ["uid", "gid", "mode"]) ignore(get(item, key));
    const { files, root, secrets } = service.context;
    const file = get(root, "secrets", name, "file");
    // After a typo, the real file would be uploaded with the context.
    if (file && !secrets.useFor(name) && await files.kind(peek(file)!) !== "file") {
      const fix = `Correct the path, or use a stored secret with --secret ${name}=SECRET`;
      service.addNote("lost", file, `the file of the build secret "${name}" is missing`, { fix });
    }
    await useSecret(service, { name, at }, (secret) => {
      service.node.map("build_secrets").set(id, secret);
      return service.node.at("properties", "build_secrets", id);
    }, () => service.node.at());
  }
}

/** Returns the path of the build file. As with podman-compose, a `Containerfile` stands in for a missing `Dockerfile`. */
async function containerfileOf(
  { context: { files } }: ServiceImport,
  build: YamlNode,
  folder: string,
): Promise<string> {
  const name = textOf(get(build, "dockerfile")) ?? "Dockerfile";
  const [given, other] = [name, "Containerfile"].map((it) => normalPath(joinPath(folder, it)));
  const isOther = name === "Dockerfile" && folder.startsWith("/") &&
    await files.kind(given) === undefined && await files.kind(other) === "file";
  return isOther ? other : given;
}

/**
 * Returns the patterns that keep files out of a build context: those of the build file's own ignore file, the compose files, whose
 * changes must not cause a build, and the files with secrets. The upload itself leaves out files that are named like `.env`.
 */
async function excludedFrom(
  { context: { files, passwords } }: ServiceImport,
  folder: string,
  containerfile: string,
): Promise<string[]> {
  const ignoreFile = `${containerfile}.dockerignore`;
  // The first pattern cancels the context's general ignore file, which this file replaces.
  const ignored = await files.kind(ignoreFile) === "file"
    ? `!**\n${await readText(files, ignoreFile, { allowEmpty: true })}`.split("\n")
      .filter((line) => line.trim() !== "" && !line.startsWith("#"))
    : [];
  const own = [...passwords.composeFiles, ...[...passwords.files].filter((it) => !isEnvFile(it))]
    .map((path) => relativePath(folder, files.absolute(path)))
    .filter((path) => !path.startsWith("../"))
    .map((path) => path.replaceAll(/[\\*?[\]]|^[!#]/g, "\\$&"));
  // In TOSCA, a leading "$" starts a function name.
  return [...ignored, ...new Set(own.sort())].map((pattern) => pattern.replace(/^\$/, "\\$&"));
}

/** Returns the build arguments that have a value. For the others, the defaults in the Containerfile apply. */
function argumentsOf(service: ServiceImport, build: YamlNode) {
  const all = entriesOf(get(build, "args"));
  for (const { name, value } of all) if (isNull(value)) service.context.inputs.exclude(name);
  return all.filter(({ value }) => !isNull(value));
}

/** Converts a `build` that cannot be uploaded, with a note on how to get a local context or to build the image manually. */
function manualBuild(
  service: ServiceImport,
  value: YamlNode,
  { folder, file }: { readonly folder: string; readonly file: string },
  reason: string,
): TemplatePath {
  const given = get(service.definition, "image");
  const name = `localhost/${secretLabel(`${service.context.options.project}-${service.name}`)}`;
  const image = peek(given);
  const target = peek(get(value, "target"));
  const isOwnFile = folder.startsWith("/") && file !== `${folder}/Dockerfile`;
  // Without a value, podman takes the argument from the shell, so the note does not show a password.
  const argumentText = ({ name, value }: Required<Pair>) =>
    service.context.passwords.suspectedUsesIn(value).length > 0 ? name : `${name}=${peek(value)}`;
  const words = [
    ...["podman", "build", "--tag", image ? missingPrefix(image) + image : name],
    ...isOwnFile ? ["--file", service.shown(file)] : [],
    ...target ? ["--target", target] : [],
    ...argumentsOf(service, value).flatMap((each) => ["--build-arg", argumentText(each)]),
    ...itemsOf(get(value, "secrets")).flatMap((
      it,
    ) => ["--secret", `id=${peek(get(it, "target") ?? get(it, "source"))},src=FILE`]),
    service.shown(folder),
  ];
  const place = service.set("image", given ? qualifiedImage(service, given) : `${name}:latest`);
  if (!given) service.set("pull", "never");
  const what = given
    ? `the image would be pulled instead of built: ${reason}`
    : `the image is not built: ${reason}`;
  const fix = gitContextFix(folder, service.name) ??
    `Build it on the hosts that run it: ${words.map(shellQuote).join(" ")}`;
  service.addNote("lost", value, what, { place, fix });
  return place;
}
