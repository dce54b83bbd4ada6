/**
 * The source-folder plugin provides the built folder, or release, of a process with a SourceFolder. Only the process plugin calls it.
 *
 * - `reconcile` builds the release, or loads it if the property `image_store` offers it. `data.steps` must run before the start,
 *   and `data.claims` before the item's unit names the release.
 * - `remove` removes the releases that an item no longer uses, after the item's steps in `options.after`.
 * - `observe` returns the release for commands in `data.folder`. With `options.exportImageTo`, it describes the export instead.
 */
import {
  Answer,
  Host,
  Item,
  Json,
  Plugin,
  readFile,
  Request,
  serve,
  Step,
} from "../../plugin-pdk/assemblyscript/mod";
import {
  buildResources,
  readersPrefix,
  releaseOf,
  releasePrefix,
  sourceFolderOf,
} from "../_shared/source_folder";
import { buildVariables, sandboxOptions, userVariables } from "./build_command";
import { Builds, nameOf, readRelease } from "./builds";

const removalMs: i32 = 600_000;

class SourceFolder extends Plugin {
  /** The first item of each release. The items share one build step, whose command must be the same for all of them. */
  private readonly readers: Map<string, Item> = new Map();

  describe(): string {
    return "Builds the source folders of processes";
  }

  override reconcile(request: Request): Answer[] {
    const items = request.items;
    const builds = new Builds(items[0], request.host);
    const isThere: bool[] = [];
    for (let i = 0; i < items.length; i++) isThere.push(readRelease(releaseOf(items[i])) !== null);
    const answers: Answer[] = [];
    const provided: string[] = [];
    for (let i = 0; i < items.length; i++) {
      const item = items[i];
      let keys = isThere[i] ? [] as string[] : [this.provide(item, request.host, builds)];
      // Only the first item of a shared step owns the step's resources.
      const isFirst = !isThere[i] && !provided.includes(keys[0]);
      if (isFirst) provided.push(keys[0]);
      const claims = isFirst ? [] as string[] : claim(item, builds, keys);
      keys = keys.concat(admitReaders(item, builds, keys));
      answers.push(
        new Answer(item.id).phase(isThere[i] ? "ready" : "pending").data(
          Json.object().set("steps", Json.texts(keys)).set("claims", Json.texts(claims)),
        ),
      );
    }
    return answers;
  }

  override observe(request: Request): Answer[] {
    const directory = request.options.textOr("exportImageTo", "");
    const answers: Answer[] = [];
    for (let i = 0; i < request.items.length; i++) {
      const item = request.items[i];
      answers.push(
        directory == ""
          ? new Answer(item.id).data(
            Json.object().setText("folder", usableRelease(item, request.host)),
          )
          : describeExport(item, new Builds(item, request.host), directory),
      );
    }
    return answers;
  }

  override remove(request: Request): Answer[] {
    const builds = new Builds(request.items[0], request.host);
    const answers: Answer[] = [];
    for (let i = 0; i < request.items.length; i++) {
      const item = request.items[i];
      removeUnused(item, builds, request.options.objectOr("after").textsOr(item.id, []));
      answers.push(new Answer(item.id).phase("absent").owned([]));
    }
    return answers;
  }

  /** Appends the step that loads or builds the item's release, and returns its key. The agent recognises the step by its key. */
  private provide(item: Item, host: Host, builds: Builds): string {
    const release = releaseOf(item);
    const offer = item.properties.objectOr("image_store");
    const stored = offer.find("image");
    const key = offer.textOr(stored === null ? "buildStep" : "loadStep", `build ${release}`);
    const why = stored !== null
      ? `load the built folder of ${item.id} from the cluster`
      : `build the folder of ${item.id}${
        offer.booleanOr("hasPeers", false) ? " for all hosts" : ""
      }`;
    const needs = builds.writeScript(item);
    const step = new Step(key, item.id, why).needingAll(needs).lasting()
      .owning(releasePrefix + release).owning(builds.resource);
    if (stored !== null) {
      step.fix("Wait: the agent builds the folder instead").having(userVariables(item))
        .exec(builds.command(["load", nameOf(release), stored.at("path").asText()]));
      return key;
    }
    if (!this.readers.has(release)) this.readers.set(release, item);
    const source = item.artifacts.at(sourceFolderOf(item)).at("path").asText();
    step.fix(
      "Correct the source or the command, and deploy again. If the command lacks a program or a library, add a Package node to " +
        'the property "packages" of the SourceFolder',
    ).having(buildVariables(item, host, builds, this.readers.get(release))).exec(
      builds.command(["build", nameOf(release), source]).concat(sandboxOptions(item, host, builds)),
    );
    return key;
  }
}

/** Records that an item uses a release that another item has built, so that the release outlives that item. Returns the keys of the new steps. */
function claim(item: Item, builds: Builds, needs: string[]): string[] {
  const release = releaseOf(item);
  if (item.owns(releasePrefix + release)) return [];
  const key = `use ${release} for ${item.id}`;
  new Step(key, item.id, `use the built folder for ${item.id}`).needingAll(needs)
    .owning(releasePrefix + release).owning(builds.resource)
    .exec(["test", "-e", `${release}.done`]);
  return [key];
}

/** Only the service's user can read the releases, unless a process runs as another account. Returns the keys of the new steps. */
function admitReaders(item: Item, builds: Builds, needs: string[]): string[] {
  const resource = readersPrefix + builds.releases;
  if (!hasOwnAccount(item) || item.owns(resource)) return [];
  const key = `open ${builds.releases} for ${item.id}`;
  new Step(key, item.id, `let the user of ${item.id} read its built folder`).needingAll(needs)
    .owning(resource).exec(["chmod", "o+rx", builds.releases]);
  return [key];
}

function hasOwnAccount(item: Item): bool {
  return item.properties.textOr("run_as", "") == "named" || item.properties.has("group");
}

/**
 * Returns the release that the item's unit names, because an old replica keeps its release while an update waits or is held. An item
 * without a unit gets its current release. The result is empty if the release is incomplete.
 */
function usableRelease(item: Item, host: Host): string {
  // The agent's own supervisor keeps the unit's text in the data directory.
  const unit = readFile(`${host.systemd == "none" ? host.data : host.units}/${item.name}.service`);
  const owned = buildResources(item);
  let release = releaseOf(item);
  for (let i = 0; unit !== null && i < owned.length; i++) {
    if (owned[i].startsWith(releasePrefix) && unit.text.includes(`/${nameOf(owned[i])}`)) {
      release = owned[i].substring(releasePrefix.length);
    }
  }
  return readRelease(release) === null ? "" : release;
}

/** The answer is empty if the host lacks the release. */
function describeExport(item: Item, builds: Builds, directory: string): Answer {
  const name = nameOf(releaseOf(item));
  const built = readRelease(releaseOf(item));
  if (built === null) return new Answer(item.id);
  const layers: string[] = built.dependencies == "" ? [] : [`layers/${built.dependencies}`];
  const data = Json.object().setText("id", name.substring(name.lastIndexOf("-") + 1))
    .setText("format", "folder").set("sizeBytes", Json.number(built.sizeBytes))
    .set("layers", Json.texts(layers)).setText("config", "dependencies")
    .set("skipsLayers", Json.boolean(true));
  return new Answer(item.id).data(data)
    .command(builds.command(["export", name, directory]), Json.object(), "");
}

/** Appends the steps that release the resources which the item no longer needs. A resource is removed with its last owner. */
function removeUnused(item: Item, builds: Builds, after: string[]): void {
  const release = item.want == "absent" ? "" : releaseOf(item);
  const owned = buildResources(item);
  let needs = after;
  for (let i = 0; i < owned.length; i++) {
    const resource = owned[i];
    if (!resource.startsWith(releasePrefix) || resource == releasePrefix + release) continue;
    const first = after.concat(builds.writeScript(item));
    new Step(`remove ${resource}`, item.id, `remove the built folder "${nameOf(resource)}"`)
      .needingAll(first).sole(resource).within(removalMs)
      .exec(builds.command(["prune", nameOf(resource)]));
    needs = needs.concat([`remove ${resource}`]);
  }
  const readers = readersPrefix + builds.releases;
  if (item.owns(readers) && (release == "" || !hasOwnAccount(item))) {
    // The directory is missing if no build has started.
    new Step(
      `remove ${readers}`,
      item.id,
      `hide the built folders of ${item.service} from other users`,
    )
      .needingAll(after).sole(readers).exec(["chmod", "o-rx", builds.releases], [1]);
    needs = needs.concat([`remove ${readers}`]);
  }
  if (release != "" || !item.owns(builds.resource)) return;
  needs = needs.concat(builds.writeScript(item));
  new Step(`remove ${builds.resource}`, item.id, `remove the build cache of ${item.service}`)
    .needingAll(needs).sole(builds.resource).within(removalMs).exec(builds.command(["remove"]));
}

export function call(): i32 {
  return serve(new SourceFolder());
}
