/** The arguments and variables with which the script builds a release. */
import { Host, Item, Json } from "../../plugin-pdk/assemblyscript/mod";
import { sandboxLines } from "../_shared/sandbox";
import { sourceFolderOf } from "../_shared/source_folder";
import { shellWords } from "../_shared/texts";
import { bindPath, runDescription, runProperty } from "../_shared/unit_syntax";
import { Builds } from "./builds";

/** The properties that can change the result of `install`, besides its inputs. */
const installProperties = ["install", "packages", "environment", "secrets", "search_path"]
  .concat(["khutulun.rebuild"]);
const platformFacts = ["architecture", "distribution", "distributionVersion"];

/** Returns the variables of a load, which needs only the user whose group may read the release. */
export function userVariables(item: Item): Json {
  const id = item.properties.integerOr("build_user_id", 0);
  return id == 0 ? Json.object() : Json.object().setText("BUILD_USER", id.toString());
}

/** @param reader The item whose secret files the build reads. */
export function buildVariables(item: Item, host: Host, builds: Builds, reader: Item): Json {
  const source = item.artifacts.at(sourceFolderOf(item)).at("properties");
  const secrets = source.objectOr("secrets");
  const variables = secrets.keys();
  const names: string[] = [];
  for (let i = 0; i < variables.length; i++) names.push(secrets.at(variables[i]).asText());
  const inputs = source.textsOr("install_inputs", []);
  const runtime = `${host.runtime}/${builds.name}`;
  // The script replaces "@" with the name of the folder that the command changes.
  const writable = isIsolated(item)
    ? runProperty(`BindPaths=${bindPath(item.id, `${builds.releases}/@`)}`)
    : "";
  return userVariables(item)
    .setText("BUILD_INSTALL", source.textOr("install", "").trim())
    .setText("BUILD_INPUTS", inputs.length == 0 ? "" : `${inputs.join("\n")}\n`)
    .setText("BUILD_COMMAND", source.textOr("build", "").trim())
    .setText("BUILD_VARIABLES", exportsOf(source, runtime))
    .setText("BUILD_SECRETS", names.join(" "))
    .setText(
      "BUILD_SECRETS_FROM",
      names.length == 0 ? "" : `${host.runtime}/secrets/${reader.name}`,
    )
    .setText("BUILD_KEY", installKey(source, host, builds))
    .setText("BUILD_STORE", item.properties.objectOr("image_store").textOr("path", ""))
    .setText("BUILD_MANAGER", host.systemd)
    .setText("BUILD_PRIVATE", runtime)
    .setText("BUILD_WRITABLE", writable);
}

/** Returns the options of systemd-run for the default sandbox of a process. Nodes share the build, so their own settings do not apply. */
export function sandboxOptions(item: Item, host: Host, builds: Builds): string[] {
  if (host.systemd == "none") return [];
  const sandbox = Json.object().set("isolates", Json.boolean(isIsolated(item)))
    .setText("hidden", host.data).set("writable", Json.texts([`${builds.path}/cache`]))
    .set("readable", Json.texts([builds.releases]));
  const lines = sandboxLines(item.id, sandbox, Json.object(), false);
  const options = [runDescription(`Build of ${item.service}`)];
  for (let i = 0; i < lines.length; i++) options.push(runProperty(lines[i]));
  return options;
}

function isIsolated(item: Item): bool {
  return item.properties.has("build_user_id");
}

/** Returns the shell commands that set the variables of `install` and `build`, in their working directory. */
function exportsOf(source: Json, runtime: string): string {
  const lines: string[] = [];
  const environment = source.objectOr("environment");
  let names = environment.keys();
  for (let i = 0; i < names.length; i++) {
    lines.push(shellWords(["export", `${names[i]}=${environment.at(names[i]).asText()}`]));
  }
  const secrets = source.objectOr("secrets");
  names = secrets.keys();
  for (let i = 0; i < names.length; i++) {
    const path = `${runtime}/secrets/${secrets.at(names[i]).asText()}`;
    lines.push(shellWords(["export", `${names[i]}=${path}`]));
  }
  const folders = source.textsOr("search_path", []);
  let path = "";
  for (let i = 0; i < folders.length; i++) path += `$PWD/${shellWords([folders[i]])}:`;
  lines.push(`PATH=${path}$PATH`);
  return lines.join("\n");
}

/** Dependencies contain absolute paths and link to the host's programs, so the key includes the path and the platform. */
function installKey(source: Json, host: Host, builds: Builds): string {
  const key = Json.list();
  key.push(Json.text(builds.path));
  for (let i = 0; i < platformFacts.length; i++) {
    key.push(Json.text(host.facts.textOr(platformFacts[i], "")));
  }
  for (let i = 0; i < installProperties.length; i++) {
    const value = source.find(installProperties[i]);
    key.push(value === null ? Json.null() : value);
  }
  return key.toString();
}
