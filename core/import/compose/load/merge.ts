/** Compose's rules for merging a later definition into an earlier one: override files, includes and `extends`. */
import type { YamlMap, YamlNode } from "../../../yaml/mod.ts";
import type { Diagnostics } from "./diagnostics.ts";
import { namesToMap, plainDependency, stringAs } from "./long_syntax.ts";
import { mountParts } from "./mounts.ts";
import {
  field,
  fingerprint,
  inService,
  isNull,
  isString,
  items,
  listAt,
  mapAt,
  nameOf,
  type Path,
  PathTable,
  rewrite,
  type Rule,
  textAt,
  withFields,
} from "./nodes.ts";
import { hasUnsetUse, joinScalars, usesOf } from "./scalars.ts";
import { mustBe } from "./shapes.ts";
import { toList } from "./value_shapes.ts";

type Merger = (base: YamlNode, over: YamlNode, mergeByKind: MergeByKind) => YamlNode;
type MergeByKind = (base: YamlNode, over: YamlNode) => YamlNode;

/** Merges `over` into `base`. Both are at `path` in the model. */
export function merge(
  base: YamlNode,
  over: YamlNode,
  path: Path,
  diagnostics: Diagnostics,
): YamlNode {
  const mergeByKind: MergeByKind = (base, over) => {
    if (isNull(over) && !merger) return base;
    if (base.kind === "scalar") return over;
    if (base.kind === "list" && over.kind === "list") return union(base.items, over.items, over);
    if (base.kind === "map" && over.kind === "map") {
      const changed = over.entries.map((entry) => {
        const [name, before] = [nameOf(entry), base.entry(nameOf(entry))];
        if (!before) return entry;
        const value = merge(before.value, entry.value, [...path, name], diagnostics);
        // A map keeps its first position, because comments about a service are usually there.
        return { key: value.kind === "map" ? before.key : entry.key, value };
      });
      return mapAt([...base.entries, ...changed], base);
    }
    const expected = `a ${base.kind}, like the value that it overrides`;
    diagnostics.reject("invalid-value", mustBe(expected, over, path));
    return isNull(over) ? base : over;
  };
  const merger = path.reduce<typeof mergers | undefined>((table, key) => table?.child(key), mergers)
    ?.value;
  return merger ? merger(base, over, mergeByKind) : mergeByKind(base, over);
}

/** Appends the items that `base` lacks. An equal item from a variable replaces the earlier item, to keep its uses. */
function union(base: readonly YamlNode[], over: readonly YamlNode[], at: YamlNode): YamlNode {
  const all = [...base];
  const indexes = new Map(base.map((item, index) => [fingerprint(item), index]));
  for (const item of over) {
    const key = fingerprint(item);
    const index = indexes.get(key);
    if (index === undefined) indexes.set(key, all.push(item) - 1);
    else if (usesOf(item).length > 0) all[index] = item;
  }
  return listAt(all, at);
}

/** Converts a string, or a map of name-value pairs, to list items. */
function asItems(node: YamlNode): readonly YamlNode[] {
  if (node.kind !== "map") return items(toList(node));
  return node.entries.flatMap(({ key, value }) =>
    isNull(value)
      ? [key]
      : (value.kind === "list" ? value.items : [value]).map((each) =>
        each.kind === "scalar" ? joinScalars([textAt(key), "=", each], each) : each
      )
  );
}

const mergeAsList: Merger = (base, over) => union(asItems(base), asItems(over), over);

function mergeAs(expand: (node: YamlNode) => YamlNode): Merger {
  return (base, over, mergeByKind) => mergeByKind(expand(base), expand(over));
}

/** Address pools with the same subnet are merged. Like Compose, this drops the pools that `over` does not repeat. */
const mergePools: Merger = (base, over, mergeByKind) => {
  if (base.kind !== "list" || over.kind !== "list") return mergeByKind(base, over);
  const pools = new Map<string, YamlNode>();
  for (let earlier of base.items) {
    for (const pool of over.items) {
      const subnet = textAt(pool, "subnet");
      if (subnet !== textAt(earlier, "subnet") && !pools.has(subnet)) pools.set(subnet, pool);
      else pools.set(subnet, earlier = mergeByKind(earlier, pool));
    }
  }
  return listAt([...pools.values()], over);
};

const mergers = new PathTable<Merger>({
  [
    inService(
      "annotations labels environment sysctls extra_hosts deploy.labels",
      "dns dns_opt dns_search env_file label_file tmpfs",
      "build.args build.additional_contexts build.extra_hosts build.labels",
    )
  ]: mergeAsList,
  "networks.*.labels volumes.*.labels": mergeAsList,
  "networks.*.ipam.config": mergePools,
  [inService("command entrypoint healthcheck.test")]: (_, over) => over,
  [inService("networks models")]: mergeAs((node) => namesToMap(toList(node))),
  "services.*.depends_on": mergeAs((node) => namesToMap(toList(node), plainDependency)),
  "services.*.build": (base, over, mergeByKind) =>
    isNull(over) ? base : mergeByKind(stringAs("context")(base), stringAs("context")(over)),
  "services.*.logging": (base, over, mergeByKind) => {
    const [before, after] = [field(base, "driver"), field(over, "driver")];
    return before && after && textAt(before) !== textAt(after) ? over : mergeByKind(base, over);
  },
  "services.*.ulimits.*": (base, over, mergeByKind) =>
    base.kind === "map" && over.kind === "map" ? mergeByKind(base, over) : over,
});

/** Removes the values at the paths of `!reset` and `!override`. `node` is at `prefix` in the model. */
export function applyResets<Node extends YamlNode>(
  node: Node,
  resets: readonly Path[],
  prefix: Path = [],
): Node {
  const depth = prefix.length;
  const below = resets.filter((path) =>
    path.length > depth && prefix.every((key, index) => path[index] === key)
  );
  if (node.kind !== "map" || below.length === 0) return node;
  const changes = [...Map.groupBy(below, (path) => path[depth])].map(([name, paths]) => {
    const child = node.get(name);
    const isReset = paths.some((path) => path.length === depth + 1);
    return [name, child && !isReset ? applyResets(child, paths, [...prefix, name]) : undefined];
  });
  return withFields(node, Object.fromEntries(changes)) as Node;
}

/** Keeps the last of the list items that configure the same variable, port or mount, in the place of the first. */
export function removeDuplicates(root: YamlMap, diagnostics: Diagnostics): YamlMap {
  return rewrite(root, uniqueLists, diagnostics);
}

/** `keyOf` returns `undefined` if a map lacks `target`. */
function uniqueBy(
  keyOf: (item: YamlNode, diagnostics: Diagnostics) => string | undefined,
): Rule<Diagnostics> {
  return (list, diagnostics, path) => {
    if (list.kind !== "list") return list;
    const unique = new Map<unknown, YamlNode>();
    for (const item of list.items) {
      const key = keyOf(item, diagnostics);
      if (key === undefined) {
        const finding = mustBe('a string, or a map with the key "target"', item, [...path, "[]"]);
        diagnostics.reject("ignored-value", finding);
      } else unique.set(diagnostics.allowMissing && isPending(item) ? item : key, item);
    }
    return listAt([...unique.values()], list);
  };
}

/** Whether an item's identity is unknown, because a variable in its name or target has no value yet. */
function isPending(item: YamlNode): boolean {
  if (item.kind === "map") return ["target", "published"].some((key) => hasUnsetUse(item.get(key)));
  return hasUnsetUse(item) && !textAt(item).includes("=");
}

function targetOf(item: YamlNode): string | undefined {
  return field(item, "target") && textAt(item, "target");
}

function fileTarget(folder: string): (item: YamlNode) => string {
  return (item) => targetOf(item) ?? `${folder}/${textAt(field(item, "source") ?? item)}`;
}

function portKey(port: YamlNode): string | undefined {
  if (port.kind !== "map") return textAt(port);
  const address = port.get("host_ip") ? textAt(port, "host_ip") : "0.0.0.0";
  const protocol = port.get("protocol") ? textAt(port, "protocol") : "tcp";
  const published = fingerprint(port.get("published"));
  return targetOf(port) && `${address} ${published} ${targetOf(port)} ${protocol}`;
}

const uniqueLists = new PathTable<Rule<Diagnostics>>({
  [
    inService(
      "annotations labels environment sysctls deploy.labels cap_add cap_drop links profiles tmpfs",
      "dns dns_opt dns_search networks.*.aliases networks.*.link_local_ips expose",
      "build.args build.additional_contexts build.tags build.labels",
    ) + " networks.*.labels"
  ]: uniqueBy((item) => item.kind === "scalar" ? textAt(item).split("=")[0] : fingerprint(item)),
  "services.*.env_file": uniqueBy((item) => textAt(field(item, "path") ?? item)),
  "services.*.secrets": uniqueBy(fileTarget("/run/secrets")),
  "services.*.configs": uniqueBy(fileTarget("")),
  "services.*.ports": uniqueBy(portKey),
  "services.*.volumes": uniqueBy((item, diagnostics) =>
    isString(item) ? textAt(mountParts(item, diagnostics)?.slice(0, 2).at(-1)) : targetOf(item)
  ),
  "services.*.devices": uniqueBy((item) =>
    isString(item) ? item.value.split(":", 2).at(-1) : targetOf(item)
  ),
});
