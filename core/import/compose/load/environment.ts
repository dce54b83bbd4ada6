/** Fills in the values that come from variables, env files and label files. */
import type { YamlEntry, YamlMap, YamlNode } from "../../../yaml/mod.ts";
import { type Assignments, parseEnvFile, parseRawEnvFile } from "./env_file.ts";
import { type Lookup, type Variable, variableScalar } from "./interpolate.ts";
import {
  entries,
  field,
  isNull,
  isString,
  items,
  mapAt,
  mapChildren,
  PathTable,
  rewrite,
  type Rule,
  textAt,
  valueAt,
  withFields,
} from "./nodes.ts";
import type { ProjectFiles } from "./project_files.ts";
import { hasUnsetUse, joinScalars, scalarAt, usesOf } from "./scalars.ts";

/** Holds the value of a secret's or config's `environment` until the model is validated. */
const resolvedContent = "x-resolved content";

/** Resolves the names that an included project takes from its own variables. */
export function resolveFromVariables(root: YamlMap, lookup: Lookup): YamlMap {
  return rewrite(root, projectRules, lookup);
}

const projectRules = new PathTable<Rule<Lookup>>({
  "services.*.environment.[]": (item, lookup) => {
    const variable = isString(item) ? lookup(item.value) : undefined;
    if (!variable || !isString(item)) return item;
    return joinScalars([item, "=", variableScalar(variable, item)], item);
  },
  "secrets.* configs.*": (resource, lookup) => {
    const name = field(resource, "environment");
    const variable = name && lookup(textAt(name));
    if (resource.kind !== "map" || !variable) return resource;
    return withFields(resource, { [resolvedContent]: variableScalar(variable, name) });
  },
});

/** Resolves the names without a value in a decoded model. An unset build argument is removed. */
export function resolveBareNames(root: YamlMap, lookup: Lookup): YamlMap {
  return rewrite(root, finalRules, lookup);
}

function inherit(value: YamlNode, name: string, lookup: Lookup): YamlNode | undefined {
  if (!isNull(value)) return value;
  const variable = lookup(name);
  return variable && variableScalar(variable, value);
}

const finalRules = new PathTable<Rule<Lookup>>({
  "services.*.environment": (map, lookup) =>
    mapChildren(map, (value, name) => inherit(value, name, lookup) ?? value),
  "services.*.build.args": (map, lookup) => {
    const args = mapChildren(map, (value, name) => inherit(value, name, lookup));
    return entries(args).length > 0 ? args : undefined;
  },
  "secrets.* configs.*": (resource) => {
    const content = field(resource, resolvedContent);
    if (resource.kind !== "map" || !content) return resource;
    return withFields(resource, { [resolvedContent]: undefined, content });
  },
});

/** Merges a service's env files into `environment`, and its label files into `labels`. */
export async function readServiceFiles(
  service: YamlMap,
  files: ProjectFiles,
  lookup: Lookup,
): Promise<YamlMap> {
  const [envFiles, labelFiles] = [service.get("env_file"), service.get("label_file")];
  const [environment, labels] = [service.get("environment"), service.get("labels")];
  if (envFiles) {
    files.diagnostics.countDropped(envFiles);
    const scoped: Lookup = (name) =>
      lookup(name) ?? serviceVariable(name, field(environment, name));
    const assignments = await readEnvFiles(items(envFiles), files, scoped);
    service = withFields(service, {
      env_file: undefined,
      environment: combine(assignments, environment, envFiles, files),
    });
  }
  if (!labelFiles) return service;
  let assignments: Assignments = new Map();
  for (const at of items(labelFiles)) {
    if (!await files.require(textAt(at), at, "label file", "Check the path")) continue;
    const earlier = assignments;
    assignments = new Map(earlier);
    const scope = { assignments, diagnostics: files.diagnostics };
    parseEnvFile(await files.source(textAt(at)), { ...scope, lookup: (name) => earlier.get(name) });
  }
  return withFields(service, { labels: combine(assignments, labels, labelFiles, files) });
}

/** Returns an entry of `environment` as a variable, because the service's env files can refer to it. */
function serviceVariable(name: string, node: YamlNode | undefined): Variable | undefined {
  if (!isString(node)) return undefined;
  const references = usesOf(node).flatMap((use) => [use.name, ...use.dependsOn])
    .map((name): Variable => ({ name, value: "", origin: "file", references: [] }));
  return { name, value: node.value, origin: "file", references };
}

async function readEnvFiles(
  list: readonly YamlNode[],
  files: ProjectFiles,
  lookup: Lookup,
): Promise<Assignments> {
  const { diagnostics } = files;
  const assignments: Assignments = new Map();
  // Record all files first, because an error in an inactive service ends the loop below but not the load.
  for (const at of list) files.envFiles.add(textAt(at, "path"));
  for (const at of list) {
    const [path, format] = [textAt(at, "path"), textAt(at, "format")];
    if (path === "/dev/null") continue;
    if (valueAt(at, "required") === false && !await files.isFile(path)) continue;
    const fix = hasUnsetUse(field(at, "path"))
      ? "Set the variable in the path"
      : 'Create the file, or add "required: false"';
    if (!await files.require(path, at, "env file", fix)) continue;
    if (!["", ".env", "raw"].includes(format)) {
      const what = `The env file has the unknown format "${format}"`;
      diagnostics.reject("ignored-value", { at, what, fix: 'Write "raw", or remove "format"' });
      continue;
    }
    const parse = format === "raw" ? parseRawEnvFile : parseEnvFile;
    const source = await files.source(path);
    diagnostics.addText(source.text.length, 0, at);
    parse(source, { lookup, assignments, diagnostics });
  }
  return assignments;
}

/** Returns the assignments, overridden by the entries in the compose file. */
function combine(
  assignments: Assignments,
  own: YamlNode | undefined,
  at: YamlNode,
  { diagnostics }: ProjectFiles,
): YamlMap | undefined {
  const all: YamlEntry[] = [];
  for (const { name, node, references } of assignments.values()) {
    if (!field(own, name)) all.push({ key: scalarAt(name, node), value: node });
    // A reference to an entry of `environment` also copies the variables of that entry.
    for (const { name: inner } of references) {
      for (const use of usesOf(field(own, inner))) {
        if (use.name !== inner) diagnostics.countReference(use.name);
      }
    }
  }
  for (const entry of entries(own)) all.push(entry);
  return all.length > 0 ? mapAt(all, own ?? at) : undefined;
}
