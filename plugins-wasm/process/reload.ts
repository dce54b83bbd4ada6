import { Host, Item, Json, panic } from "../../plugin-pdk/assemblyscript/mod";
import { Enclosure } from "./enclosure";

const renderedType = "org.khutulun:1.0::RenderedFile";

const signals = ["HUP", "USR1", "USR2"];

/**
 * Returns the signal that makes the program reload its rendered files, or an empty string if it must be restarted
 * instead. Reloading needs systemd and a program that runs directly on the host.
 */
export function reloadSignal(item: Item, host: Host): string {
  const signal = item.properties.textOr("reload_signal", "");
  if (signal.length == 0 || host.systemd == "none" || !new Enclosure(item).isHost) return "";
  if (signals.includes(signal)) return signal;
  panic(`${item.id}: reload_signal must be one of ${signals.join(", ")}, found "${signal}"`);
  return "";
}

/**
 * Returns the names of the artifacts that the program reloads without a restart.
 *
 * @param unit The unit from a calling plugin, which lists the reloadable artifacts itself.
 */
export function reloadableFiles(item: Item, host: Host, unit: Json | null): string[] {
  if (unit !== null) return unit.textsOr("readAgain", []);
  const files: string[] = [];
  if (reloadSignal(item, host).length == 0) return files;
  // Environment files cannot be reloaded, because a program receives its variables only at start.
  const variables = item.properties.textsOr("environment_files", []);
  const names = item.artifacts.keys();
  for (let i = 0; i < names.length; i++) {
    if (variables.includes(names[i]) || !isRendered(item.artifacts.at(names[i]))) continue;
    files.push(names[i]);
  }
  return files;
}

export function isRendered(artifact: Json): bool {
  return artifact.at("types").asTexts().includes(renderedType);
}
