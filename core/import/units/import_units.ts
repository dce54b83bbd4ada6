import { fail, parentOf } from "../../base/mod.ts";
import {
  Draft,
  type DraftResult,
  type ImportFiles,
  type ImportOptions,
  literal,
  type NodeDraft,
  projectName,
  SecretNames,
} from "../draft/mod.ts";
import { neededUnits } from "./unit_sections.ts";
import { calendarOf } from "./calendar.ts";
import { execLine } from "./exec_line.ts";
import { importService } from "./process.ts";
import { type Setting, type UnitFile, UnitReader } from "./unit_file.ts";

/** [Unit] keys for documentation, ordering and start limits, which are converted separately or ignored. */
const handledUnitKeys =
  /^(Description|Documentation|After|Before|Wants|Requires|BindsTo|PartOf|StartLimit\w+|DefaultDependencies|RequiresMountsFor|Conflicts)$/;

/** Converts systemd services, and the timers that start them, to a template draft. */
export async function importUnits(
  files: ImportFiles,
  paths: readonly string[],
  options: ImportOptions,
): Promise<DraftResult> {
  const draft = new Draft();
  const reader = new UnitReader(files, draft);
  const units = new Map<string, UnitFile>();
  const timers = new Map<string, UnitFile>();
  for (const path of paths) {
    const isTimer = /\.timer$/i.test(path);
    const timer = isTimer ? await reader.read(path) : undefined;
    const target = timer?.last("Timer", "Unit")?.value ??
      path.replace(/^.*\//, "").replace(/\.timer$/, ".service");
    const folder = parentOf(path);
    const unit = await reader.read(
      isTimer ? `${folder}${folder === "" ? "" : "/"}${target}` : path,
    );
    units.set(unit.name, unit);
    const own = timer ?? await reader.beside(path, `${unit.name}.timer`);
    if (own) timers.set(unit.name, own);
  }
  draft.reserve(units.keys());
  const project = projectName(options.project ?? units.keys().next().value!.replace(/@.*$/, ""));
  const secrets = new SecretNames(project, options.secrets);
  const all = { draft, reader, secrets, names: new Set(units.keys()) };
  for (const unit of units.values()) importUnit(all, unit, timers.get(unit.name));
  return { project, draft, texts: reader.texts, secrets };
}

/** The state that all units of one import share. */
interface Units {
  readonly draft: Draft;
  readonly reader: UnitReader;
  readonly secrets: SecretNames;
  readonly names: ReadonlySet<string>;
}

function importUnit(
  { draft, reader, secrets, names }: Units,
  unit: UnitFile,
  timer: UnitFile | undefined,
): void {
  const command = execLine(unit.last("Service", "ExecStart")?.value ?? "");
  if (command.words.length === 0) {
    fail("IMPORT_FORM", {
      what: `Cannot import "${unit.path}"`,
      why: 'No program is named by "ExecStart=" under [Service]',
      fix: "Name a service that runs a program",
    });
  }
  const node = draft.node(unit.name, "Process");
  const start = unit.settings[0]?.at;
  if (start) draft.recordOrigin(start, node.at());
  const isJob = timer !== undefined || unit.last("Service", "Type")?.value === "oneshot";
  const addNote = (kind: "decide" | "differs" | "lost", { at }: Setting, what: string) =>
    draft.addNote(kind, { at, service: unit.name, what, place: node.at() });
  node.description = unit.last("Unit", "Description")?.value;
  if (timer) schedule(draft, node, timer);
  else if (isJob) unscheduled(draft, node, unit);
  importService({ draft, unit, node, secrets, isJob });
  for (const [name, setting] of neededUnits(unit)) {
    if (names.has(name)) draft.recordOrigin(setting.at, node.require("dependency", name));
    else addNote("lost", setting, `the dependency on "${name}", which was not imported`);
  }
  startLimit(draft, unit, node);
  for (const key of unit.keys("Unit")) {
    const last = unit.last("Unit", key);
    if (last && !handledUnitKeys.test(key)) {
      addNote("lost", last, `${key}=${last.value}: this [Unit] setting is not supported`);
    }
  }
  const path = reader.files.absolute(unit.path);
  addPrivilegeOptOuts(draft, node, unit, path);
  if (start && /\/systemd\/(system|user)\//.test(path)) replace(draft, node, unit, start);
}

/** Opts out of the profile's sandbox and service user, because the unit's program was not set up for either. */
function addPrivilegeOptOuts(draft: Draft, node: NodeDraft, unit: UnitFile, path: string): void {
  const isDynamic = /^(1|y|yes|t|true|on)$/i.test(unit.last("Service", "DynamicUser")?.value ?? "");
  const isUserUnit = path.includes("/systemd/user/");
  if (!node.properties.has("user") && !isDynamic && !isUserUnit) {
    node.properties.set("user", "root");
    const remark = "as in the unit; without this line, the service's own user in a sandbox";
    draft.remarks.push([node.at("properties", "user"), remark]);
  } else if (!["root", "0"].includes(String(node.properties.get("user")))) {
    node.properties.set("sandbox", false);
    const remark = "as in the unit; without this line, only the node's directories are writable";
    draft.remarks.push([node.at("properties", "sandbox"), remark]);
  }
}

/** Sets `replaces`, because the installed unit would otherwise keep running alongside the imported process. */
function replace(draft: Draft, node: NodeDraft, { name }: UnitFile, at: Setting["at"]): void {
  node.properties.set("replaces", name);
  draft.addNote("decide", {
    at,
    service: name,
    place: node.at("properties", "replaces"),
    item: `${name}.service`,
    what: "is stopped permanently when the imported service first starts on its host",
    fix: 'To run both, remove "replaces"',
  });
}

function startLimit(draft: Draft, unit: UnitFile, node: NodeDraft): void {
  const limit = Number(unit.last("Unit", "StartLimitBurst")?.value);
  if (limit > 0) draft.policy(`${node.name}-restarts`, "Restart", node.name, { limit });
}

/** Schedules a oneshot unit that has no timer: `once` if it was enabled at boot, or else `by-hand`. */
function unscheduled(draft: Draft, node: NodeDraft, unit: UnitFile): void {
  const boot = unit.last("Install", "WantedBy");
  node.properties.set("schedule", boot ? "once" : "by-hand");
  if (!boot) return;
  draft.addNote("differs", {
    at: boot.at,
    service: unit.name,
    place: node.at("properties", "schedule"),
    what: "the unit ran at every boot, but the job runs once for each deployed version",
  });
}

/** Converts a timer to the process's `schedule` property. */
function schedule(draft: Draft, node: NodeDraft, timer: UnitFile): void {
  const place = node.at("properties", "schedule");
  node.properties.set("schedule", "by-hand");
  const calendars = timer.all("Timer", "OnCalendar");
  const [first, ...more] = calendars;
  const addNote = (kind: "differs" | "lost", { at }: Setting, what: string) =>
    draft.addNote(kind, { at, service: node.name, place, what });
  if (first) {
    node.properties.set("schedule", literal(first.value));
    draft.recordOrigin(first.at, place);
    for (const each of more) {
      addNote("lost", each, `OnCalendar=${each.value}: a job supports only one schedule`);
    }
  }
  for (const key of timer.keys("Timer")) {
    const last = timer.last("Timer", key);
    if (!last || /^(OnCalendar|Unit|AccuracySec|Persistent)$/.test(key)) continue;
    const calendar = /^On(UnitActive|UnitInactive)Sec$/.test(key) && !first
      ? calendarOf(last.value)
      : undefined;
    if (calendar) {
      node.properties.set("schedule", calendar);
      addNote(
        "differs",
        last,
        `the job runs on the schedule ${calendar} instead of ${last.value} after its last run`,
      );
    } else addNote("lost", last, `${key}=${last.value}: a job supports only calendar schedules`);
  }
}
