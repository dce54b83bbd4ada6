import { shellQuote } from "../../base/mod.ts";
import type { Writable, YamlNode } from "../../yaml/mod.ts";
import { literal, type NodeDraft, type Place } from "../draft/mod.ts";
import { splitOutside } from "./pieces.ts";
import type { KeyImports, Service } from "./service.ts";
import { get, isTrue, itemsOf, textOf } from "./tree.ts";
import { volumeNode } from "./named_volume.ts";
import { looksLikeFile, placeOnHost, sayMoved } from "./place_on_host.ts";

/** A mount of a compose service. The strings may contain variables. */
interface Mount {
  readonly kind?: string;
  readonly source: string;
  readonly target: string;
  readonly options: readonly string[];
}

export const volumeKeys: KeyImports = {
  async volumes(it, value) {
    const places: Place[] = [];
    for (const item of itemsOf(value)) {
      const place = await mount(it, item, mountOf(item));
      it.whole.draft.became(item, place);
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
const ofHost =
  /^\/($|(proc|sys|dev|run|etc|usr|lib|lib64|bin|sbin|boot|tmp|var\/(run|log|lock|lib\/docker|cache))(\/|$))/;
const engineSocket = /(docker|podman)\.sock$/;

async function mount(it: Service, item: YamlNode, mounted: Mount): Promise<Place> {
  const { source, target, options } = mounted;
  const { variables } = it.whole;
  const now = variables.now(source);
  if (mounted.kind === "tmpfs") {
    return it.node.addArguments("--tmpfs", variables.text(target, item));
  }
  if (engineSocket.test(now ?? "")) return engine(it, item, target);
  if (now === undefined) return directory(it, item, mounted, variables.text(source, item));
  if (now !== "" && !/^[./~]/.test(now)) {
    return use(it, item, mounted, volumeNode(it, item, now));
  }
  if (now === "") return anonymous(it, item, mounted);
  if (!now.startsWith("/")) return await beside(it, item, mounted, now);
  if (/^\/etc\/(localtime|timezone|machine-id|os-release)$/.test(now)) {
    return file(it, item, mounted, now);
  }
  const spread = options.find((each) => /^r?(shared|slave)$/.test(each));
  if (!ofHost.test(now) && !spread) {
    return directory(it, item, mounted, variables.text(source, item));
  }
  const words = [source, target, ...(options.length > 0 ? [options.join(",")] : [])];
  return it.node.addArguments("--volume", variables.text(words.join(":"), item));
}

/** Replaces a mount of the Docker socket with podman's socket, and warns that it grants root access. */
function engine(it: Service, item: YamlNode, target: string): Place {
  const place = it.node.addArguments("--volume", `/run/podman/podman.sock:${target}`);
  it.say(
    "decide",
    item,
    "it commands the container engine, as root: podman answers in place of Docker",
    {
      place,
      fix: "Where that is wanted: systemctl enable --now podman.socket",
    },
  );
  return place;
}

/** Converts an anonymous volume to a `Directory` node that only this container uses. */
function anonymous(it: Service, item: YamlNode, mounted: Mount): Place {
  const name = mounted.target.split("/").filter((part) => part !== "").at(-1) ?? "data";
  const node = it.whole.draft.node(it.whole.draft.freeName(`${it.name}-${name}`), "Directory");
  return use(it, item, mounted, node);
}

/**
 * Converts a bind mount with a relative path. A file is uploaded with the template; a folder gets a fixed path on the
 * host.
 */
async function beside(it: Service, item: YamlNode, mounted: Mount, source: string): Promise<Place> {
  const { inPlace } = it.whole.options;
  const isHome = source.startsWith("~");
  const path = isHome ? source : it.path(source, item);
  const kind = isHome ? undefined : await it.whole.files.kind(path);
  if (kind === "file" && (!inPlace || written.test(path))) {
    const artifactsBefore = it.node.artifacts.size;
    const place = file(it, item, mounted, path);
    if (it.node.artifacts.size > artifactsBefore && await it.whole.files.isPrivate?.(path)) {
      it.say("differs", item, "is private here, but every user in the container can read it", {
        place,
        item: path,
        fix: "To let only root read it, change the type of its artifact to PrivateFile",
      });
    }
    return place;
  }
  const there = placeOnHost(it.whole, path);
  if (kind === "file") return fileOf(it, mounted, there);
  if (kind === undefined && looksLikeFile.test(source)) {
    const place = fileOf(it, mounted, there);
    const what = `is not there: the container gets ${there} of its host`;
    it.say("decide", item, what, { place, item: source });
    return place;
  }
  const place = directory(it, item, mounted, literal(there), source);
  if (!inPlace || isHome) await sayMoved(it, item, source, path, there);
  return place;
}

/** Names of files that programs typically write to. */
const written = /\.(db|sqlite3?|log|pid)$|acme\.json$/i;

function file(it: Service, item: YamlNode, mounted: Mount, path: string): Place {
  const isOfHost = path.startsWith("/") && ofHost.test(path);
  if (!isOfHost && written.test(path) && !mounted.options.includes("ro")) {
    return writtenFile(it, item, mounted, path);
  }
  const name = isOfHost ? path : it.bring(path);
  const source = name ?? it.whole.files.absolute(path);
  const place = fileOf(it, mounted, source);
  if (name === undefined) {
    it.say(
      "decide",
      item,
      `has the name of another file of this container, and cannot come with the template: its host needs ${source}`,
      {
        place,
        item: path,
      },
    );
  }
  return place;
}

/** Mounts a writable file from a host path, because uploaded artifacts are read-only. */
function writtenFile(it: Service, item: YamlNode, { target }: Mount, path: string): Place {
  const { options, variables } = it.whole;
  const there = placeOnHost(it.whole, path);
  const place = it.node.addArguments("--volume", variables.text(`${there}:${target}`, item));
  if (!options.inPlace) {
    it.say(
      "differs",
      item,
      `is ${there} now, and stays on its host; --in-place keeps the old place`,
      {
        place,
        item: path,
        fix: `Copy it: install -D -m 600 ${shellQuote(path)} ${shellQuote(there)}`,
      },
    );
  }
  return place;
}

function fileOf(it: Service, { target }: Mount, source: string): Place {
  const path = literal(it.whole.variables.now(target) ?? target);
  it.node.map("files").set(path, literal(source));
  return it.node.at("properties", "files", path);
}

/** Mounts a host directory whose path is a literal or an input. */
function directory(
  it: Service,
  item: YamlNode,
  mounted: Mount,
  path: Writable,
  source = mounted.source,
): Place {
  const { directories, draft } = it.whole;
  const key = `path ${typeof path === "string" ? path : JSON.stringify(path)}`;
  let node = directories.get(key);
  if (!node) {
    const parts = source.replaceAll(/\$\{?(\w+)[^}/]*\}?/g, "$1").toLowerCase().split("/")
      .filter((part) => !/^[.~]*$/.test(part));
    const last = parts.at(-1) ?? "files";
    const inside = mounted.target.split("/").findLast((part) => part !== "") ?? "files";
    node = draft.node(draft.freeName(last, `${it.name}-${inside}`), "Directory");
    node.properties.set("path", path).set("keep", true);
    directories.set(key, node);
  }
  return use(it, item, mounted, node);
}

function use(it: Service, item: YamlNode, { target, options }: Mount, node: NodeDraft): Place {
  const inside = it.whole.variables.text(target, item);
  const subpath = get(item, "volume", "subpath");
  if (subpath) it.say("lost", subpath, "a part of a volume cannot be mounted alone: the whole is");
  it.node.require("directory", node.name, {
    ...(inside !== node.properties.get("path") && { inside }),
    ...(options.includes("ro") && { read_only: true }),
  });
  return node.at();
}
