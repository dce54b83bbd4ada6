import { fail, parentOf } from "../../base/mod.ts";
import { importProject } from "../compose/mod.ts";
import type { DraftResult, ImportOptions } from "../draft/mod.ts";
import { addDependencies } from "./dependencies.ts";
import { quadletKeys } from "./quadlet_keys.ts";
import { QuadletModel } from "./quadlet_model.ts";
import { importSchedule } from "./schedule.ts";
import { importSupervision, replaceInstalledUnit } from "./supervision.ts";
import type { UnitFile } from "./unit_file.ts";
import type { UnitReader } from "./unit_reader.ts";

/**
 * Converts quadlet containers, with their pods, networks and volumes, to a template draft.
 *
 * 1. The settings for podman are translated to a Compose model, so that both formats share one converter.
 * 2. The settings for systemd are applied to the resulting nodes, as for a plain service.
 */
export async function importQuadlets(
  reader: UnitReader,
  named: readonly UnitFile[],
  options: ImportOptions,
): Promise<DraftResult> {
  const { files, draft } = reader;
  const model = new QuadletModel(reader, await containersOf(reader, named), options.inPlace);
  const root = await model.translate();
  const [first] = model.containers;
  const project = options.project ?? [...model.pods].at(0) ?? first.name;
  const variableUses = new Map<string, number>();
  for (const [name, count] of model.environments.flatMap(({ references }) => [...references])) {
    variableUses.set(name, (variableUses.get(name) ?? 0) + count);
  }
  const written = { root, folder: parentOf(first.absolutePath), texts: reader.texts, variableUses };
  const result = await importProject(files, draft, written, { ...options, project }, quadletKeys);
  for (const unit of model.containers) await importSystemdSections(reader, unit);
  addDependencies(model.containers, reader.used);
  for (const unit of named.filter((each) => !reader.used.has(each))) {
    const what = `${unit.fileName} is not used by an imported container`;
    draft.addNote("lost", { at: unit.start, key: "unused-file", what });
  }
  for (const { unit, required } of model.environments) {
    for (const [name, setting] of required) {
      if (draft.inputs.has(name)) continue;
      const what = `${name} cannot be an input, so the template contains the text \${${name}}`;
      unit.addNote("lost", setting, what, {
        fix: "Set the variable with Environment= in [Service]",
      });
    }
  }
  reader.reportUnconsumed();
  return { ...result, texts: reader.texts };
}

/** Returns the named containers, and the containers of the named pods. */
async function containersOf(
  reader: UnitReader,
  named: readonly UnitFile[],
): Promise<readonly UnitFile[]> {
  const found: UnitFile[] = [];
  for (const unit of named) {
    if (unit.type === "container") found.push(unit);
    if (unit.type !== "pod") continue;
    const near = await reader.containersNear(unit.folder);
    found.push(...near.filter((each) => each.peek("Container", "Pod") === unit.fileName));
  }
  const empty = found.find((unit) => unit.peek("Container", "Image") === undefined);
  if (found.length === 0 || empty) {
    fail("IMPORT_FORM", {
      what: `Cannot import "${(empty ?? named[0]).path}"`,
      why: empty ? 'No image is named by "Image=" under [Container]' : "It has no container",
      fix:
        "Name a .container file with an image, or a .pod file with .container files in the same folder",
    });
  }
  const twin = found.find((unit) => found.some((each) => each !== unit && each.name === unit.name));
  if (twin) {
    fail("IMPORT_FORM", {
      what: `Cannot import "${twin.path}"`,
      why: `Another imported file is also named ${twin.fileName}`,
      fix: "Import the files separately",
    });
  }
  return found;
}

async function importSystemdSections(reader: UnitReader, unit: UnitFile): Promise<void> {
  const node = reader.draft.nodes.get(unit.name)!;
  const isJob = importSchedule(unit, await reader.useTimersOf(unit), node);
  const type = unit.last("Service", "Type");
  if (type && !/^(notify|oneshot)$/.test(type.value)) {
    unit.addNote("lost", type, `Type=${type.value}: a quadlet allows only notify and oneshot`);
  }
  // A long start timeout allows for the image pull, which Khutulun completes before the container starts.
  if (!isJob) unit.ignore("Service", "TimeoutStartSec");
  importSupervision({ unit, node, isJob });
  if (unit.absolutePath.includes("/containers/systemd/")) {
    replaceInstalledUnit(unit, node, unit.systemdName);
  }
}
