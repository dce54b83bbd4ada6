import { normalPath } from "../../base/mod.ts";
import type { YamlNode } from "../../yaml/mod.ts";
import { literal, type NodeDraft, type TemplatePath } from "../draft/mod.ts";
import { mountBind, mountEngineSocket } from "./bind_mounts.ts";
import { isDefault, writtenFormOf } from "./load/mod.ts";
import { type Mount, mountDirectory } from "./mounts.ts";
import { volumeNode } from "./named_volume.ts";
import type { KeyImports, ServiceImport } from "./service_import.ts";
import { get, ignore, isTrue, itemsOf, peek, textOf } from "./tree.ts";

/** The options of the short syntax that the loader has converted, or that apply only to Docker Desktop. */
const composeOption = /^(r[ow]|[zZ]|nocopy|r?(private|shared|slave)|cached|delegated|consistent|)$/;
const podmanOption = /^(U|O|idmap(=.*)?|(no)?(exec|suid|dev)|r?bind)$/;

export const volumeKeys: KeyImports = {
  async volumes(service, value) {
    const places: TemplatePath[] = [];
    for (const item of itemsOf(value)) {
      const place = await mountItem(service, item, service.name, false) ?? service.node.at();
      service.context.draft.recordOrigin(item, place);
      places.push(place);
    }
    return places[0];
  },

  async volumes_from(service, value) {
    const targets = itemsOf(get(service.definition, "volumes")).map(targetOf);
    await inheritMounts(service, value, new Set(targets), false, new Set([service.name]));
  },

  use_api_socket(service, value) {
    const mount = { target: "/var/run/docker.sock", isReadOnly: false, options: [] };
    if (isTrue(value)) return mountEngineSocket(service, value, mount);
  },
};

function targetOf(item: YamlNode): string {
  return normalPath(peek(get(item, "target")) ?? "");
}

/** Mounts the volumes of the services in a `volumes_from` list, except at the `taken` targets. */
async function inheritMounts(
  service: ServiceImport,
  list: YamlNode | undefined,
  taken: Set<string>,
  isReadOnly: boolean,
  visited: Set<string>,
): Promise<void> {
  for (const item of itemsOf(list)) {
    const [owner, mode] = (textOf(item) ?? "").split(":");
    const definition = service.context.services.get(owner);
    if (!definition) {
      service.addNote(
        "lost",
        item,
        `volumes_from "${peek(item)}": the container is not in this project`,
      );
      continue;
    }
    if (visited.has(owner)) continue;
    visited.add(owner);
    const isForced = isReadOnly || mode === "ro";
    for (const each of itemsOf(get(definition, "volumes"))) {
      if (taken.has(targetOf(each)) || peek(get(each, "type")) === "tmpfs") continue;
      taken.add(targetOf(each));
      await mountItem(service, each, owner, isForced);
    }
    await inheritMounts(service, get(definition, "volumes_from"), taken, isForced, visited);
    const what = `volumes that only the image of "${owner}" declares are not shared`;
    service.addNote("differs", item, what, { fix: `List them under "volumes" of "${owner}"` });
  }
}

/** Converts one mount of the service `owner`. */
async function mountItem(
  service: ServiceImport,
  item: YamlNode,
  owner: string,
  isForcedReadOnly: boolean,
): Promise<TemplatePath | void> {
  const type = textOf(get(item, "type"));
  const source = get(item, "source");
  const target = normalPath(textOf(get(item, "target")) ?? "");
  const isReadOnly = isTrue(get(item, "read_only")) || isForcedReadOnly;
  // Consistency applies only to Docker Desktop.
  ignore(get(item, "consistency"));
  if (type === "tmpfs") return mountTmpfs(service, item, target, isReadOnly);
  if (type !== "volume" && !(type === "bind" && source)) {
    const what = `a mount of type "${type}" is not supported`;
    return service.addNote("lost", item, what, { key: "volumes.type" });
  }
  if (!target.startsWith("/")) {
    return service.addNote(
      "lost",
      item,
      `the target "${target}" of a mount is not an absolute path`,
    );
  }
  const mount: Mount = { target, isReadOnly, options: optionsOf(service, item) };
  if (type === "bind") return await mountBind(service, { ...mount, source: source! });
  const name = textOf(source);
  const node = name ? volumeNode(service, name) : anonymousVolume(service, owner, target);
  // An anonymous volume belongs to one replica, unless another service mounts it with `volumes_from`.
  if (owner !== service.name) node.properties.set("single_copy", true);
  const subpath = get(item, "volume", "subpath");
  // Podman supports a subpath only for its own volumes, and a directory with a fixed path is a bind mount.
  if (!subpath || node.properties.has("path")) return mountDirectory(service, mount, node);
  const options = [...mount.options, `subpath=${textOf(subpath)}`];
  service.addNote("differs", subpath, "a volume subpath needs podman 5.4 or newer");
  return mountDirectory(service, { ...mount, options }, node);
}

/** Returns the podman options of a bind mount or a volume mount. */
function optionsOf(service: ServiceImport, item: YamlNode): readonly string[] {
  const [recursive, creates] = ["recursive", "create_host_path"].map((key) =>
    get(item, "bind", key)
  );
  // Podman cannot set a different read-only mode for submounts, so the other two values remain unconverted.
  const isPlain = /^(enabled|disabled)$/.test(peek(recursive) ?? "") &&
    textOf(recursive) === "disabled";
  if (creates && !isTrue(creates) && !isDefault(creates)) {
    service.addNote(
      "differs",
      creates,
      "a missing host folder is created instead of causing an error",
    );
  }
  const labels = get(item, "volume", "labels");
  if (labels) service.addNote("differs", labels, "volumes have no labels");
  return [
    textOf(get(item, "bind", "selinux")),
    textOf(get(item, "bind", "propagation")),
    isPlain ? "bind" : undefined,
    isTrue(get(item, "volume", "nocopy")) ? "nocopy" : undefined,
    ...podmanOnlyOptions(service, get(item, "type")!),
  ].filter((option): option is string => Boolean(option));
}

/** Returns the options of the short syntax that Compose discards but podman applies, and reports unknown options. */
function podmanOnlyOptions(service: ServiceImport, type: YamlNode): readonly string[] {
  const options = (peek(writtenFormOf(type)) ?? "").split(",").filter((each) =>
    !composeOption.test(each)
  );
  for (const item of options.filter((each) => !podmanOption.test(each))) {
    const what = "is ignored, as in Compose, because there is no such mount option";
    service.addNote("differs", type, what, { item: `"${item}"`, key: "volumes.options" });
  }
  return options.filter((each) => podmanOption.test(each));
}

function mountTmpfs(
  service: ServiceImport,
  item: YamlNode,
  target: string,
  isReadOnly: boolean,
): TemplatePath {
  const [size, mode] = ["size", "mode"].map((key) => textOf(get(item, "tmpfs", key)));
  const options = [
    ...isReadOnly ? ["ro"] : [],
    ...size ? [`size=${size}`] : [],
    ...mode ? [`mode=${Number(mode).toString(8)}`] : [],
  ];
  const text = options.length > 0 ? `${target}:${options.join(",")}` : target;
  return service.node.addArguments("--tmpfs", literal(text));
}

/** Returns the `Directory` node for an anonymous volume of a service, creating the node on first use. */
function anonymousVolume({ context }: ServiceImport, owner: string, target: string): NodeDraft {
  const { directories, directoryNames, draft } = context;
  const key = `anonymous ${owner} ${target}`;
  const name = target.split("/").findLast((part) => part !== "") ?? "data";
  if (!directories.has(key)) {
    const nodeName = directoryNames.nameOf({
      kind: "anonymous",
      source: `${owner} ${target}`,
      preferred: `${owner}-${name}`,
      fallback: `${owner}-${target.slice(1)}`,
    });
    directories.set(key, draft.node(nodeName, "Directory"));
  }
  return directories.get(key)!;
}
