/** Delegates the built folders of processes with a SourceFolder to the source-folder plugin. */
import {
  Answer,
  callPlugin,
  Item,
  Json,
  panic,
  Request,
} from "../../plugin-pdk/assemblyscript/mod";
import { buildResources, releaseOf, releasePrefix } from "../_shared/source_folder";

const plugin = "source-folder";

/** The keys of the steps that provide the folders of items, by item id. */
export class ReleaseSteps {
  /** The steps after which the program must start again. */
  readonly beforeStart: Json = Json.object();
  /** All steps. Nothing of an item's old version may change before they have succeeded. */
  readonly beforeChange: Json = Json.object();
}

/** Appends the steps that build or load the folders of the running items. */
export function provideReleases(request: Request): ReleaseSteps {
  const given: Json[] = [];
  for (let i = 0; i < request.items.length; i++) {
    const item = request.items[i];
    if (item.want == "running" && releaseOf(item) != "") given.push(referenceTo(item));
  }
  const steps = new ReleaseSteps();
  if (given.length == 0) return steps;
  const found = callPlugin(plugin, "reconcile", given).at("items").asList();
  for (let i = 0; i < found.length; i++) {
    const id = found[i].at("id").asText();
    const keys = found[i].at("data").at("steps").asTexts();
    steps.beforeStart.set(id, Json.texts(keys));
    steps.beforeChange.set(id, Json.texts(keys.concat(found[i].at("data").at("claims").asTexts())));
  }
  return steps;
}

/**
 * Appends the steps that remove the folders which the items no longer use.
 *
 * @param units The systemd plugin's answer for each item. Its steps stop the program that uses an old folder.
 */
export function removeUnusedReleases(request: Request, units: Json[]): void {
  const given: Json[] = [];
  const after = Json.object();
  for (let i = 0; i < request.items.length; i++) {
    const item = request.items[i];
    if (buildResources(item).length == 0 || keepsOldFolder(item, units[i])) continue;
    given.push(referenceTo(item));
    after.set(item.id, Json.texts(units[i].objectOr("data").textsOr("steps", [])));
  }
  if (given.length > 0) callPlugin(plugin, "remove", given, Json.object().set("after", after));
}

/** A job's run continues in its folder after an update, and a stopped or waiting item keeps its old unit. */
function keepsOldFolder(item: Item, unit: Json): bool {
  if (item.want != "running") return item.want != "absent";
  const isRunningJob = unit.objectOr("attributes").objectOr("run").booleanOr("running", false);
  const isWaiting = unit.has("again") && !item.owns(releasePrefix + releaseOf(item));
  return isRunningJob || isWaiting;
}

/** Returns the folder in which a command runs beside the item's program, or an empty string if the item has no SourceFolder. */
export function releaseForCommands(item: Item): string {
  if (releaseOf(item) == "") return "";
  const folder = observeRelease(item, Json.object()).at("data").at("folder").asText();
  if (folder == "") {
    panic(
      `${item.id}: its folder is not built on the host yet. Wait for the deploy, or name another instance`,
    );
  }
  return folder;
}

/** Describes the export of the items' folders to the image store. */
export function describeExports(request: Request): Answer[] {
  const answers: Answer[] = [];
  for (let i = 0; i < request.items.length; i++) {
    const found = observeRelease(request.items[i], request.options);
    const answer = new Answer(request.items[i].id);
    if (found.has("command")) {
      answer.data(found.at("data")).command(
        found.at("command").at("argv").asTexts(),
        Json.object(),
        "",
      );
    }
    answers.push(answer);
  }
  return answers;
}

function observeRelease(item: Item, options: Json): Json {
  return callPlugin(plugin, "observe", [referenceTo(item)], options).at("items").asList()[0];
}

function referenceTo(item: Item): Json {
  return Json.object().setText("id", item.id);
}
