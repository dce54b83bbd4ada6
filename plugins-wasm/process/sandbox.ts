import { Host, Item, Json } from "../../plugin-pdk/assemblyscript/mod";
import { runAsOf } from "../_shared/run_as";
import { releaseOf } from "../_shared/source_folder";
import { Program } from "./program";

const directory = "org.khutulun:1.0::Directory";

/**
 * Returns the systemd plugin's `sandbox` value for a process, or `null` if the process has no sandbox. A process that runs as the
 * agent's user gets no mount namespace, which a user's manager cannot create on every host.
 */
export function sandboxOf(item: Item, host: Host): Json | null {
  const runAs = runAsOf(item);
  if (runAs == "unchanged" || !item.properties.booleanOr("sandbox", true)) return null;
  const writable: string[] = [];
  const readable = item.properties.textsOr("visible_paths", []);
  for (let i = 0; i < item.relations.length; i++) {
    const relation = item.relations[i];
    if (relation.side != "source") continue;
    if (!relation.other.at("types").asTexts().includes(directory)) continue;
    const declared = relation.other.at("properties").textOr("path", "");
    const path = relation.other.at("attributes").textOr("path", declared);
    const paths = relation.properties.booleanOr("read_only", false) ? readable : writable;
    if (path.length > 0 && !paths.includes(path)) paths.push(path);
  }
  const readOnly: string[] = [];
  for (let i = 0; i < readable.length; i++) {
    if (!writable.includes(readable[i])) readOnly.push(readable[i]);
  }
  return Json.object().set("isolates", Json.boolean(runAs != "agent")).setText("hidden", host.data)
    .set("writable", Json.texts(writable.sort())).set("readable", Json.texts(readOnly.sort()));
}

/** Whether a built program gets its private `/tmp` as `HOME`. A service's user has no home, but npm and gunicorn write there. */
export function needsHome(item: Item, program: Program, host: Host): bool {
  return releaseOf(item) != "" && runAsOf(item) == "service" && host.systemd == "system" &&
    item.properties.booleanOr("sandbox", true) && !program.settings.has("PrivateTmp") &&
    !program.environment.has("HOME");
}
