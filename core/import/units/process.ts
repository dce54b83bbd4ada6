/** Converts the [Service] section of a plain unit to the properties of a `Process` node. */
import { literal, looksSecret, type SecretNames, type TemplatePath } from "../draft/mod.ts";
import { execLine } from "./exec_line.ts";
import { assignedVariables } from "./service_environment.ts";
import { importSupervision, setProperty, type UnitImport } from "./supervision.ts";
import type { Setting } from "./unit_syntax.ts";

export interface ProcessImport extends UnitImport {
  readonly secrets: SecretNames;
}

/** Keys that may be repeated in a unit, and whose values can be joined with spaces. */
const joinableKeys =
  /^(.*Paths|.*Directories|.*Directory|CapabilityBoundingSet|AmbientCapabilities|SystemCallFilter|RestrictAddressFamilies|SupplementaryGroups|DeviceAllow|UnsetEnvironment|PassEnvironment|.*Preserve)$/;

export function importProcess(context: ProcessImport): void {
  const { unit } = context;
  importCommand(context);
  importType(context);
  for (const [key, property] of [["User", "user"], ["Group", "group"]]) {
    const setting = unit.last("Service", key);
    if (setting) setProperty(context, setting, property, literal(setting.value));
  }
  for (const [name, value, setting] of assignedVariables(unit)) {
    unit.draft.recordOrigin(setting.at, setVariable(context, name, value, setting));
  }
  importPaths(context);
  importSupervision(context);
  // These keys only help systemd to find the main process, which now runs in the foreground.
  unit.ignore("Service", "PIDFile", "BusName");
  for (const key of unit.unconsumedKeys("Service")) {
    if (/^[A-Z][A-Za-z0-9]*$/.test(key)) copyToSettings(context, key);
  }
}

function importCommand(context: ProcessImport): void {
  const { unit } = context;
  const all = unit.all("Service", "ExecStart");
  const last = all.at(-1)!;
  const { words, prefix } = execLine(last.value);
  const place = setProperty(context, last, "command", words.map(literal));
  if (all.length > 1) {
    unit.addNote("lost", last, `only the last of ${all.length} commands is run`, { place });
  }
  if (/[-+!]/.test(prefix)) {
    const what =
      `the "${prefix}" command prefix: the command runs with the process's privileges, and a failure is not ignored`;
    unit.addNote("lost", last, what, { place });
  }
  if (prefix.includes("@")) {
    unit.addNote("lost", last, 'the "@" command prefix: the program gets its path as its name', {
      place,
    });
  }
}

function importType({ unit }: ProcessImport): void {
  const type = unit.last("Service", "Type");
  if (!type || /^(simple|exec|idle|oneshot)$/.test(type.value)) return;
  if (type.value === "forking") {
    const what = "the program forks into the background, where it cannot be supervised";
    unit.addNote("decide", type, what, { fix: "Add the option that keeps it in the foreground" });
  } else {
    const what =
      "the process counts as ready as soon as it runs, without waiting for its readiness notification";
    unit.addNote("differs", type, what, { fix: "To wait for readiness, add a HealthCheck policy" });
  }
}

function importPaths(context: ProcessImport): void {
  const { unit } = context;
  const pathOf = ({ value }: Setting) => value.replace(/^-/, "");
  const files = unit.all("Service", "EnvironmentFile");
  for (const setting of files) {
    const paths = files.map((each) => literal(pathOf(each)));
    const place = setProperty(context, setting, "environment_files", paths);
    if (!setting.value.startsWith("-")) continue;
    const what = "must exist: the process does not start if the file is missing";
    unit.addNote("differs", setting, what, { place, item: pathOf(setting) });
  }
  const directory = unit.last("Service", "WorkingDirectory");
  if (!directory) return;
  if (pathOf(directory).startsWith("/")) {
    setProperty(context, directory, "working_directory", literal(pathOf(directory)));
  } else {
    const what = `WorkingDirectory=${directory.value}: only absolute paths are supported`;
    unit.addNote("lost", directory, what);
  }
}

function setVariable(
  { unit, node, secrets }: ProcessImport,
  name: string,
  value: string,
  setting: Setting,
): TemplatePath {
  const use = secrets.useFor(name);
  if (use) {
    node.map(use.property).set(use.variable, use.secret);
    return node.at("properties", use.property, use.variable);
  }
  const place = node.at("properties", "environment", name);
  node.map("environment").set(name, literal(value));
  if (looksSecret(name, value)) {
    const what =
      `${name} looks like a secret, and would be stored unencrypted in the cluster state`;
    unit.addNote("decide", setting, what, {
      place,
      fix: secrets.adviceFor(unit.name, name, value),
    });
  }
  return place;
}

/** Copies a key to the `settings` property, which holds one value per key. */
function copyToSettings({ unit, node }: ProcessImport, key: string): void {
  const all = unit.all("Service", key);
  const last = all.at(-1);
  if (!last) return;
  const place = node.at("properties", "settings", key);
  const between = key.startsWith("Exec") ? " ; " : joinableKeys.test(key) ? " " : undefined;
  const value = between === undefined ? last.value : all.map((each) => each.value).join(between);
  node.map("settings").set(key, literal(value));
  unit.draft.recordOrigin(last.at, place);
  if (between === undefined && all.length > 1) {
    const what = `${all.length - 1} of ${all.length} lines ${key}=: a template supports only one`;
    unit.addNote("lost", last, what, { place });
  }
}
