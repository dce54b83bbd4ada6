import { Host, Item, panic } from "../../plugin-pdk/assemblyscript/mod";
import { checkPath } from "../_shared/requirements";
import { Settings } from "../_shared/texts";

const archive = "org.khutulun:1.0::Archive";
const rendered = "org.khutulun:1.0::RenderedFile";

export function programOf(item: Item): string {
  return item.properties.textOr("program", "tofu");
}

/**
 * Returns the `settings` file for a module's `run` script.
 *
 * @param given Paths of files that are not on shared storage yet. They are next to the script as `file.0`, `file.1`, …
 */
export function settingsOf(item: Item, host: Host, given: string[] = []): string {
  const program = programOf(item);
  const mirror = item.properties.textOr("provider_mirror", "");
  if (mirror.length > 0) checkPath(item, "provider_mirror", mirror);
  const isTerraform = program.substring(program.lastIndexOf("/") + 1).startsWith("terraform");
  const key = item.properties.textOr("state_key", "");
  const variables = ["TF_IN_AUTOMATION=1"];
  const environment = item.properties.objectOr("environment");
  const names = environment.keys();
  for (let i = 0; i < names.length; i++) {
    variables.push(`${names[i]}=${environment.at(names[i]).asText()}`);
  }
  return new Settings().set("program", program).set("mirror", mirror)
    .set("kept", `${host.kept}/${item.name}`).set("key_name", key)
    .set("key", isTerraform ? "" : `${host.runtime}/secrets/${item.name}/${key}`)
    .set("values", item.properties.textOr("secret_values_file", ""))
    .set("start_script", item.boot.textOr("script", ""))
    .words("variables", variables).commands("sources", sourcesOf(item, given)).text;
}

/** Returns the commands that copy or unpack the module's files from shared storage. */
function sourcesOf(item: Item, given: string[]): string[][] {
  const names = item.artifacts.keys();
  const commands: string[][] = [];
  for (let i = 0; i < names.length; i++) {
    const artifact = item.artifacts.at(names[i]);
    const types = artifact.at("types").asTexts();
    const stored = artifact.at("path").asText();
    const path = given.includes(stored) ? `../file.${given.indexOf(stored)}` : stored;
    if (types.includes(rendered)) {
      panic(`${item.id}: a module cannot have a rendered file`, 'Pass values in "inputs" instead');
    }
    const strip = artifact.at("properties").integerOr("strip", 0).toString();
    const name = artifact.at("fileName").asText();
    commands.push(types.includes(archive) ? ["unpack", path, strip] : ["copy", path, name]);
  }
  return commands;
}

/**
 * Returns the program, variables and file digests for change detection. Paths are excluded, as any template change
 * alters them.
 */
export function contentOf(item: Item): string {
  const names = item.artifacts.keys();
  let content = programOf(item) + item.properties.objectOr("environment").toString();
  for (let i = 0; i < names.length; i++) {
    content += item.artifacts.at(names[i]).at("digest").asText();
  }
  return content;
}
