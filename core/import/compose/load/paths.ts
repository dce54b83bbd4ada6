/** Makes the paths of a model absolute. */
import { normalPath } from "../../../base/mod.ts";
import type { YamlMap, YamlNode, YamlScalar } from "../../../yaml/mod.ts";
import {
  field,
  inService,
  isString,
  PathTable,
  rewrite,
  type Rule,
  textAt,
  withDefaultMark,
  withFields,
} from "./nodes.ts";
import { scalarAt, scalarText, usesOf, withWrittenForm } from "./scalars.ts";

export interface PathBase {
  /** The directory that relative paths start from. If the directory is relative, the paths stay relative. */
  readonly folder: string;
  /** The value of `HOME`. If it is `undefined`, a path that starts with `~` is left as it is. */
  readonly home: string | undefined;
}

export function resolvePaths(root: YamlMap, base: PathBase): YamlMap {
  return rewrite(root, rules, base);
}

/** Whether an included or extended file is in a Git repository or an OCI registry. */
export function isRemoteFile(path: string): boolean {
  return /^([a-z][a-z\d+.-]*:\/\/|git@|github\.com\/)/i.test(path);
}

/** Removes `.`, `..` and repeated or final slashes. */
export function cleanPath(path: YamlScalar): YamlScalar {
  return path.value === "" ? path : replacePath(path, normalPath(scalarText(path)) || ".");
}

function absolutePath(node: YamlNode, { folder, home }: PathBase): YamlNode {
  if (!isString(node) || node.value === "" || node.value.startsWith("/")) return node;
  const path = node.value;
  if (!path.startsWith("~")) return replacePath(node, normalPath(`${folder}/${path}`) || ".");
  return home ? replacePath(node, normalPath(`${home}/${path.slice(1)}`)) : node;
}

/** A path on the Docker host, which may be a Windows path. */
function hostPath(node: YamlNode, base: PathBase): YamlNode {
  if (node.kind === "scalar" && node.value === "" && usesOf(node).length === 0) {
    return scalarAt(base.folder, node);
  }
  return /^([a-z]:[\\/]|\\\\)/i.test(textAt(node)) ? node : absolutePath(node, base);
}

/**
 * Replaces a path. A variable use stays whole if it is in the unchanged start or end of the path. A use that starts a
 * relative path becomes partial, because another value of the variable could be absolute.
 */
function replacePath(node: YamlScalar, path: string): YamlScalar {
  const before = scalarText(node);
  const shift = path.length - before.length;
  const uses = usesOf(node).map((use) => {
    const isSameStart = before[0] === path[0] && path.startsWith(before.slice(0, use.end));
    if (isSameStart) return use;
    return use.start > 0 && path.endsWith(before.slice(use.start - 1))
      ? { ...use, start: use.start + shift, end: use.end + shift }
      : { ...use, start: 0, end: path.length, isPartial: true };
  });
  return withDefaultMark(node, withWrittenForm(scalarAt(path, node, uses), node));
}

const rules = new PathTable<Rule<PathBase>>({
  [inService("env_file.*.path label_file.* develop.watch.*.path")]: absolutePath,
  "services.*.build.ssh.* configs.*.file secrets.*.file": hostPath,
  [inService("build.context build.additional_contexts.*")]: (node, base) =>
    /:\/\/|^(service:|git@|github\.com\/)/.test(textAt(node)) ? node : absolutePath(node, base),
  "services.*.extends.file": (node, base) =>
    isRemoteFile(textAt(node)) ? node : absolutePath(node, base),
  "services.*.volumes.*": (mount, base) => {
    const source = field(mount, "source");
    if (mount.kind !== "map" || !source || textAt(mount, "type") !== "bind") return mount;
    return withFields(mount, { source: hostPath(source, base) });
  },
  "volumes.*": (volume, base) => {
    const options = field(volume, "driver_opts");
    const device = field(options, "device");
    const isBind = textAt(volume, "driver") === "local" && textAt(options, "o") === "bind";
    if (volume.kind !== "map" || options?.kind !== "map" || !isBind || !device) return volume;
    const resolved = withFields(options, { device: hostPath(device, base) });
    return withFields(volume, { driver_opts: resolved });
  },
});
