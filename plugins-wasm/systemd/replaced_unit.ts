import { Host, Item, panic, plainValue } from "../../plugin-pdk/assemblyscript/mod";
import { showUnits, UnitState } from "./unit_state";

/** The name prefixes of Khutulun's own units: services, the agent, the fence and the boot gate. */
const ownPrefixes = ["khutulun.", "khutulun-"];

/** The start of the unit comment that records a completed replacement, so that the old unit is stopped only once. */
export const replacedMark = "# Replaces ";

/** Returns the comment line that records a replacement, or no lines if `name` is empty. */
export function replacedLines(name: string): string[] {
  return name.length > 0 ? [replacedMark + plainValue(name)] : [];
}

/** Returns the replaced name that a unit's text records, or an empty string if there is none. */
export function replacedIn(text: string): string {
  const lines = text.split("\n");
  for (let i = 0; i < lines.length && !lines[i].startsWith("["); i++) {
    if (lines[i].startsWith(replacedMark)) return lines[i].substring(replacedMark.length);
  }
  return "";
}

/** A pre-existing unit that an item replaces. Its files are not changed, so it can be started again at any time. */
export class ReplacedUnit {
  constructor(
    readonly unit: string,
    /** The `systemctl` arguments that stop and disable the unit. Empty if the unit is neither running nor enabled. */
    readonly commands: string[][],
  ) {}
}

/** Inspects the unit that an item replaces. Rejects a replacement that could not be undone. */
export function findReplaced(item: Item, host: Host): ReplacedUnit {
  const name = item.properties.at("replacedUnit").asText();
  const state = showUnits(host, [name]).get(name);
  // Resolve an alias to the unit's real name.
  const unit = state.get("Id").length > 0 ? state.get("Id") : name;
  for (let i = 0; i < ownPrefixes.length; i++) {
    if (!unit.startsWith(ownPrefixes[i])) continue;
    panic(`${item.id}: it cannot replace ${unit}, which is Khutulun's own`);
  }
  const file = state.get("UnitFileState");
  if (file == "transient") {
    panic(
      `${item.id}: it cannot replace ${unit}, which systemd-run created: stopping a transient unit would delete it`,
    );
  }
  const isGenerated = file == "generated";
  const isThere = state.isLive || file.startsWith("enabled") || isGenerated ||
    state.triggers.length > 0;
  if (!state.isKnown || !isThere) return new ReplacedUnit(unit, []);
  const disable = ["--no-reload", "disable", "--now"];
  if (!isGenerated) return new ReplacedUnit(unit, [disable.concat([unit]).concat(state.triggers)]);
  // Mask a generated unit, because it cannot be disabled. Its triggers have unit files, so they can only be disabled.
  const mask = ["--no-reload", "mask", "--now", unit];
  const starters = state.triggers;
  return new ReplacedUnit(unit, starters.length > 0 ? [disable.concat(starters), mask] : [mask]);
}
