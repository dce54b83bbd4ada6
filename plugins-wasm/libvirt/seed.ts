import { digestFile, Item } from "../../plugin-pdk/assemblyscript/mod";
import { ScriptFolder } from "../_shared/script_folder";
import { directoriesOf } from "../_shared/requirements";
import { machineName, shellWords } from "../_shared/texts";
import { uuidOf } from "./domain";

/** Whether the guest needs a cloud-init seed image. */
export function hasSeed(item: Item): bool {
  const names = ["user_data", "network_config"];
  for (let i = 0; i < names.length; i++) {
    if (item.properties.has(names[i]) || item.artifacts.has(names[i])) return true;
  }
  return directoriesOf(item).length > 0;
}

/** Sets the desired files of the NoCloud seed, and returns each as `NAME=PATH`. */
export function setSeedFiles(item: Item, folder: ScriptFolder): string[] {
  // The instance id must be stable. Otherwise cloud-init treats the guest as new and regenerates its host keys.
  const meta = `instance-id: ${uuidOf(item)}\nlocal-hostname: ${machineName(item.id)}\n`;
  const files = [written(folder, "meta-data", meta), given(item, folder, "user_data", "user-data")];
  if (item.properties.has("network_config") || item.artifacts.has("network_config")) {
    files.push(given(item, folder, "network_config", "network-config"));
  }
  const directories = directoriesOf(item);
  // Use a boot hook, because `mounts` in the user data would override `mounts` in the vendor data.
  let hook = "#cloud-boothook\n#!/bin/sh\n";
  for (let i = 0; i < directories.length; i++) {
    const inside = shellWords([directories[i].inside]);
    const tag = shellWords([directories[i].node]);
    hook += `mkdir -p ${inside}\nmountpoint -q ${inside} || mount -t virtiofs ${tag} ${inside}\n`;
  }
  if (directories.length > 0) files.push(written(folder, "vendor-data", hook));
  return files;
}

/** Warns about changed settings that cloud-init applies only once for each instance id. */
export function seedNotices(item: Item, folder: ScriptFolder): string[] {
  const notices: string[] = [];
  const properties = ["user_data", "network_config"];
  for (let i = 0; folder.has("meta-data") && i < properties.length; i++) {
    const artifact = item.artifacts.find(properties[i]);
    const isChanged = artifact === null
      ? folder.read(properties[i].replace("_", "-")) != item.properties.textOr(properties[i], "")
      : digestFile(artifact.at("hostPath").asText()) != artifact.at("digest").asText();
    if (!isChanged || artifact === null && !item.properties.has(properties[i])) continue;
    notices.push(
      `${
        properties[i]
      } has changed, but cloud-init applies most settings only at the first boot, so old keys stay valid. ` +
        "Make the change in the guest too, or rename the node to start from a new disk",
    );
  }
  return notices;
}

function given(item: Item, folder: ScriptFolder, property: string, name: string): string {
  const artifact = item.artifacts.find(property);
  if (artifact === null) return written(folder, name, item.properties.textOr(property, ""));
  return graft(name, artifact.at("hostPath").asText());
}

function written(folder: ScriptFolder, name: string, text: string): string {
  folder.setDesired(name, text);
  return graft(name, `${folder.path}/${name}`);
}

function graft(name: string, path: string): string {
  return `${name}=${path.split("\\").join("\\\\").split("=").join("\\=")}`;
}
