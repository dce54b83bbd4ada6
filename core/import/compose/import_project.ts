import {
  Draft,
  type DraftResult,
  type ImportFiles,
  type ImportOptions,
  projectName,
  SecretNames,
} from "../draft/mod.ts";
import { commandKeys } from "./commands.ts";
import { shareCopies } from "./copies.ts";
import { deployKeys } from "./deploy.ts";
import { DirectoryNames, type NameRequest } from "./directory_names.ts";
import { environmentKeys } from "./environment.ts";
import { applyServiceExtension, applyVolumeExtension } from "./extension.ts";
import { grantedFileKeys } from "./granted_files.ts";
import { imageKeys } from "./image.ts";
import { Inputs, type InputTypes } from "./inputs.ts";
import { extensionKeys, isDefault } from "./load/mod.ts";
import { minorKeys } from "./minor_keys.ts";
import { noteMisspelledExtensions } from "./misspelled_extensions.ts";
import { makeNetworks, networksOf } from "./network_nodes.ts";
import { addAliases, linkedNames, networkKeys } from "./networks.ts";
import { optionKeys } from "./options.ts";
import { jobsOf, makePods, orderKeys, podKey } from "./order.ts";
import { Passwords } from "./passwords.ts";
import { portKeys } from "./ports.ts";
import {
  addDockerCapabilities,
  addPrivilegeOptOuts,
  allowLowPorts,
  removeProcessLimits,
} from "./privileges.ts";
import { applyExitDefaults, runtimeKeys } from "./runtime.ts";
import { type KeyImports, type ProjectContext, ServiceImport } from "./service_import.ts";
import { type Project, settingsOf } from "./settings.ts";
import { addSites } from "./sites.ts";
import { entriesOf, get, ignore, isNull, itemsOf, type Pair, peek } from "./tree.ts";
import { finishNotes, reportPasswords, reportUnconverted, reportWarnings } from "./unconverted.ts";
import { volumeKeys } from "./volumes.ts";

const keys: KeyImports = {
  ...imageKeys,
  ...commandKeys,
  ...runtimeKeys,
  ...environmentKeys,
  ...grantedFileKeys,
  ...portKeys,
  ...networkKeys,
  ...volumeKeys,
  ...deployKeys,
  ...optionKeys,
  ...orderKeys,
  ...minorKeys,
};

/** Keys that are converted first, because the conversion of other keys depends on them. */
const earlyKeys = ["network_mode", "networks", "image", "build"];

/**
 * Converts a resolved compose project to a template draft. `more` adds converters for keys that compose does not have,
 * which the quadlet import uses.
 *
 * Trial conversions come first. They determine which directories need names, which variables can be inputs, which secret
 * names collide, and which services of inactive profiles must be left out, because their settings would otherwise block
 * the deployment of the active services.
 */
export async function importProject(
  files: ImportFiles,
  draft: Draft,
  project: Project,
  options: ImportOptions,
  more: KeyImports = {},
): Promise<DraftResult> {
  const { root, texts, variableUses } = project;
  const folder = files.absolute(project.folder || ".");
  const name = projectName(options.project ?? project.name ?? folder.split("/").at(-1)!);
  const isCompose = project.name !== undefined;
  const settings = settingsOf(project);
  const passwords = new Passwords(settings, project);
  const all = servicesInFileOrder(project);
  const inactive = new Set(entriesOf(project.inactiveServices).map(({ name }) => name));
  const omitted = new Map<string, Draft["notes"][number]>();

  let contested: ReadonlySet<string> = new Set();
  let directories: readonly NameRequest[] = [];

  const convert = async (draft: Draft, types?: InputTypes): Promise<ProjectContext> => {
    const entries = all.filter(({ name }) => !omitted.has(name));
    const services = new Map(entries.map(({ name, value }) => [name, value]));
    draft.reserve(all.map(({ name }) => name));
    const directoryNames = new DirectoryNames(draft, directories);
    directoryNames.assign("volume");
    directoryNames.assign("anonymous");
    const context: ProjectContext = {
      draft,
      files,
      options: { ...options, project: name },
      inputs: new Inputs(draft, types),
      passwords,
      isCompose,
      root,
      folder,
      services,
      inactive,
      secrets: new SecretNames(name, options.secrets, contested),
      networks: makeNetworks(draft, root, services, isCompose),
      pods: makePods(draft, services),
      links: linkedNames(services),
      jobs: jobsOf(services),
      directories: new Map(),
      directoryNames,
    };
    // Bind mounts come after networks and pods, because a renamed bind mount keeps its data.
    directoryNames.assign("path");
    await importServices(context, entries, { ...keys, ...more });
    const included = settings.filter(({ service }) => !omitted.has(service ?? ""));
    reportUnconverted(context, included);
    reportPasswords(context, included);
    finishNotes(context, included);
    return context;
  };

  let types: InputTypes = new Map();
  let needsTrial = true;
  while (needsTrial) {
    const trial = await convert(new Draft());
    const blocking = trial.draft.notes.filter(({ kind, services: [service] }) =>
      kind === "lost" && inactive.has(service) && !omitted.has(service)
    );
    for (const note of blocking) omitted.set(note.services[0], note);
    types = trial.inputs.chooseInputs(settings, variableUses ?? new Map(), passwords);
    contested = trial.secrets.contestedNames();
    directories = trial.directoryNames.requests;
    needsTrial = blocking.length > 0;
  }
  const context = await convert(draft, types);
  reportWarnings(context, project.warnings ?? []);
  for (const [service, { file, line, what }] of omitted) {
    draft.addNote("decide", {
      at: { file, line },
      service,
      key: "inactive-profile",
      isImportOnly: true,
      what: `the service is left out, because its profile is inactive and ${what}`,
      fix: "To convert the service, select its profile with --profile",
    });
  }
  const sealed = new Set(context.secrets.values.values());
  draft.hasPrivateValues = isCompose &&
    settings.some(({ node }) => passwords.dependsOnEnvFile(node) && !sealed.has(peek(node) ?? ""));
  addPrivilegeOptOuts(context);
  if (isCompose) {
    allowLowPorts(context);
    removeProcessLimits(context);
    addDockerCapabilities(context);
  }
  shareCopies(context);
  return { project: name, draft, texts, secrets: context.secrets };
}

/** Returns the active and the inactive services. Node names depend on the order, so profiles must not change it. */
function servicesInFileOrder(
  { root, inactiveServices, texts }: Project,
): readonly Required<Pair>[] {
  const [active, inactive] = [entriesOf(get(root, "services")), entriesOf(inactiveServices)];
  const fileOf = ({ at }: Pair) => texts.findIndex(({ file }) => file === at.source.file);
  const all = [...active];
  for (const service of inactive) {
    const next = all.findIndex((each) =>
      fileOf(each) === fileOf(service) && each.at.start > service.at.start
    );
    all.splice(next < 0 ? all.length : next, 0, service);
  }
  return all;
}

async function importServices(
  context: ProjectContext,
  services: readonly Required<Pair>[],
  keys: KeyImports,
): Promise<void> {
  const { draft } = context;
  for (const { name, value, at } of services) {
    const mode = get(value, "network_mode");
    if (context.options.isConfined && mode && context.pods.has(name)) {
      const fix = "Remove network_mode, and connect to the other service by its name";
      draft.addNote("lost", {
        at: mode,
        service: name,
        what: "containers cannot share a network stack in a confined namespace",
        fix,
      });
    }
    const service = new ServiceImport(context, name, value, draft.node(name, "Container"));
    draft.recordOrigin(at, service.node.at());
    await importService(service, keys);
  }
  finishSections(context);
}

async function importService(service: ServiceImport, keys: KeyImports): Promise<void> {
  const { context: { draft, jobs, links, pods, networks, isCompose }, node, definition, name } =
    service;
  const pod = pods.get(name);
  if (pod) node.require("pod", pod.name);
  if (!get(definition, "networks")) {
    for (const each of networksOf(definition)) {
      const network = networks.get(each);
      if (network) service.networkOwner.require("network", network.name);
    }
  }
  if (service.context.options.isConfined) service.set("user_namespace", true);
  if (jobs.has(name)) service.set("schedule", "once");
  const entries = entriesOf(definition);
  const order = [...earlyKeys.flatMap((key) => entries.filter((each) => each.name === key))]
    .concat(entries.filter((each) => !earlyKeys.includes(each.name)));
  for (const { name: key, value, at } of order) {
    if (isNull(value) || !Object.hasOwn(keys, key)) continue;
    const place = await keys[key](service, value);
    if (!isDefault(value)) draft.recordOrigin(at, place ?? node.at());
  }
  // The loader reports a compose service that lacks both keys.
  const hasImage = node.properties.has("image") || node.artifacts.has("containerfile");
  if (!hasImage && (!isCompose || get(definition, "image"))) {
    const more = { place: node.at(), key: "image", fix: 'Add "image" or "build"' };
    service.addNote("lost", definition, "the service has no image", more);
  }
  noteMisspelledExtensions(draft, definition, extensionKeys.service, name);
  applyServiceExtension(service);
  const hasSites = await addSites(service);
  if (isCompose) applyExitDefaults(service, hasSites);
  // Other containers use the service's name rather than its pod's name, so add an alias.
  addAliases(service, [
    ...pod && !get(definition, "network_mode") && !get(definition, podKey) ? [name] : [],
    ...links.get(name) ?? [],
    // Docker resolves a container's host name too.
    ...isCompose ? [peek(get(definition, "hostname")) ?? ""] : [],
    // This is Docker's name for the first container. Here it resolves to all replicas.
    ...isCompose && !get(definition, "container_name")
      ? [`${service.context.options.project}-${name}-1`]
      : [],
  ]);
}

/** Maps the lines of the top-level sections to their nodes, and ignores unused definitions, as Compose does. */
function finishSections(context: ProjectContext): void {
  const { draft, root, services, networks, directories } = context;
  ignore(get(root, "name"));
  for (const { name, at } of entriesOf(get(root, "networks"))) {
    const node = networks.get(name);
    if (node && !isDefault(get(root, "networks", name))) draft.recordOrigin(at, node.at());
  }
  for (const { name, value, at } of entriesOf(get(root, "volumes"))) {
    const node = directories.get(`volume ${name}`);
    noteMisspelledExtensions(draft, value, extensionKeys.volume);
    if (node) applyVolumeExtension(context, value, node);
    if (node) draft.recordOrigin(at, node.at());
    else {draft.addNote("differs", {
        at,
        what: `volume "${name}" is used by no service, and left out`,
      });}
  }
  for (const section of ["networks", "secrets", "configs", "models"]) {
    const used = new Set(
      [...services.values()].map((service) => get(service, section)).flatMap((list) => [
        ...entriesOf(list).map(({ name }) => name),
        ...itemsOf(list).map((item) => peek(get(item, "source"))),
      ]),
    );
    for (const { name, value } of entriesOf(get(root, section))) {
      if (!used.has(name)) ignore(value);
    }
  }
  for (const { at, value } of entriesOf(root)) {
    if (!isDefault(value)) draft.recordOrigin(at, ["node_templates"]);
  }
}
