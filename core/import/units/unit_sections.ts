import type { Pair } from "../compose/mod.ts";
import { list, text } from "./quadlet.ts";
import type { Setting, UnitFile, UnitReader } from "./unit_file.ts";
import { toComposeDuration } from "./words.ts";

/** [Service] keys that are converted here or do not matter for a container, whose image is pulled before it starts. */
const known = new Set(["Restart", "RestartSec", "TimeoutStopSec", "TimeoutStartSec", "Type"]);

/** Converts a quadlet's [Unit] and [Service] sections, such as restart policy and dependencies, to compose keys. */
export function unitSectionPairs(reader: UnitReader, unit: UnitFile): readonly Pair[] {
  const pairs: Pair[] = [];
  const add = (name: string, setting: Setting | undefined, value = setting?.value ?? "") => {
    if (setting) pairs.push({ name, at: setting.at, value: text(value, setting.at) });
  };
  add("Description", unit.last("Unit", "Description"));
  const restart = unit.last("Service", "Restart");
  add("restart", restart, restart && restartOf(restart.value));
  add("RestartSec", unit.last("Service", "RestartSec"));
  const stop = unit.last("Service", "TimeoutStopSec");
  add("stop_grace_period", stop, stop && toComposeDuration(stop.value).replace(/^\d+$/, "$&s"));
  for (const key of unit.keys("Service")) {
    if (!known.has(key)) add(key, unit.last("Service", key));
  }
  const needed = neededUnits(unit).map(([name, { at }]) => text(name, at));
  const [first] = needed;
  if (first) pairs.push({ name: "depends_on", at: first, value: list(needed, first) });
  const isOfHost = /\/containers\/systemd\//.test(reader.files.absolute(unit.path));
  if (isOfHost) add("Replaces", unit.last("Container", "Image"), `${unit.name}.service`);
  return pairs;
}

/** Maps systemd's `Restart=` values to the three that Khutulun supports. */
export function restartOf(value: string): string {
  return /^(no|always)$/.test(value) ? value : "on-failure";
}

/** Returns the services that a unit depends on, excluding system services and units that quadlet generates. */
export function neededUnits(unit: UnitFile): readonly (readonly [string, Setting])[] {
  const found = new Map<string, Setting>();
  for (const key of ["After", "Requires", "BindsTo", "Wants"]) {
    for (const setting of unit.all("Unit", key)) {
      for (const name of setting.value.split(/\s+/)) {
        const [, stem] = /^(.+)\.(?:service|container)$/.exec(name) ?? [];
        if (!stem || /-(network|volume|pod|image|build)$|^(systemd|network|dbus)\b/.test(stem)) {
          continue;
        }
        if (!found.has(stem)) found.set(stem, setting);
      }
    }
  }
  return [...found];
}
