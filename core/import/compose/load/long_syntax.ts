/** Converts the short syntax to the long syntax, which later files are merged into. */
import type { YamlMap, YamlNode } from "../../../yaml/mod.ts";
import type { Diagnostics } from "./diagnostics.ts";
import { expandDevice, expandMount } from "./mounts.ts";
import {
  field,
  formatPath,
  inService,
  isNull,
  isString,
  listAt,
  mapAt,
  mapChildren,
  PathTable,
  recordAt,
  rewrite,
  type Rule,
  textAt,
  withDefaults,
  withFields,
} from "./nodes.ts";
import { expandPort } from "./ports.ts";
import { joinScalars, markDefault, scalarAt } from "./scalars.ts";
import { mustBe } from "./shapes.ts";
import { pairsOf, toList } from "./value_shapes.ts";

export function toLongSyntax(root: YamlMap, diagnostics: Diagnostics): YamlMap {
  const expanded = rewrite(root, expansions, diagnostics);
  diagnostics.countDropped(root, expanded);
  return expanded;
}

/** Adds the defaults that apply after all files of a project are merged. */
export function addDefaults(root: YamlMap): YamlMap {
  return rewrite(root, defaults, undefined);
}

/** Returns a function that converts a string to a map with one key. */
export function stringAs(key: string): (node: YamlNode) => YamlNode {
  return (node) => isString(node) ? recordAt({ [key]: node }, node) : node;
}

/** Converts a list of names to a map. */
export function namesToMap(
  node: YamlNode,
  valueOf: (name: YamlNode) => YamlNode = (name) => scalarAt(null, name),
): YamlNode {
  if (node.kind !== "list") return node;
  return mapAt(node.items.map((key) => ({ key, value: valueOf(key) })), node);
}

export function plainDependency(at: YamlNode): YamlMap {
  return withDefaults(mapAt([], at), { condition: "service_started", required: true });
}

/** Converts a list of `NAME=value` to a map. Only `bareName` may appear without a value. */
function pairsToMap(bareName?: string): Rule<Diagnostics> {
  return (node, diagnostics, path) => {
    if (node.kind !== "list") return node;
    const pairs = pairsOf(node).filter(({ key, value }) =>
      !isNull(value) || textAt(key) === bareName ||
      diagnostics.reject("ignored-value", mustBe("written as name=value", key, [...path, "[]"]))
    );
    return mapAt(pairs, node);
  };
}

/** Converts the legacy form `external: { name: … }`. */
const expandExternal: Rule<Diagnostics> = (resource, diagnostics, path) => {
  const external = field(resource, "external");
  if (resource.kind !== "map" || external?.kind !== "map") return resource;
  const [name, legacyName] = [resource.get("name"), external.get("name")];
  if (name && legacyName && textAt(name) !== textAt(legacyName)) {
    diagnostics.reject("invalid-value", {
      at: legacyName,
      what: `"${formatPath(path)}" has different values in "name" and "external.name"`,
      fix: 'Keep "name", and write "external: true"',
    });
  }
  return withFields(resource, { external: scalarAt(true, external), name: name ?? legacyName });
};

const expansions = new PathTable<Rule<Diagnostics>>({
  "services.*.build": stringAs("context"),
  "services.*.extends": stringAs("service"),
  [inService("secrets.* configs.* build.secrets.*")]: stringAs("source"),
  "services.*.build.additional_contexts": pairsToMap(),
  "services.*.build.ssh": pairsToMap("default"),
  [inService("env_file label_file develop.watch.*.ignore develop.watch.*.include")]: toList,
  "services.*.env_file.*": (node) => {
    const file = stringAs("path")(node);
    return file.kind === "map" ? withDefaults(file, { required: true }) : file;
  },
  "services.*.dns": (node) => mapChildren(toList(node), (item) => textAt(item) ? item : undefined),
  [inService("networks models")]: (node) => namesToMap(node),
  "services.*.depends_on": (node) => namesToMap(node, plainDependency),
  "services.*.depends_on.*": (node) =>
    node.kind === "map"
      ? withDefaults(node, { condition: "service_started", required: true })
      : node,
  "services.*.gpus": (node) =>
    isString(node) ? listAt([recordAt({ count: node }, node)], node) : node,
  "services.*.volumes.*": (node, diagnostics) =>
    isString(node) ? expandMount(node, diagnostics) : node,
  "services.*.devices.*": (node, diagnostics) =>
    isString(node) ? expandDevice(node, diagnostics) : node,
  "services.*.ports": (node, diagnostics, path) => {
    if (node.kind !== "list") {
      return diagnostics.reject("ignored-value", mustBe("a list", node, path));
    }
    const ports = node.items.flatMap((port): YamlNode[] =>
      port.kind === "scalar" ? expandPort(port, diagnostics) : [port]
    );
    return listAt(ports, node);
  },
  "volumes.* networks.* secrets.* configs.*": expandExternal,
});

function onMap(change: (map: YamlMap) => YamlNode): Rule<undefined> {
  return (node) => node.kind === "map" ? change(node) : node;
}

const defaults = new PathTable<Rule<undefined>>({
  "services.*.build": onMap((build) => withDefaults(build, { context: "." })),
  "services.*.ports.*": onMap((port) => withDefaults(port, { protocol: "tcp", mode: "ingress" })),
  "services.*.volumes.*.bind": onMap((bind) => withDefaults(bind, { create_host_path: true })),
  "services.*.secrets.*": onMap((secret) => {
    const source = secret.get("source");
    if (secret.get("target") || !isString(source)) return secret;
    const target = markDefault(joinScalars(["/run/secrets/", source], source));
    return withFields(secret, { target });
  }),
  [inService("gpus.* deploy.resources.reservations.devices.*")]: onMap((request) =>
    request.get("device_ids") ? request : withDefaults(request, { count: "all" })
  ),
});
