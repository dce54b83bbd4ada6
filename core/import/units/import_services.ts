import { fail } from "../../base/mod.ts";
import {
  type DraftResult,
  type ImportOptions,
  type NodeDraft,
  projectName,
  SecretNames,
} from "../draft/mod.ts";
import { addDependencies } from "./dependencies.ts";
import { execLine } from "./exec_line.ts";
import { importProcess } from "./process.ts";
import { importSchedule } from "./schedule.ts";
import { replaceInstalledUnit } from "./supervision.ts";
import type { UnitFile } from "./unit_file.ts";
import type { UnitReader } from "./unit_reader.ts";
import { isYes } from "./words.ts";

/** Converts systemd services, and the timers that start them, to a template draft. */
export async function importServices(
  reader: UnitReader,
  units: readonly UnitFile[],
  options: ImportOptions,
): Promise<DraftResult> {
  const { draft } = reader;
  draft.reserve(units.map(({ name }) => name));
  const project = projectName(options.project ?? units[0].name.replace(/@.*$/, ""));
  const secrets = new SecretNames(project, options.secrets);
  for (const unit of units) {
    reader.use(unit);
    if (execLine(unit.last("Service", "ExecStart")?.value ?? "").words.length === 0) {
      fail("IMPORT_FORM", {
        what: `Cannot import "${unit.path}"`,
        why: 'No program is named by "ExecStart=" under [Service]',
        fix: "Name a service that runs a program",
      });
    }
    const node = draft.node(unit.name, "Process");
    draft.recordOrigin(unit.start, node.at());
    const isJob = importSchedule(unit, await reader.useTimersOf(unit), node);
    importProcess({ unit, node, secrets, isJob });
    addPrivilegeOptOuts(unit, node);
    if (/\/systemd\/(system|user)\//.test(unit.absolutePath)) {
      replaceInstalledUnit(unit, node, unit.name);
    }
  }
  addDependencies(new Set(units), reader.used);
  reader.reportUnconsumed();
  return { project, draft, texts: reader.texts, secrets };
}

/** Opts out of the profile's sandbox and service user, because the unit's program was not set up for either. */
function addPrivilegeOptOuts(unit: UnitFile, node: NodeDraft): void {
  const { remarks } = unit.draft;
  const isDynamic = isYes(unit.peek("Service", "DynamicUser"));
  const isUserUnit = unit.absolutePath.includes("/systemd/user/");
  if (!node.properties.has("user") && !isDynamic && !isUserUnit) {
    node.properties.set("user", "root");
    const remark = "as in the unit; without this line, the service's own user in a sandbox";
    remarks.push([node.at("properties", "user"), remark]);
  } else if (!["root", "0"].includes(String(node.properties.get("user")))) {
    node.properties.set("sandbox", false);
    const remark = "as in the unit; without this line, only the node's directories are writable";
    remarks.push([node.at("properties", "sandbox"), remark]);
  }
}
