import { fail } from "../../../base/mod.ts";
import { positionOf, type YamlEntry, type YamlMap, type YamlNode } from "../../../yaml/mod.ts";
import { type ImportFiles, readText } from "../../draft/mod.ts";
import { checkConsistency } from "./consistency.ts";
import { countUses, Diagnostics } from "./diagnostics.ts";
import { readServiceFiles, resolveBareNames } from "./environment.ts";
import { deepCopy, entries, field, items, mapAt, recordAt, textAt, withFields } from "./nodes.ts";
import { normalize } from "./normalize.ts";
import type { ComposeProject, LoadOptions } from "./project.ts";
import { ProjectFiles } from "./project_files.ts";
import { ModelReader } from "./read_model.ts";
import { readSettings, type Settings } from "./settings.ts";

/**
 * Loads compose files, like `docker compose -f FILE…`, or one folder, like `docker compose` run in that folder. Throws
 * a `ProblemError` for the first error.
 */
export async function loadProject(
  importFiles: ImportFiles,
  paths: readonly string[],
  options: LoadOptions,
): Promise<ComposeProject> {
  const diagnostics = new Diagnostics(options.allowMissing ?? false);
  const files = new ProjectFiles(importFiles, diagnostics);
  const settings = await readSettings(files, paths, options);
  const { name, folder, lookup } = settings;
  const scope = { folder, lookup, home: options.environment.get("HOME"), includedBy: [] };
  const merged = await new ModelReader(files, scope).read(settings.paths);
  const services = merged?.get("services");
  if (!merged || entries(services).length === 0) {
    const file = files.nameOf(settings.paths[0]);
    // An empty file has a more specific message.
    if (!merged) await readText(importFiles, file);
    fail("IMPORT_FORM", {
      what: `Cannot import "${file}"`,
      ...(merged && { where: { position: positionOf(services ?? merged) } }),
      why: "It has no services",
      fix: 'Name a compose file that has entries under "services"',
    });
  }
  const model = resolveBareNames(normalize(merged, name, diagnostics), lookup);
  const [active, inactive] = await selectServices(model.get("services")!, settings, files);
  const root = deepCopy(withFields(model, { services: active }));
  const inactiveServices = deepCopy(inactive);
  checkConsistency(root, inactiveServices, diagnostics);
  const variableUses = countUses(recordAt({ root, inactiveServices }, root));
  for (const [variable, count] of diagnostics.references) {
    variableUses.set(variable, (variableUses.get(variable) ?? 0) + count);
  }
  const { warnings } = diagnostics;
  const { texts, envFiles } = files;
  return { name, folder, root, inactiveServices, texts, envFiles, variableUses, warnings };
}

/** Returns the active and the inactive services, with their env files and label files merged in. */
async function selectServices(
  services: YamlNode,
  { profiles, lookup }: Settings,
  files: ProjectFiles,
): Promise<[YamlMap, YamlMap]> {
  const [active, inactive]: YamlEntry[][] = [[], []];
  for (const { key, value } of entries(services)) {
    const own = items(field(value, "profiles")).map((profile) => textAt(profile));
    const isActive = own.length === 0 ||
      profiles.some((each) => each === "*" || own.includes(each));
    const read = (): Promise<YamlMap> => readServiceFiles(value as YamlMap, files, lookup);
    // Compose does not read the files of an inactive service.
    const service = await (isActive ? read() : files.diagnostics.ignoringErrors(read));
    (isActive ? active : inactive).push({ key, value: service });
  }
  return [mapAt(active, services), mapAt(inactive, services)];
}
