/** Adds the image of each container to an upload, for `--with-images` and `template pack`. The template's text is not changed. */
import { ProblemsError } from "../../api/mod.ts";
import {
  contextModeOf,
  fail,
  type FolderIndex,
  folderIndexName,
  folderKey,
  folderPatterns,
  folderType,
  hasErrors,
  type JsonObject,
  type PackedImage,
  parentOf,
} from "../../base/mod.ts";
import { flatten, hasType, imageSourceOf, type Vertex } from "../../clout/mod.ts";
import { compile, memoryFiles } from "../../tosca/mod.ts";
import { builtInProfiles, withProfiles } from "../commands/tosca/registered_profiles.ts";
import type { CliEnvironment, Scratch } from "../environment.ts";
import type { SourceUpload } from "../files/upload.ts";
import { uploadedFile, writeFile } from "../files/uploaded_content.ts";
import { finalIgnoreFile } from "../folders/build_context.ts";
import { type ChunkedFolder, digestOf } from "../folders/chunk_folder.ts";
import { type LocalBuild, LocalEngines } from "./local_engines.ts";
import { type ImageLayout, layoutOf } from "./oci_layout.ts";

export interface ImageOptions {
  /** Names the images that are built. */
  readonly service: string;
  readonly inputs: JsonObject;
  readonly platform?: string;
  readonly rebuild?: boolean;
  /** The secrets that come with the request: name to value in base64. */
  readonly secrets?: Readonly<Record<string, string>>;
}

const containerType = "org.khutulun:1.0::Container";
const buildFileNames = ["Containerfile", "Dockerfile"];

export async function addImages(
  env: CliEnvironment,
  source: SourceUpload,
  options: ImageOptions,
): Promise<SourceUpload> {
  const { inputs, platform, rebuild } = options;
  const listed = source.upload.files[folderIndexName];
  const index: FolderIndex = listed && "base64" in listed
    ? JSON.parse(new TextDecoder().decode(Uint8Array.fromBase64(listed.base64)))
    : { folders: {} };
  const folders = { ...index.folders };
  const images = new Map(Object.entries(index.images ?? {}));
  const layouts = new Map<string, ImageLayout>();
  let engines: LocalEngines | undefined;
  for (const vertex of await containersOf(env, source, inputs)) {
    const { name, artifacts, properties } = vertex;
    const hash = digestOfText(imageSourceOf(vertex));
    const known: readonly PackedImage[] = images.get(name) ?? [];
    if (artifacts.has("image") || known.some(({ source }) => source === hash)) continue;
    engines ??= await LocalEngines.find(env, platform);
    const build = buildOf(source, index, vertex, options);
    const key = build?.inputs ?? literal(vertex, "image", properties.get("image"));
    if (!layouts.has(key)) {
      const archive = build
        ? await engines.exportBuilt(name, build, rebuild)
        : await engines.exportNamed(key, properties.get("pull") !== "never");
      layouts.set(key, await layoutOf(`the image of ${name}`, archive));
    }
    const { folder: { digest }, architecture } = layouts.get(key)!;
    const folder = `.khutulun-images/${encodeURIComponent(name)}/${known.length}/image/`;
    folders[folder] = digest;
    images.set(name, [...known, { folder, source: hash, architecture }]);
  }
  if (layouts.size === 0) return source;
  const text = JSON.stringify(
    { folders, images: Object.fromEntries(images) } satisfies FolderIndex,
  );
  const file = { base64: new TextEncoder().encode(text).toBase64(), executable: false };
  return {
    ...source,
    buildFiles: undefined,
    upload: { ...source.upload, files: { ...source.upload.files, [folderIndexName]: file } },
    folders: [...source.folders ?? [], ...layouts.values().map(({ folder }) => folder)],
  };
}

/** Compiles the upload. A template without containers needs no inputs, so that it can be packed without them. */
async function containersOf(
  env: CliEnvironment,
  { upload, toLocalPaths }: SourceUpload,
  inputs: JsonObject,
): Promise<Vertex[]> {
  const contents = new Map(
    Object.entries(upload.files).flatMap(([path, file]) =>
      "base64" in file ? [[path, Uint8Array.fromBase64(file.base64)] as const] : []
    ),
  );
  const sources = { files: memoryFiles(contents), entry: upload.entry!, inputs };
  const profiles = await builtInProfiles(env);
  const { value, problems } = await withProfiles(env, { ...sources, profiles }, compile);
  if (value && !hasErrors(problems)) {
    return [...flatten(value).vertexes.values()].filter((each) => hasType(each, containerType));
  }
  const errors = problems.filter(({ severity }) => severity === "error");
  const mayHaveContainers = [...contents].some(([path, bytes]) =>
    /\.ya?ml$/.test(path) &&
    /\bContainer\b|\bprofile: *(?!["' ]|org\.khutulun:)|\bprofile: *["'](?!org\.khutulun:)/
      .test(new TextDecoder().decode(bytes))
  );
  if (!mayHaveContainers && errors.every(({ code }) => code === "TOSCA_INPUT")) return [];
  throw new ProblemsError(errors.map(toLocalPaths));
}

/** Describes the build that a host would run, from the uploaded files only. Returns `undefined` for an image that is pulled. */
function buildOf(
  source: SourceUpload,
  index: FolderIndex,
  vertex: Vertex,
  { platform: chosen, secrets = {}, service }: ImageOptions,
): LocalBuild | undefined {
  const containerfile = vertex.artifacts.get("containerfile");
  const context = contextOf(source, index, vertex);
  if (containerfile === undefined && context === undefined) return undefined;
  const [target, values] = ["target", "arguments"].map((it) => containerfile?.properties.get(it));
  const more = containerfile && hasType(containerfile, "org.khutulun:1.0::Dockerfile")
    ? containerfile.properties
    : undefined;
  const [platform, pull, noCache] = ["platform", "pull", "no_cache"].map((it) => more?.get(it));
  const options = [
    ...target ? [`--target=${literal(vertex, "target", target)}`] : [],
    ...[...values instanceof Map ? values : []]
      .map(([name, value]) => `--build-arg=${name}=${literal(vertex, "arguments", value)}`),
    ...platform && !chosen ? [`--platform=${literal(vertex, "platform", platform)}`] : [],
    ...noCache === true ? ["--no-cache"] : [],
  ];
  // Without a context, a build can copy the node's artifacts that are beside the Containerfile.
  const start = containerfile && !context ? parentOf(containerfile.file).replace(/.$/, "$&/") : "";
  const files = (context ? containerfile ? [containerfile] : [] : [...vertex.artifacts.values()])
    .map(({ file }) => file).filter((file) => file.startsWith(start) && !file.endsWith("/"));
  const digests = files.map((
    file,
  ) => [file.slice(start.length), uploadedFile(source, file).digest]);
  const name = `${service}-${vertex.name}`.toLowerCase().match(/[a-z0-9]+/g)?.join("-") ?? "image";
  return {
    tag: `localhost/khutulun-build/${name}:latest`,
    inputs: digestOfText(JSON.stringify([context?.digest, digests, options])),
    options,
    pulls: pull === true,
    secrets: buildSecretsOf(vertex, secrets),
    async prepare(scratch): Promise<string> {
      scratch.makeDirectory("context");
      if (context) await writeFolder(scratch, context);
      const placeOf = (file: string): string =>
        context ? "Containerfile" : `context/${file.slice(start.length)}`;
      for (const file of new Set(files)) {
        const content = uploadedFile(source, file);
        await writeFile(scratch, placeOf(file), content, content.executable ? 0o755 : 0o644);
      }
      const paths = new Set(context?.local?.entries.map(([, path]) => path));
      const file = containerfile
        ? placeOf(containerfile.file)
        : `context/${buildFileNames.find((each) => paths.has(each)) ?? buildFileNames[0]}`;
      // Docker does not read the final ignore file under its own name.
      if (paths.has(finalIgnoreFile) && containerfile) {
        scratch.append(
          `${file}.dockerignore`,
          await context!.local!.readPart(finalIgnoreFile, 0, Infinity),
          0o644,
        );
      }
      return file;
    },
  };
}

function buildSecretsOf(
  vertex: Vertex,
  values: Readonly<Record<string, string>>,
): LocalBuild["secrets"] {
  const names = vertex.properties.get("build_secrets");
  return [...names instanceof Map ? names : []].map(([id, name]) => {
    const secret = literal(vertex, "build_secrets", name);
    if (Object.hasOwn(values, secret)) return [id, Uint8Array.fromBase64(values[secret])];
    return fail("CLI_IMAGE", {
      what: `Cannot build the image of "${vertex.name}" on this machine`,
      why: `The build needs the secret "${secret}", whose value only the cluster has`,
      fix:
        "Let the cluster build the image, or take the secret from a file or variable of a compose project",
    });
  });
}

function contextOf(
  { folders = [] }: SourceUpload,
  index: FolderIndex,
  { name, artifacts }: Vertex,
): ChunkedFolder | undefined {
  const artifact = artifacts.get("context");
  if (artifact === undefined || !hasType(artifact, folderType)) return undefined;
  const exclude = artifact.properties.get("exclude");
  const patterns = folderPatterns("context", Array.isArray(exclude) ? exclude.map(String) : []);
  const digest = index.folders[folderKey(artifact.file, patterns)];
  return folders.find((each) => each.digest === digest && each.local) ?? fail("CLI_IMAGE", {
    what: `Cannot build the image of "${name}"`,
    why: `Its context "${artifact.file}" is not a folder on this machine`,
    fix: "Check the path of the artifact, and run the command on the template's source",
  });
}

async function writeFolder(scratch: Scratch, { local }: ChunkedFolder): Promise<void> {
  for (const entry of local!.entries) {
    const path = `context/${entry[1]}`;
    if (entry[0] === "directory") scratch.makeDirectory(path);
    else if (entry[0] === "link") scratch.link(path, entry[2]);
    else {
      const readPart = (offset: number, length: number) =>
        local!.readPart(entry[1], offset, length);
      await writeFile(scratch, path, { sizeBytes: entry[2], readPart }, 0o600);
    }
    if (entry[0] !== "link") scratch.setMode(path, contextModeOf(entry));
  }
}

function literal({ name }: Vertex, property: string, value: unknown): string {
  if (typeof value === "string") return value;
  fail("CLI_IMAGE", {
    what: `Cannot determine the image of "${name}"`,
    why: `"${property}" is not set, or is known only at run time`,
    fix: "Set the property to a fixed value or an input",
  });
}

function digestOfText(text: string): string {
  return digestOf(new TextEncoder().encode(text));
}
