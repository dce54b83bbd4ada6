/**
 * The podman plugin fetches images and generates units for `podman run`, which the process plugin manages. To keep
 * reconciliation cheap, podman is queried only just before a container starts, and once after each start.
 */
import {
  Answer,
  callPlugin,
  Item,
  Json,
  panic,
  Plugin,
  Request,
  serve,
} from "../../plugin-pdk/assemblyscript/mod";
import { podmanPath } from "../_shared/podman_path";
import { quoteAll } from "../_shared/unit_syntax";
import { Container } from "./container";
import { cleanupCommand, describeAddress, unitExecPrefix, userExecPrefix } from "./enter";
import { ContainerFile, isPodInUnit, readContainerFiles } from "./container_file";
import {
  Forwarding,
  forwardingPrefix,
  hasForwardingRules,
  removeForwardingRules,
} from "./forwarding";
import { ContainerRun } from "./container_run";
import { healthAttribute, healthNotices, readHealth } from "./health";
import { Image } from "./image";
import { ImageCache } from "./image_facts";
import { describeExport } from "./image_store";
import { imageVolumeLines } from "./image_volumes";
import { isolationLines } from "./isolation";
import { isJob, mayExit } from "./job";
import { dropNeedlessLimit, reportIneffectiveLimits, showLimits } from "./limits";
import { membershipLine } from "./local_members";
import { withAliasSuffix } from "./local_names";
import { isLoopbackRule, LoopbackGuard, removeLoopbackRules } from "./loopback_guard";
import { ArchiveNames, borrowedBy, restoreName } from "./archive_names";
import { Mounts } from "./mounts";
import { podmanName, runningMarker } from "./names";
import { reportJoined } from "./joined";
import { placeOnNetworks } from "./network";
import { WithNetworks } from "./networks";
import { addHostNames } from "./host_resolver";
import { addOwnAddress } from "./own_address";
import { placePod, podPrefix, podText } from "./pod";
import { isPod } from "./pod_members";
import { rejectUnusablePorts } from "./port_checks";
import { allowPrivateLowPorts } from "./privileges";
import { hairpinLine } from "./hairpin";
import { imagePrefix, PulledImages, pullRecordPrefix } from "./pulled_images";
import { findReplaced, Replaced, replacedName } from "./replaced";
import {
  imageOf,
  inheritedResources,
  isBuildCache,
  isPodmanResource,
  removeAll,
  removeContainer,
  volume,
} from "./resources";
import { relabelOption, selinuxNotices } from "./selinux";
import { quadletText, serviceText, withRunningPodman } from "./unit_texts";
import { keepsUserLine, userNotices } from "./user";
import { nameInUnit } from "./image_choice";
import { hasUserNamespace } from "./user_namespace";
import { readMigrations } from "./volume_migration";
import { oneOffCommand } from "./one_off";
import { probeExists } from "../_shared/probe";

/** Helper processes that listen on host ports on behalf of containers. */
const fronts = ["conmon", "pasta", "pasta.avx2", "rootlessport"];

/** The host's image state, observed before the first step. */
class ImageState {
  constructor(
    readonly images: ImageCache,
    readonly names: ArchiveNames,
    readonly pulled: PulledImages,
  ) {}
}

/** A container that should run, with the state observed before the first step. */
class DesiredContainer {
  constructor(
    readonly container: Container,
    readonly image: Image,
    readonly isMissing: bool,
    readonly needsFetch: bool,
    /** How to preserve the image that currently has the name. See `Image.observeName`. */
    readonly before: string,
    /** Borrowed image names that were not restored because the agent was killed. */
    readonly borrowed: string[],
    /** Whether the image is removed together with the last item that uses it. */
    readonly isOwned: bool,
    /** The paths that the image declares as volumes, if known. */
    readonly volumes: string[],
    readonly replaced: Replaced,
  ) {}
}

class Podman extends Plugin {
  describe(): string {
    return "Runs containers with podman";
  }

  override place(request: Request): Answer[] {
    const host = request.host;
    const answers: Answer[] = [];
    for (let i = 0; i < request.items.length; i++) {
      const item = request.items[i];
      if (host.systemd == "none") panic(`${item.id}: containers need a host with systemd`);
      if (isPod(item)) {
        answers.push(placePod(item, host));
        continue;
      }
      new Container(item, host, "");
      const needs = new Image(item).isBuilt && hasUserNamespace(item)
        ? ["podman", "rootless_builds"]
        : ["podman"];
      replacedName(item);
      const answer = new Answer(item.id).requires(needs)
        .attribute("enter", Json.texts(unitExecPrefix(item, host)))
        .attribute("leave", Json.texts(cleanupCommand(host)))
        .attribute("host", Json.text(host.id))
        .attribute("address", Json.text(host.address))
        .attribute("unit", Json.text(`${item.name}.service`))
        .attribute("fronts", Json.texts(fronts));
      answers.push(placeOnNetworks(answer, item));
    }
    return answers;
  }

  override reconcile(request: Request): Answer[] {
    const files = readContainerFiles(request.items, request.host);
    const migrations = readMigrations(request);
    podmanPath();
    const label = relabelOption();
    const forwarding = new Forwarding(request.host);
    const guards: LoopbackGuard[] = [];
    const notices: string[][] = [];
    const pulled = new PulledImages(request.host);
    const images = new ImageCache();
    const found = new ImageState(images, new ArchiveNames(request.items, images), pulled);
    const wanted: Map<string, DesiredContainer> = new Map();
    const pods: Map<string, string> = new Map();
    for (let i = 0; i < request.items.length; i++) {
      const item = request.items[i];
      rejectUnusablePorts(item, request.host, files[i].text);
      notices.push(forwarding.notices(item));
      guards.push(new LoopbackGuard(item, request.host));
      if (isPod(item)) {
        const isInUnit = isPodInUnit(item, files[i], request.host);
        pods.set(item.id, podText(item, request.host, isInUnit, files[i]));
      } else if (item.want == "running") {
        const container = new Container(item, request.host, label, keepsUserLine(item, files[i]));
        addOwnAddress(container.options, item, request.host, files[i].text);
        dropNeedlessLimit(container.options);
        showLimits(container.options, item, files[i], request.host);
        allowPrivateLowPorts(container.options, item, files[i]);
        addHostNames(container.options, item, request.host, files[i]);
        const replaced = findReplaced(item, request.host, files[i].text);
        const desired = observeContainer(item, files[i], container, found, replaced);
        desired.image.observeRefusal(files[i], images, desired.needsFetch);
        wanted.set(item.id, desired);
        const shortName = desired.needsFetch ? desired.image.shortNameNotice : "";
        if (shortName != "") notices[i].push(shortName);
        if (label != "") notices[i] = notices[i].concat(selinuxNotices(item, container));
        migrations[i].findVolumes(container, files[i]);
      } else if (item.want == "stopped") {
        migrations[i].findVolumes(new Container(item, request.host, label), files[i]);
      }
    }
    const units = Json.object();
    for (let i = 0; i < request.items.length; i++) {
      const item = request.items[i];
      const unit = files[i].unit();
      units.set(item.id, unit);
      migrations[i].keep(unit);
      const rules = forwarding.apply(item, files[i].text) + isolationLines(item, request.host) +
        guards[i].lines + hairpinLine(item, request.host);
      if (wanted.has(item.id)) {
        const desired = wanted.get(item.id);
        planUnit(unit, item, request, files[i], desired, pulled);
        const lines = imageVolumeLines(
          item,
          desired.container,
          desired.image.unitName,
          request.host,
        );
        const hook = desired.container.secretHook.installCommand();
        if (hook.length > 0) lines.push(`ExecStartPre=${quoteAll(hook)}`);
        unit.set("lateLines", Json.texts(migrations[i].lines(files[i]).concat(lines)));
      } else if (pods.has(item.id)) {
        unit.setText("text", pods.get(item.id))
          .set("owns", Json.texts([podPrefix + podmanName(item.name)]));
      } else if (item.want == "stopped") {
        unit.set("artifacts", unmountedArtifacts(item, new Container(item, request.host, label)));
      }
      adaptUnitText(unit, item, files[i], membershipLine(item, request.host) + rules);
    }
    const processAnswers = callPlugin(
      "process",
      "reconcile",
      itemsOf(request),
      withUnits(request, units),
    )
      .at("items").asList();
    const answers: Answer[] = [];
    for (let i = 0; i < request.items.length; i++) {
      const item = request.items[i];
      files[i].change(item, processAnswers[i], migrations[i].keys);
      if (item.want == "stopped") migrations[i].move(stepsOf(processAnswers[i]));
      guards[i].change(stepsOf(processAnswers[i]));
      if (wanted.has(item.id)) {
        removeUnused(item, files[i], wanted.get(item.id), stepsOf(processAnswers[i]), pulled);
      }
      const answer = answerOf(item, files[i], processAnswers[i]);
      migrations[i].report(answer, processAnswers[i]);
      if (notices[i].length > 0) answer.attribute("notices", Json.texts(notices[i]));
      reportIneffectiveLimits(answer, item, files[i], request.host);
      if (wanted.has(item.id)) {
        const desired = wanted.get(item.id);
        reportUnpersistedVolumes(answer, item, desired.container, desired.volumes);
      }
      answers.push(answer);
    }
    return answers;
  }

  override observe(request: Request): Answer[] {
    const files = readContainerFiles(request.items, request.host);
    const exportTo = request.options.textOr("exportImageTo", "");
    if (exportTo.length > 0) return [exportOf(request.items[0], files[0], exportTo)];
    const found = callProcess(request, "observe", files);
    const migrations = readMigrations(request);
    const runs: ContainerRun[] = [];
    const checked: string[] = [];
    const started: string[] = [];
    for (let i = 0; i < request.items.length; i++) {
      runs.push(new ContainerRun(request.items[i], found[i]));
      if (runs[i].isNew) started.push(new Image(request.items[i]).nameIn(files[i]));
      if (runs[i].mayHaveCheck) checked.push(podmanName(request.items[i].name));
    }
    const statuses = readHealth(checked);
    const answers: Answer[] = [];
    const images = new ImageCache();
    images.inspect(started);
    for (let i = 0; i < request.items.length; i++) {
      const item = request.items[i];
      const answer = answerOf(item, files[i], found[i]);
      reportIneffectiveLimits(answer, item, files[i], request.host);
      migrations[i].report(answer, found[i]);
      reportJoined(answer, item, files[i]);
      const hasExited = runs[i].hasExited;
      if (runs[i].isNew) reportImage(answer, item, files[i], request, images);
      const name = podmanName(item.name);
      const health = statuses.has(name) ? statuses.get(name) : runs[i].fallbackHealth;
      if (health.length > 0 || item.attributes.has(healthAttribute)) {
        answer.attribute(healthAttribute, Json.text(health));
      }
      const notices = userNotices(item, files[i]).concat(healthNotices(item, health));
      if (hasExited) {
        notices.push(
          "The container has exited with code 0. It counts as ready, because it may exit",
        );
      }
      // Other hosts omit an exited container from their DNS answers.
      if (hasExited || item.attributes.has("exited")) {
        answer.attribute("exited", Json.boolean(hasExited));
      }
      if (notices.length > 0 || item.attributes.has("notices")) {
        answer.attribute("notices", Json.texts(notices));
      }
      answers.push(answer);
    }
    return answers;
  }

  override remove(request: Request): Answer[] {
    const files = readContainerFiles(request.items, request.host);
    const pulled = new PulledImages(request.host);
    const migrations = readMigrations(request);
    const found = callProcess(request, "remove", files);
    const answers: Answer[] = [];
    for (let i = 0; i < request.items.length; i++) {
      const item = request.items[i];
      files[i].change(item, found[i]);
      // Podman's objects need not wait for systemd's reload.
      let steps = migrations[i].move(
        found[i].objectOr("data").textsOr("stopped", stepsOf(found[i])),
      );
      if (item.owned.length > 0 && !isPod(item)) {
        steps = removeContainer(item, podmanName(item.name), steps);
      }
      removeAll(item, item.owned, steps, pulled);
      removeLoopbackRules(item, steps);
      removeForwardingRules(item, files[i].text, steps);
      answers.push(new Answer(item.id).phase("absent").owned([]));
    }
    return answers;
  }

  override interact(request: Request): Answer[] {
    const argv = request.options.at("argv").asTexts();
    const answers: Answer[] = [];
    for (let i = 0; i < request.items.length; i++) {
      const item = request.items[i];
      if (isPod(item)) {
        panic(
          `${item.id}: commands cannot run in a pod itself`,
          "Name one of the pod's containers",
        );
      }
      if (request.options.has("oneOff")) {
        answers.push(oneOffCommand(item, request));
        continue;
      }
      if (request.options.has("port")) {
        answers.push(describeAddress(item, request.host));
        continue;
      }
      if (
        (isJob(item) || item.want != "running") && !request.options.has("check") &&
        !probeExists(["podman", "container", "exists", podmanName(item.name)])
      ) {
        panic(
          `${item.id}: the container is not running`,
          "To run the command in a new container, add --one-off",
        );
      }
      const words = userExecPrefix(item, request.options.booleanOr("terminal", false));
      answers.push(new Answer(item.id).command(words.concat(argv), Json.object(), ""));
    }
    return answers;
  }

  override logs(request: Request): Answer[] {
    const found = callProcess(request, "logs");
    const answers: Answer[] = [];
    for (let i = 0; i < request.items.length; i++) {
      const command = found[i].at("command");
      const answer = new Answer(request.items[i].id);
      answers.push(answer.command(command.at("argv").asTexts(), command.objectOr("env"), ""));
    }
    return answers;
  }
}

/** Inspects the container's image, unless the container is already running with the desired image. */
function observeContainer(
  item: Item,
  form: ContainerFile,
  container: Container,
  found: ImageState,
  replaced: Replaced,
): DesiredContainer {
  const image = new Image(item);
  image.choose(form, found.images, found.pulled);
  const isAsWritten = image.pin.length == 0 && form.runs(image.name) &&
    (!image.isAlwaysPulled || form.hasRevision(item.revision));
  const isKnown = item.owns(imagePrefix + image.name) || !image.isPulled ||
    found.pulled.has(image.name);
  if (item.owns(runningMarker) && isAsWritten) {
    const unkept = item.attributes.textsOr("unkept", []);
    return new DesiredContainer(container, image, false, false, "", [], isKnown, unkept, replaced);
  }
  const facts = found.images.get(image.name);
  const isThere = facts !== null;
  if (!isThere && item.properties.textOr("pull", "") == "never" && image.isPulled) {
    panic(
      `${item.id}: image "${image.name}" is not on the host, and pull is "never"`,
      "Load it there with podman load or podman pull, or set pull to missing and deploy again",
    );
  }
  const needsFetch = facts === null || image.isSuperseded(facts) ||
    image.needsOwnPull(form, found.pulled) ||
    (image.isAlwaysPulled && !isAsWritten);
  // A pin keeps the previous image already.
  const isPinned = image.pin.length > 0 && image.nameIn(form) != image.name;
  const before = needsFetch && !isPinned && !image.needsOwnPull(form, found.pulled)
    ? image.observeName(found.names, isKnown ? facts : null)
    : "";
  let borrowed: string[] = [];
  if (!needsFetch) borrowed = borrowedBy(item);
  const volumes: string[] = facts === null ? [] : facts.volumes;
  const isOwned = isKnown || !isThere;
  return new DesiredContainer(
    container,
    image,
    !isThere,
    needsFetch,
    before,
    borrowed,
    isOwned,
    volumes,
    replaced,
  );
}

/** Appends the steps that fetch the image, and fills in the unit definition. */
function planUnit(
  unit: Json,
  item: Item,
  request: Request,
  form: ContainerFile,
  desired: DesiredContainer,
  pulled: PulledImages,
): void {
  const host = request.host;
  const name = desired.image.name;
  let fetchKeys = desired.needsFetch
    ? desired.image.fetch(host, desired.before, !desired.isMissing, pulled)
    : [];
  for (let i = 0; i < desired.borrowed.length; i++) {
    fetchKeys.push(restoreName(item, desired.borrowed[i], [], pulled.lock));
  }
  fetchKeys = fetchKeys.concat(desired.image.addCheck(form, fetchKeys));
  const pin = desired.image.pin;
  const owns = desired.isOwned && (pin.length == 0 || desired.image.isPulled)
    ? [imagePrefix + name]
    : [];
  const given = desired.image.given;
  if (
    desired.image.isPulled
      ? desired.isOwned
      : desired.image.isNamed && item.owns(imagePrefix + given)
  ) {
    owns.push(pullRecordPrefix + given);
    // Record a pull that finished after an agent crash or after its reconcile pass ended. This does not restart the
    // container.
    if (!desired.isMissing && !pulled.has(given)) pulled.record(item, given, []);
  }
  if (pin.length > 0) {
    owns.push(imagePrefix + pin);
    fetchKeys.push(desired.image.addPin(fetchKeys, owns, pulled.lock));
  }
  const needs = desired.replaced.stop(item, unit, fetchKeys);
  for (let i = 0; i < desired.container.volumes.length; i++) {
    owns.push(volume + desired.container.volumes[i].name);
  }
  const textOf = form.isQuadlet ? quadletText : serviceText;
  const text = textOf(item, desired.container, desired.image.unitName, host);
  desired.container.options.form = "inline";
  unit.setText("inlineText", textOf(item, desired.container, desired.image.unitName, host));
  desired.container.variables.describe(unit);
  unit.setText("container", desired.container.name);
  unit.setText("text", text).set("needs", Json.texts(needs)).set(
    "owns",
    Json.texts(owns.concat(inheritedResources(item))),
  )
    .set("image", Json.texts(fetchKeys)).set(
      "artifacts",
      unmountedArtifacts(item, desired.container),
    )
    .set("readAgain", Json.texts(desired.container.reload.files));
}

/** Returns the artifacts that the process plugin must not copy to the host, such as a build context. */
function unmountedArtifacts(item: Item, container: Container): Json {
  const others: string[] = [];
  const artifacts = item.artifacts.keys();
  for (let i = 0; i < artifacts.length; i++) {
    if (!container.artifacts.includes(artifacts[i])) others.push(artifacts[i]);
  }
  return Json.texts(others);
}

/** Appends `[Service]` lines to both forms of a unit's text, and keeps the podman of a running container. */
function adaptUnitText(unit: Json, item: Item, form: ContainerFile, lines: string): void {
  const written = item.owns(runningMarker) && form.hasRevision(item.revision) ? form.text : "";
  const keys = ["text", "inlineText"];
  for (let i = 0; i < keys.length; i++) {
    if (!unit.has(keys[i])) continue;
    const text = withRunningPodman(unit.at(keys[i]).asText(), written);
    unit.setText(keys[i], withAliasSuffix(text, item) + lines);
  }
}

/**
 * Removes the item's unused images and volumes after it has restarted. The previous image is kept for rollback until
 * the next update.
 */
function removeUnused(
  item: Item,
  form: ContainerFile,
  desired: DesiredContainer,
  steps: string[],
  pulled: PulledImages,
): void {
  if (steps.length == 0) return;
  desired.container.reload.removeUnusedCopies(form.text, steps);
  const inherited = inheritedResources(item);
  const unused: string[] = [];
  for (let i = 0; i < item.owned.length; i++) {
    const each = item.owned[i];
    if (inherited.includes(each)) continue;
    const image = imageOf(each);
    const isImage = image.length > 0 && !form.runs(nameInUnit(item, image, form)) &&
      !desired.image.uses(image);
    if (
      isImage || (isBuildCache(each) && !desired.image.isBuilt) ||
      (each.startsWith(volume) && !desired.container.hasVolume(each.substring(volume.length)))
    ) {
      unused.push(each);
    }
  }
  removeAll(item, unused, steps, pulled);
}

/** Describes how to export an item's image to the cluster's store. A named image must be the one in the item's unit. */
function exportOf(item: Item, form: ContainerFile, directory: string): Answer {
  const image = new Image(item);
  const name = image.nameIn(form);
  if (image.isBuilt) return describeExport(item, name, directory, true);
  if (!form.runs(name) || !form.hasRevision(item.revision)) return new Answer(item.id);
  // The tag may have moved since a long-running container started.
  const running = isJob(item) || mayExit(item) ? name : item.attributes.textOr("image_id", name);
  return describeExport(item, running, directory);
}

/** Reports the running image's id and its non-persistent volumes. Called once after each start. */
function reportImage(
  answer: Answer,
  item: Item,
  form: ContainerFile,
  request: Request,
  images: ImageCache,
): void {
  const name = new Image(item).nameIn(form);
  const facts = images.get(name);
  if (facts === null) return;
  answer.attribute("image_id", Json.text(facts.id)).attribute("podman_image", Json.text(name));
  reportUnpersistedVolumes(answer, item, new Container(item, request.host, ""), facts.volumes);
}

/** Reports the image's declared volumes that have no persistent mount. */
function reportUnpersistedVolumes(
  answer: Answer,
  item: Item,
  container: Container,
  volumes: string[],
): void {
  const mounts = new Mounts(container);
  const lost: string[] = [];
  for (let i = 0; i < volumes.length; i++) {
    if (!mounts.isPersistent(volumes[i])) lost.push(volumes[i]);
  }
  if (lost.length > 0 || item.attributes.has("unkept")) {
    answer.attribute("unkept", Json.texts(lost));
  }
}

/** Combines the process plugin's answer with the item's podman resources. */
function answerOf(item: Item, form: ContainerFile, found: Json): Answer {
  const answer = new Answer(item.id);
  const phase = found.textOr("phase", "");
  answer.phase(phase, found.textOr("why", ""));
  if (found.has("fix")) answer.fix(found.at("fix").asText());
  answer.endedAs(found);
  if (found.has("again")) answer.again(found.at("again").at("afterMs").asInteger() as i32);
  if (phase == "stopped" && item.want == "running") {
    const namespace = item.json.at("namespace").asText();
    const service = namespace == "default" ? item.service : `${namespace}/${item.service}`;
    answer.phase(phase, "It exited without an error or was stopped by hand, so it is not restarted")
      .fix(`To start it again: khutulun service restart ${service} ${item.id}`);
  }
  const attributes = found.objectOr("attributes");
  const names = attributes.keys();
  for (let i = 0; i < names.length; i++) answer.attribute(names[i], attributes.at(names[i]));
  answer.attribute("fronts", Json.texts(fronts));
  const owned = found.textsOr("owned", []);
  for (let i = 0; i < item.owned.length; i++) {
    const each = item.owned[i];
    if (isPodmanResource(each) && !owned.includes(each)) owned.push(each);
  }
  const current = owned.filter((each: string) =>
    each != runningMarker && !each.startsWith(forwardingPrefix) && !isLoopbackRule(each)
  ).concat(item.owned.filter((each: string) => isLoopbackRule(each)));
  // Jobs are not marked as running, so that their image is checked before each run.
  const isRunning = phase == "ready" && !isJob(item);
  if (isRunning) current.push(runningMarker);
  // A repair adds the rules before the unit has them.
  const rules = forwardingPrefix + podmanName(item.name);
  if (hasForwardingRules(form.text) ? isRunning : item.owns(rules)) current.push(rules);
  return answer.owned(current);
}

/** Forwards a verb to the process plugin, passing only the units' locations. */
function callProcess(
  request: Request,
  verb: string,
  files: ContainerFile[] = readContainerFiles(request.items, request.host),
): Json[] {
  const units = Json.object();
  for (let i = 0; i < request.items.length; i++) {
    const item = request.items[i];
    const unit = files[i].unit();
    if (!isJob(item)) unit.setText("journal", `CONTAINER_NAME=${podmanName(item.name)}`);
    units.set(item.id, unit);
  }
  return callPlugin("process", verb, itemsOf(request), withUnits(request, units)).at("items")
    .asList();
}

function itemsOf(request: Request): Json[] {
  const items: Json[] = [];
  for (let i = 0; i < request.items.length; i++) {
    items.push(Json.object().setText("id", request.items[i].id));
  }
  return items;
}

function withUnits(request: Request, units: Json): Json {
  return request.options.set("units", units);
}

function stepsOf(found: Json): string[] {
  return found.objectOr("data").textsOr("steps", []);
}

export function call(): i32 {
  return serve(new WithNetworks(new Podman()));
}
