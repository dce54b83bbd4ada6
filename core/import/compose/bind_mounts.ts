/**
 * Converts bind mounts. An absolute path refers to the container's host. A relative path refers to the user's project
 * folder, which the host may not have: small files are shipped, and other content is reported.
 */
import { composeNoteKeys, message, shellQuote, suggest } from "../../base/mod.ts";
import type { YamlNode } from "../../yaml/mod.ts";
import { literal, type NodeDraft, type TemplatePath } from "../draft/mod.ts";
import type { ImportFiles } from "../draft/sources.ts";
import { isDeployedAsData, isDeployedFolder } from "./deployed_folders.ts";
import {
  bindMountsOf,
  contains,
  dataFolder,
  hostPath,
  isHidden,
  localPath,
  looksLikeFile,
  mountHostFile,
  writtenPath,
} from "./host_paths.ts";
import { usesOf } from "./load/mod.ts";
import {
  addMountOptions,
  type BindMount,
  type Mount,
  mountDirectory,
  mountUnmanaged,
} from "./mounts.ts";
import type { ServiceImport } from "./service_import.ts";
import { listSmallFolder, readIfText, shipFile, shippedLimits } from "./shipped_files.ts";
import { textOf } from "./tree.ts";

/** System paths of a host. They are not service data, and must never be copied to another host. */
const systemPath =
  /^\/($|(proc|sys|dev|run|etc|usr|lib|lib64|bin|sbin|boot|tmp|var\/(run|log|lock|lib\/docker|cache))(\/|$))/;
const hostSettingsFile = /^\/etc\/(localtime|timezone|machine-id|os-release)$/;
const engineSocket = /(docker|podman)\.sock$/;
/** Names of files that programs typically write to. */
const dataFile = /\.(db|sqlite3?|log|pid)$|acme\.json$/i;
/** Names of folders that programs typically write to. */
const dataFolderName =
  /(^|[/_.-])(\w*data|db|database|storage|uploads?|state|logs?|backups?|media|cache|var\/lib)($|[/_.-])/i;

export async function mountBind(service: ServiceImport, mount: BindMount): Promise<TemplatePath> {
  const { files, options } = service.context;
  if (!textOf(mount.source)) {
    const what = `the mount at ${mount.target} has no source`;
    service.addNote("lost", mount.source, what, { fix: "Set the variable in the source" });
    return service.node.at();
  }
  const path = localPath(service.context, mount.source);
  const written = writtenPath(mount.source);
  if (engineSocket.test(path)) return mountEngineSocket(service, mount.source, mount);
  const isAbsolute = written.startsWith("/");
  if (isAbsolute && hostSettingsFile.test(path)) {
    return hostFile(service, { ...mount, isReadOnly: true }, path);
  }
  const isPropagated = mount.options.some((each) => /^r?(shared|slave)$/.test(each));
  if (isAbsolute && (systemPath.test(path) || isPropagated)) {
    return mountUnmanaged(service, mount, path);
  }
  const kind = await mountKind(files, path);
  const there = hostPath(service.context, mount.source);
  const isFile = kind === "file" ||
    (kind === undefined && looksLikeFile.test(path) &&
      !await isDeployedFolder(service.context, there));
  const isInPlace = options.inPlace && path.startsWith("/");
  if (isAbsolute || (isInPlace && (kind !== undefined || !isFile))) {
    return isFile ? hostFile(service, mount, path) : hostDirectory(service, mount, path);
  }
  if (kind === "file") return await projectFile(service, mount, path);
  if (!isFile) return await projectFolder(service, mount, path);
  const place = hostFile(service, mount, there);
  const what = `is missing: the container mounts ${there} from its host`;
  service.addNote("decide", mount.source, what, { place, item: written, key: "missing-file" });
  return place;
}

/** Replaces a mount of the Docker socket with podman's socket, and warns that it grants root access. */
export function mountEngineSocket(
  service: ServiceImport,
  at: YamlNode,
  mount: Mount,
): TemplatePath {
  const place = mountUnmanaged(service, mount, "/run/podman/podman.sock");
  const what =
    "the container controls the container engine as root, and gets podman's socket instead of Docker's";
  const fix = "To allow this: systemctl enable --now podman.socket";
  service.addNote("decide", at, what, { place, fix, key: "engine-socket" });
  return place;
}

function hostFile(service: ServiceImport, mount: Mount, path: string): TemplatePath {
  if (!mount.isReadOnly) return mountUnmanaged(service, mount, path);
  addMountOptions(service, mount.target, mount.options);
  return mountHostFile(service, path, mount.target);
}

/** Mounts a `Directory` node with a fixed path. */
function hostDirectory(service: ServiceImport, mount: BindMount, path: string): TemplatePath {
  const options = becomesVolume(service, mount) ? [...mount.options, "nocopy"] : mount.options;
  return mountDirectory(service, { ...mount, options }, directoryNode(service, mount, path));
}

/** Returns the `Directory` node for a path of the host, creating the node on first use. */
function directoryNode(service: ServiceImport, mount: BindMount, path: string): NodeDraft {
  const { directories, directoryNames, draft } = service.context;
  const parts = nameSource(mount.source).toLowerCase().split("/");
  const inside = mount.target.split("/").findLast((part) => part !== "") ?? "files";
  const name = directoryNames.nameOf({
    kind: "path",
    source: path,
    preferred: parts.findLast((part) => !/^[.~]*$/.test(part)) ?? "files",
    fallback: `${service.name}-${inside}`,
  });
  let node = directories.get(`path ${path}`);
  if (!node) {
    node = draft.node(name, "Directory");
    if (!becomesVolume(service, mount)) node.properties.set("path", literal(path));
    node.properties.set("keep", true);
    directories.set(`path ${path}`, node);
  }
  if (!mount.isReadOnly) node.properties.set("single_copy", true);
  return node;
}

/** A confined namespace has no host paths, so a folder of the project becomes a volume. Two volumes could not share nested folders. */
function becomesVolume({ context }: ServiceImport, { source }: BindMount): boolean {
  const path = localPath(context, source);
  return context.options.isConfined === true && hostPath(context, source) !== path &&
    !bindMountsOf(context).map((each) => localPath(context, each.source)).some((other) =>
      other !== path && contains(other, path)
    );
}

/** Returns the text from which a directory's node name is derived. In an absolute path, variables appear by name. */
function nameSource(source: YamlNode): string {
  const written = writtenPath(source);
  if (!written.startsWith("/")) return written.replaceAll("\\", "/");
  return usesOf(source).filter(({ isPartial }) => !isPartial).reduceRight(
    (text, { name, start, end }) => text.slice(0, start) + name + text.slice(end),
    written,
  );
}

async function projectFile(
  service: ServiceImport,
  mount: BindMount,
  path: string,
): Promise<TemplatePath> {
  const { source, target, isReadOnly } = mount;
  if (await isWriter(service, path, isReadOnly) || await isShared(service, path, false)) {
    const there = hostPath(service.context, source);
    const place = hostFile(service, mount, there);
    const copy = `install -D -m 600 ${shellQuote(service.shown(path))} ${shellQuote(there)}`;
    if (there !== path) noteHostData(service, mount, place, there, copy);
    return place;
  }
  const place = await shipFile(service, source, path, target);
  addMountOptions(service, target, shippedOptions(mount));
  if (!isReadOnly) {
    const what = "is mounted read-only, because the container gets a copy";
    const fix = 'If the program writes to the file, use --in-place; otherwise add ":ro"';
    const item = writtenPath(source);
    service.addNote("differs", source, what, { place, item, fix, key: "read-only-file" });
  }
  return place;
}

/** The podman plugin sets the SELinux labels of shipped files itself. */
function shippedOptions({ options }: Mount): readonly string[] {
  return options.filter((each) => !/^z$/i.test(each));
}

async function projectFolder(
  service: ServiceImport,
  mount: BindMount,
  path: string,
): Promise<TemplatePath> {
  const { files, folder } = service.context;
  const { source, target, isReadOnly } = mount;
  const item = writtenPath(source);
  const there = hostPath(service.context, source);
  const isVolume = becomesVolume(service, mount);
  const home = (): string => isVolume ? "in a volume" : `under /srv/${dataFolder(service.context)}`;
  const hasProject = contains(path, folder);
  const names = hasProject ? undefined : await listSmallFolder(files, path);
  const isData = (): Promise<boolean> =>
    isDeployedAsData(service.context, {
      localPath: path,
      location: isVolume
        ? { directory: directoryNode(service, mount, there).name }
        : { path: there },
    });
  const isShipped = names !== undefined && names.length > 0 &&
    !await isShared(service, path, !isReadOnly) &&
    (isReadOnly ||
      (there !== path && await isConfiguration(service, mount, path, names) && !await isData()));
  if (isShipped) {
    // The mount hides the image's own files in that folder, as the original mount does.
    const place = isReadOnly
      ? service.node.addArguments("--tmpfs", literal(`${target}:ro,notmpcopyup,mode=755`))
      : hostDirectory(service, mount, there);
    for (const name of names.filter((each) => !isHidden(service.definition, target, each))) {
      await shipFile(service, source, `${path}/${name}`, `${target}/${name}`);
      addMountOptions(service, `${target}/${name}`, shippedOptions(mount));
    }
    const what = isReadOnly
      ? "is copied to the host, so changes take effect at the next deploy"
      : `is copied to the host with read-only files, and new files are stored ${home()}`;
    const fix = isReadOnly ? undefined : "If the program changes these files, use --in-place";
    service.addNote("differs", source, what, { place, item, fix, key: "copied-folder" });
    return place;
  }
  const place = hostDirectory(service, mount, there);
  if (there === path) {
    const what = "is not copied: the container mounts the same path on its host";
    service.addNote("differs", source, what, { place, item, key: "host-folder" });
  } else if (names?.length === 0) {
    const what = `is now ${home()}${isVolume ? "" : "; --in-place keeps the current path"}`;
    service.addNote("differs", source, what, { place, item, key: "moved-folder" });
  } else if (await isData()) {
    const what = `${item} holds the service's data, so its local files are not deployed`;
    const fix = names === undefined
      ? message(
        'To replace the data, copy the files to the directory that "',
        suggest("data list"),
        '" shows',
      )
      : 'To deploy the local files instead of the data, add ":ro" to each mount of the folder';
    service.addNote("differs", source, what, { place, fix, key: composeNoteKeys.localData });
  } else if (isVolume) {
    const fix = message(
      "Copy code into the image. Import data after the deploy, with: ",
      suggest("service exec --one-off"),
    );
    service.addNote(
      "lost",
      source,
      `${item} is not copied: the container gets an empty volume instead`,
      { place, fix, key: composeNoteKeys.localData },
    );
  } else {
    const [from, to] = [shellQuote(`${service.shown(path)}/.`), shellQuote(there)];
    noteHostData(service, mount, place, there, `mkdir -p ${to}; cp -a ${from} ${to}`);
  }
  return place;
}

/** Adds the blocking note for existing data that the container would not see. */
function noteHostData(
  service: ServiceImport,
  { source }: BindMount,
  place: TemplatePath,
  there: string,
  copy: string,
): void {
  const what = `${
    writtenPath(source)
  } is not copied: the container mounts ${there} from its host instead`;
  const fix = `To keep the current path, use --in-place. Or copy the data to that host: ${copy}`;
  service.addNote("lost", source, what, { place, fix, key: composeNoteKeys.localData });
}

/** Guesses whether a writable folder holds only configuration. */
async function isConfiguration(
  service: ServiceImport,
  { target }: BindMount,
  path: string,
  names: readonly string[],
): Promise<boolean> {
  if ([path.split("/").at(-1)!, target].some((each) => dataFolderName.test(each))) return false;
  for (const name of names) {
    if (dataFile.test(name)) return false;
    const text = await readIfText(service.context.files, `${path}/${name}`, shippedLimits.bytesMax);
    if (text === undefined) return false;
  }
  return true;
}

/** Whether a container can write through a mount. A file is copied and becomes read-only, unless it is named like data. */
async function isWriter(
  { context }: ServiceImport,
  path: string,
  isReadOnly: boolean,
): Promise<boolean> {
  return !isReadOnly && (dataFile.test(path) || await mountKind(context.files, path) !== "file");
}

/**
 * Whether a writer and a reader mount the same path, or one mounts a parent folder of the other's path. A copy would miss
 * the writes. `writes` is the role of the mount at `path`.
 */
async function isShared(service: ServiceImport, path: string, writes: boolean): Promise<boolean> {
  for (const { source, isReadOnly } of bindMountsOf(service.context)) {
    const other = localPath(service.context, source);
    // A mount such as `/:/host` contains the project folder only by coincidence.
    const isRelated = writtenPath(source).startsWith("/")
      ? contains(path, other)
      : contains(path, other) || contains(other, path);
    if (isRelated && await isWriter(service, other, isReadOnly) !== writes) return true;
  }
  return false;
}

/** A container can mount a path that this user cannot reach. Such a path is not uploaded, and stays a path of the host. */
function mountKind(files: ImportFiles, path: string): ReturnType<ImportFiles["kind"]> {
  return files.kind(path).catch(() => undefined);
}
