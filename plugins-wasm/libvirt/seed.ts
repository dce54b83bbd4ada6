import { Item } from "../../plugin-pdk/assemblyscript/mod";
import { Folder } from "../_shared/folder";
import { directoriesOf } from "../_shared/needs";
import { machineName, shellWords } from "../_shared/texts";
import { uuidOf } from "./domain";

/** Whether a guest is told anything by cloud-init. */
export function hasSeed(item: Item): bool {
  const names = ["user_data", "network_config"];
  for (let i = 0; i < names.length; i++) {
    if (item.properties.has(names[i]) || item.artifacts.has(names[i])) return true;
  }
  return directoriesOf(item).length > 0;
}

/** Says which files the NoCloud seed is made of; returns each as `NAME=PATH`. */
export function wantSeed(item: Item, folder: Folder): string[] {
  // With another id cloud-init would take the guest for new, and give it other host keys.
  const meta = `instance-id: ${uuidOf(item)}\nlocal-hostname: ${machineName(item.id)}\n`;
  const files = [written(folder, "meta-data", meta), given(item, folder, "user_data", "user-data")];
  if (item.properties.has("network_config") || item.artifacts.has("network_config")) {
    files.push(given(item, folder, "network_config", "network-config"));
  }
  const directories = directoriesOf(item);
  // A hook, as `mounts` of the vendor would give way to the user's own.
  let hook = "#cloud-boothook\n#!/bin/sh\n";
  for (let i = 0; i < directories.length; i++) {
    const inside = shellWords([directories[i].inside]);
    const tag = shellWords([directories[i].node]);
    hook += `mkdir -p ${inside}\nmountpoint -q ${inside} || mount -t virtiofs ${tag} ${inside}\n`;
  }
  if (directories.length > 0) files.push(written(folder, "vendor-data", hook));
  return files;
}

function given(item: Item, folder: Folder, property: string, name: string): string {
  const artifact = item.artifacts.find(property);
  if (artifact === null) return written(folder, name, item.properties.textOr(property, ""));
  return graft(name, artifact.at("hostPath").asText());
}

function written(folder: Folder, name: string, text: string): string {
  folder.want(name, text);
  return graft(name, `${folder.path}/${name}`);
}

function graft(name: string, path: string): string {
  return `${name}=${path.split("\\").join("\\\\").split("=").join("\\=")}`;
}
