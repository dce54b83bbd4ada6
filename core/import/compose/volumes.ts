import { shellQuote } from "../../base/mod.ts";
import type { Writable, YamlNode } from "../../yaml/mod.ts";
import { literal, type NodeDraft, type TemplatePath } from "../draft/mod.ts";
import { splitOutside } from "./segments.ts";
import type { KeyImports, ServiceImport } from "./service_import.ts";
import { get, isTrue, itemsOf, textOf } from "./tree.ts";
import { volumeNode } from "./named_volume.ts";
import { hostPath, looksLikeFile, noteMovedDirectory } from "./host_paths.ts";

/** A mount of a compose service. The strings may contain variables. */
interface Mount {
  readonly kind?: string;
  readonly source: string;
  readonly target: string;
  readonly options: readonly string[];
}

export const volumeKeys: KeyImports = {
  async volumes(service, value) {
    const places: TemplatePath[] = [];
    for (const item of itemsOf(value)) {
      const place = await mount(service, item, mountOf(item));
      service.context.draft.recordOrigin(item, place);
      places.push(place);
    }
    return places[0];
  },
};

function mountOf(item: YamlNode): Mount {
  if (item.kind === "map") {
    return {
      kind: textOf(item.get("type")),
      source: textOf(item.get("source")) ?? textOf(item.get("src")) ?? "",
      target: textOf(item.get("target")) ?? textOf(item.get("destination")) ?? "",
      options: isTrue(item.get("read_only")) ? ["ro"] : [],
    };
  }
  // A Windows path contains a colon (`C:\\data:/data`). Treat it as a folder next to the compose file.
  const text = (textOf(item) ?? "").replace(
    /^[A-Za-z]:[\\/]+([^:]*)(?=:)/,
    (_, path) => `./${path.replaceAll("\\", "/")}`,
  );
  const parts = splitOutside(text, ":");
  const [source, target, options = ""] = parts.length === 1 ? ["", parts[0]] : parts;
  return { source, target, options: options.split(",").filter((each) => each !== "") };
}

/** System paths of a host. They are not service data, and must never be copied to another host. */
const systemPath =
  /^\/($|(proc|sys|dev|run|etc|usr|lib|lib64|bin|sbin|boot|tmp|var\/(run|log|lock|lib\/docker|cache))(\/|$))/;
const engineSocket = /(docker|podman)\.sock$/;

async function mount(
  service: ServiceImport,
  item: YamlNode,
  mounted: Mount,
): Promise<TemplatePath> {
  const { source, target, options } = mounted;
  const { variables } = service.context;
  const now = variables.evaluate(source);
  if (mounted.kind === "tmpfs") {
    return service.node.addArguments("--tmpfs", variables.text(target, item));
  }
  if (engineSocket.test(now ?? "")) return mountEngineSocket(service, item, target);
  if (now === undefined) return directory(service, item, mounted, variables.text(source, item));
  if (now !== "" && !/^[./~]/.test(now)) {
    return mountDirectory(service, item, mounted, volumeNode(service, item, now));
  }
  if (now === "") return anonymous(service, item, mounted);
  if (!now.startsWith("/")) return await relativeMount(service, item, mounted, now);
  if (/^\/etc\/(localtime|timezone|machine-id|os-release)$/.test(now)) {
    return file(service, item, mounted, now);
  }
  const propagation = options.find((each) => /^r?(shared|slave)$/.test(each));
  if (!systemPath.test(now) && !propagation) {
    return directory(service, item, mounted, variables.text(source, item));
  }
  const words = [source, target, ...(options.length > 0 ? [options.join(",")] : [])];
  return service.node.addArguments("--volume", variables.text(words.join(":"), item));
}

/** Replaces a mount of the Docker socket with podman's socket, and warns that it grants root access. */
function mountEngineSocket(service: ServiceImport, item: YamlNode, target: string): TemplatePath {
  const place = service.node.addArguments("--volume", `/run/podman/podman.sock:${target}`);
  service.addNote(
    "decide",
    item,
    "the container controls the container engine as root, and gets podman's socket instead of Docker's",
    {
      place,
      fix: "To allow this: systemctl enable --now podman.socket",
    },
  );
  return place;
}

/** Converts an anonymous volume to a `Directory` node that only this container uses. */
function anonymous(service: ServiceImport, item: YamlNode, mounted: Mount): TemplatePath {
  const name = mounted.target.split("/").filter((part) => part !== "").at(-1) ?? "data";
  const node = service.context.draft.node(
    service.context.draft.freeName(`${service.name}-${name}`),
    "Directory",
  );
  return mountDirectory(service, item, mounted, node);
}

/**
 * Converts a bind mount with a relative path. A file is uploaded with the template; a folder gets a fixed path on the
 * host.
 */
async function relativeMount(
  service: ServiceImport,
  item: YamlNode,
  mounted: Mount,
  source: string,
): Promise<TemplatePath> {
  const { inPlace } = service.context.options;
  const isHome = source.startsWith("~");
  const path = isHome ? source : service.path(source, item);
  const kind = isHome ? undefined : await service.context.files.kind(path);
  if (kind === "file" && (!inPlace || writableFile.test(path))) {
    const artifactsBefore = service.node.artifacts.size;
    const place = file(service, item, mounted, path);
    if (
      service.node.artifacts.size > artifactsBefore && await service.context.files.isPrivate?.(path)
    ) {
      service.addNote(
        "differs",
        item,
        "is private here, but every user in the container can read it",
        {
          place,
          item: path,
          fix: "To let only root read it, change the type of its artifact to PrivateFile",
        },
      );
    }
    return place;
  }
  const there = hostPath(service.context, path);
  if (kind === "file") return fileOf(service, mounted, there);
  if (kind === undefined && looksLikeFile.test(source)) {
    const place = fileOf(service, mounted, there);
    const what = `is missing: the container mounts ${there} from its host`;
    service.addNote("decide", item, what, { place, item: source });
    return place;
  }
  const place = directory(service, item, mounted, literal(there), source);
  if (!inPlace || isHome) await noteMovedDirectory(service, item, source, path, there);
  return place;
}

/** Names of files that programs typically write to. */
const writableFile = /\.(db|sqlite3?|log|pid)$|acme\.json$/i;

function file(service: ServiceImport, item: YamlNode, mounted: Mount, path: string): TemplatePath {
  const isOfHost = path.startsWith("/") && systemPath.test(path);
  if (!isOfHost && writableFile.test(path) && !mounted.options.includes("ro")) {
    return mountWritableFile(service, item, mounted, path);
  }
  const name = isOfHost ? path : service.addArtifact(path);
  const source = name ?? service.context.files.absolute(path);
  const place = fileOf(service, mounted, source);
  if (name === undefined) {
    service.addNote(
      "decide",
      item,
      `has the same name as another file of this container, so it cannot be uploaded: the host must provide ${source}`,
      {
        place,
        item: path,
      },
    );
  }
  return place;
}

/** Mounts a writable file from a host path, because uploaded artifacts are read-only. */
function mountWritableFile(
  service: ServiceImport,
  item: YamlNode,
  { target }: Mount,
  path: string,
): TemplatePath {
  const { options, variables } = service.context;
  const there = hostPath(service.context, path);
  const place = service.node.addArguments("--volume", variables.text(`${there}:${target}`, item));
  if (!options.inPlace) {
    service.addNote(
      "differs",
      item,
      `is now the host file ${there}; --in-place keeps the current path`,
      {
        place,
        item: path,
        fix: `Copy it: install -D -m 600 ${shellQuote(path)} ${shellQuote(there)}`,
      },
    );
  }
  return place;
}

function fileOf(service: ServiceImport, { target }: Mount, source: string): TemplatePath {
  const path = literal(service.context.variables.evaluate(target) ?? target);
  service.node.map("files").set(path, literal(source));
  return service.node.at("properties", "files", path);
}

/** Mounts a host directory whose path is a literal or an input. */
function directory(
  service: ServiceImport,
  item: YamlNode,
  mounted: Mount,
  path: Writable,
  source = mounted.source,
): TemplatePath {
  const { directories, draft } = service.context;
  const key = `path ${typeof path === "string" ? path : JSON.stringify(path)}`;
  let node = directories.get(key);
  if (!node) {
    const parts = source.replaceAll(/\$\{?(\w+)[^}/]*\}?/g, "$1").toLowerCase().split("/")
      .filter((part) => !/^[.~]*$/.test(part));
    const last = parts.at(-1) ?? "files";
    const inside = mounted.target.split("/").findLast((part) => part !== "") ?? "files";
    node = draft.node(draft.freeName(last, `${service.name}-${inside}`), "Directory");
    node.properties.set("path", path).set("keep", true);
    directories.set(key, node);
  }
  return mountDirectory(service, item, mounted, node);
}

function mountDirectory(
  service: ServiceImport,
  item: YamlNode,
  { target, options }: Mount,
  node: NodeDraft,
): TemplatePath {
  const inside = service.context.variables.text(target, item);
  const subpath = get(item, "volume", "subpath");
  if (subpath) {
    service.addNote(
      "lost",
      subpath,
      "volume subpaths are not supported: the whole volume is mounted",
    );
  }
  service.node.require("directory", node.name, {
    ...(inside !== node.properties.get("path") && { inside }),
    ...(options.includes("ro") && { read_only: true }),
  });
  return node.at();
}
