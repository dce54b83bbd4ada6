import type { YamlNode } from "../../yaml/mod.ts";
import { literal, type NodeDraft, type TemplatePath } from "../draft/mod.ts";
import type { ServiceImport } from "./service_import.ts";

/** A bind mount or a volume mount of a compose service. */
export interface Mount {
  readonly target: string;
  readonly isReadOnly: boolean;
  /** Podman's mount options other than `ro`, such as `z`, `U` or `nocopy`. */
  readonly options: readonly string[];
}

/** A bind mount. Notes refer to `source`, so that they do not cover the mount's other settings. */
export interface BindMount extends Mount {
  readonly source: YamlNode;
}

export function mountDirectory(
  service: ServiceImport,
  mount: Mount,
  node: NodeDraft,
): TemplatePath {
  const inside = literal(mount.target);
  service.node.require("directory", node.name, {
    ...(inside !== node.properties.get("path") && { inside }),
    ...(mount.isReadOnly && { read_only: true }),
  });
  addMountOptions(service, mount.target, mount.options);
  return node.at();
}

export function addMountOptions(
  service: ServiceImport,
  target: string,
  options: readonly string[],
): void {
  if (options.length === 0) return;
  service.node.map("mount_options").set(literal(target), options.map(literal));
}

/** Mounts a host path that Khutulun does not manage. */
export function mountUnmanaged(service: ServiceImport, mount: Mount, path: string): TemplatePath {
  const options = [...mount.isReadOnly ? ["ro"] : [], ...mount.options].join(",");
  const words = [path, mount.target, ...options === "" ? [] : [options]];
  return service.node.addArguments("--volume", literal(words.join(":")));
}
