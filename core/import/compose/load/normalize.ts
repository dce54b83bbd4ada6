/** The last steps of loading: converts values to their types, and adds the settings that Compose implies. */
import type { YamlEntry, YamlMap, YamlNode } from "../../../yaml/mod.ts";
import type { Diagnostics } from "./diagnostics.ts";
import {
  defaultAt,
  entries,
  field,
  isNull,
  isString,
  items,
  mapAt,
  nameOf,
  PathTable,
  recordAt,
  rewrite,
  type Rule,
  textAt,
  valueAt,
  withDefaults,
  withFields,
} from "./nodes.ts";
import { cleanPath } from "./paths.ts";
import { convertScalar, markDefault, scalarAt } from "./scalars.ts";
import { projectShape } from "./schema.ts";
import { decode } from "./shapes.ts";

/** `model` must be valid and in the long syntax. */
export function normalize(model: YamlMap, name: string, diagnostics: Diagnostics): YamlMap {
  const written = model.get("name");
  const named = withFields(addDefaultNetwork(rewrite(model, implied, name)), {
    version: undefined,
    name: written ? scalarAt(name, written) : defaultAt(name, model),
  });
  const decoded = decode(rewrite(named, names, name), projectShape, diagnostics, []) as YamlMap;
  diagnostics.countDropped(model, decoded);
  return decoded;
}

function addDefaultNetwork(model: YamlMap): YamlMap {
  const networks = model.get("networks") as YamlMap | undefined;
  const isUsed = entries(model.get("services")).some(({ value }) =>
    field(value, "networks", "default") && !field(value, "network_mode")
  );
  if (!isUsed || networks?.get("default")) return model;
  const all = networks ?? markDefault(mapAt([], model));
  const added = withFields(all, { default: markDefault(mapAt([], model)) });
  return withFields(model, { networks: added });
}

function implyServiceSettings(service: YamlNode): YamlNode {
  if (service.kind !== "map") return service;
  const hasNetwork = service.get("network_mode") || service.get("provider") ||
    entries(service.get("networks")).length > 0;
  const written = service.get("depends_on");
  const added = mapAt(impliedDependencies(service).reverse(), service).entries
    .filter((entry) => !field(written, nameOf(entry))).reverse();
  const dependencies = mapAt([...entries(written), ...added], written ?? service);
  return withFields(service, {
    ...(!hasNetwork &&
      { networks: markDefault(recordAt({ default: scalarAt(null, service) }, service)) }),
    ...(added.length > 0 && { depends_on: written ? dependencies : markDefault(dependencies) }),
  });
}

/** Returns the dependencies that links, shared namespaces and `volumes_from` imply. The first one for a service wins. */
function impliedDependencies(service: YamlMap): YamlEntry[] {
  const dependency = (name: string, at: YamlNode, restart: boolean): YamlEntry => ({
    key: defaultAt(name, at),
    value: markDefault(
      withDefaults(mapAt([], at), { condition: "service_started", restart, required: true }),
    ),
  });
  const namespaces = ["network_mode", "ipc", "pid", "uts"].map((key) => service.get(key));
  return [
    ...items(service.get("links")).map((link) =>
      dependency(textAt(link).replace(/^([^:]*):[^:]*$/, "$1"), link, true)
    ),
    ...namespaces.filter(isString).filter(({ value }) => value.startsWith("service:"))
      .map((at) => dependency(at.value.slice("service:".length), at, true)),
    ...items(service.get("volumes_from")).filter((from) => !textAt(from).startsWith("container:"))
      .map((from) => dependency(textAt(from).split(":")[0], from, false)),
  ];
}

const implied = new PathTable<Rule<string>>({
  "services.*": (node) => inheritFromService(implyServiceSettings(node)),
  "services.*.pull_policy": (node) =>
    isString(node) && node.value === "if_not_present" ? convertScalar(node, "missing") : node,
  "services.*.build": (build) =>
    build.kind === "map" && !build.get("dockerfile_inline")
      ? withDefaults(build, { dockerfile: "Dockerfile" })
      : build,
  "services.*.volumes.*.target": (node) => isString(node) ? cleanPath(node) : node,
});

function inheritFromService(service: YamlNode): YamlNode {
  return service.kind === "map" ? rewrite(service, inherited, service) : service;
}

/** Returns a rule that uses the service's value of `source` as the default of `key`. */
function inherit(key: string, source: string): Rule<YamlMap> {
  return (node, service) => {
    const value = valueAt(service, source);
    if (node.kind !== "map" || value === undefined || value === "") return node;
    return withDefaults(node, { [key]: value });
  };
}

const inherited = new PathTable({
  "pre_start.*": inherit("image", "image"),
  deploy: inherit("replicas", "scale"),
});

const names = new PathTable<Rule<string>>({
  "networks.* volumes.* secrets.* configs.*": (node, project, [, key]) => {
    const resource = isNull(node) ? mapAt([], node) : node as YamlMap;
    const name = valueAt(resource, "external") === true ? key : `${project}_${key}`;
    return withDefaults(resource, { name });
  },
});
