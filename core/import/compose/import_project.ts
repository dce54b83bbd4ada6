import type { YamlNode } from "../../yaml/mod.ts";
import {
  type Draft,
  type DraftResult,
  type ImportFiles,
  type ImportOptions,
  projectName,
  SecretNames,
} from "../draft/mod.ts";
import { shareCopies } from "./copies.ts";
import { deployKeys } from "./deploy.ts";
import { environmentKeys } from "./environment.ts";
import { imageKeys } from "./image.ts";
import { addAliases, linkedNames, makeNetworks, networkKeys, networksOf } from "./networks.ts";
import { optionKeys } from "./options.ts";
import { jobsOf, makePods, orderKeys, podKey } from "./order.ts";
import { portKeys } from "./ports.ts";
import { addPrivilegeOptOuts } from "./privileges.ts";
import type { Project } from "./read_project.ts";
import { runtimeKeys } from "./runtime.ts";
import { type KeyImports, type ProjectContext, ServiceImport } from "./service_import.ts";
import { entriesOf, get, textOf } from "./tree.ts";
import { Variables } from "./variables.ts";
import { volumeKeys } from "./volumes.ts";

const keys: KeyImports = {
  ...imageKeys,
  ...runtimeKeys,
  ...environmentKeys,
  ...portKeys,
  ...networkKeys,
  ...volumeKeys,
  ...deployKeys,
  ...optionKeys,
  ...orderKeys,
  // Ignored, because logs always go to the host's journal.
  logging: () => {},
  // Ignored, because these keys only affect interactive use and development.
  attach: () => {},
  develop: () => {},
};

/** Keys that are converted first, because the conversion of other keys depends on them. */
const earlyKeys = ["network_mode", "networks", "image", "build"];

/**
 * Converts a compose project to a template draft. `more` adds converters for keys that compose does not have, which the
 * quadlet import uses.
 */
export async function importProject(
  files: ImportFiles,
  draft: Draft,
  { root, folder, texts, given, known }: Project,
  options: ImportOptions,
  more: KeyImports = {},
): Promise<DraftResult> {
  const services = new Map(
    entriesOf(get(root, "services")).map(({ name, value }): [string, YamlNode] => [name, value]),
  );
  draft.reserve(services.keys());
  const variables = new Variables(draft, known, get(root, "services"));
  const named = options.project ?? variables.evaluate(textOf(get(root, "name")) ?? "");
  const project = projectName(named || files.absolute(folder || ".").split("/").at(-1)!);
  const context: ProjectContext = {
    draft,
    files,
    options: { ...options, project },
    variables,
    root,
    folder,
    services,
    given,
    secrets: new SecretNames(project, options.secrets),
    networks: makeNetworks(draft, root, services),
    pods: makePods(draft, services),
    links: linkedNames(services),
    jobs: jobsOf(services),
    directories: new Map(),
  };
  for (const { name, value, at } of entriesOf(get(root, "services"))) {
    const service = new ServiceImport(context, name, value, draft.node(name, "Container"));
    draft.recordOrigin(at, service.node.at());
    await importService(service, { ...keys, ...more });
  }
  recordSectionOrigins(context);
  addPrivilegeOptOuts(context);
  shareCopies(context);
  return { project, draft, texts, secrets: context.secrets };
}

async function importService(service: ServiceImport, keys: KeyImports): Promise<void> {
  const { context: { draft, jobs, links, pods, networks }, node, definition, name } = service;
  if (definition.kind !== "map") {
    service.addNote("lost", definition, "the service is not a map of settings");
    return;
  }
  const pod = pods.get(name);
  if (pod) node.require("pod", pod.name);
  if (!get(definition, "networks")) {
    for (const each of networksOf(definition)) {
      const network = networks.get(each);
      if (network) service.networkOwner.require("network", network.name);
    }
  }
  if (jobs.has(name)) service.set("schedule", "once");
  const entries = entriesOf(definition);
  const order = [...earlyKeys.flatMap((key) => entries.filter((each) => each.name === key))]
    .concat(entries.filter((each) => !earlyKeys.includes(each.name)));
  for (const { name: key, value, at } of order) {
    const isEmpty = value.kind === "scalar" && value.value === null;
    if (isEmpty || key.startsWith("x-")) continue;
    const place = await keys[key]?.(service, value);
    draft.recordOrigin(at, place ?? node.at());
    if (!keys[key]) service.addNote("lost", at, `"${key}" is not supported in a template`);
  }
  if (!node.properties.has("image") && !node.artifacts.has("containerfile")) {
    service.addNote("decide", definition, "the service has no image", {
      place: node.at(),
      fix: "Set the image property",
    });
  }
  // Other containers use the service's name rather than its pod's name, so add an alias.
  addAliases(service, [
    ...pod && !get(definition, "network_mode") && !get(definition, podKey) ? [name] : [],
    ...links.get(name) ?? [],
  ]);
}

/** Maps the lines of the top-level sections to their nodes, so that comments on networks and volumes are preserved. */
function recordSectionOrigins({ draft, root, networks, directories }: ProjectContext): void {
  for (const { name, at } of entriesOf(get(root, "networks"))) {
    const node = networks.get(name);
    if (node) draft.recordOrigin(at, node.at());
  }
  for (const { name, at } of entriesOf(get(root, "volumes"))) {
    const node = directories.get(`volume ${name}`);
    if (node) draft.recordOrigin(at, node.at());
    else {draft.addNote("differs", {
        at,
        what: `volume "${name}" is used by no service, and left out`,
      });}
  }
  for (const { at } of entriesOf(root)) draft.recordOrigin(at, ["node_templates"]);
}
