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
  readFile,
  Request,
  serve,
  Step,
} from "../../plugin-pdk/assemblyscript/mod";
import { Container, podmanName, ran } from "./container";
import { entering, enterOf, leaveOf } from "./enter";
import { Form, formsOf, isPodInUnit, refuseOldPodman } from "./form";
import { healthAttribute, healthNotices, readHealth } from "./health";
import { Image } from "./image";
import { HostImages } from "./image_facts";
import { isJob } from "./job";
import { tellIdleLimits } from "./limits";
import { ArchiveNames, borrowedBy, giveBack, isBorrowed } from "./names";
import { placeOnNetworks } from "./network";
import { WithNetworks } from "./networks";
import { addHostNames } from "./host_names";
import { addOwnAddress } from "./own_address";
import { isPod, madePod, placePod, podText } from "./pod";
import { brought, noted, PulledImages } from "./pulled";
import { findReplaced, Replaced, replacedName } from "./replaced";
import { quadletText, serviceText } from "./unit_texts";
import { keepsUserLine, userNotices } from "./user";

/**
 * Resource prefix for the podman volume of a directory. Removing the volume does not remove the directory's contents.
 */
const volume = "other:volume:";

/** Helper processes that listen on host ports on behalf of containers. */
const fronts = ["conmon", "pasta", "pasta.avx2", "rootlessport"];

/** The host's image state, observed before the first step. */
class Found {
  constructor(
    readonly images: HostImages,
    readonly names: ArchiveNames,
    readonly pulled: PulledImages,
  ) {}
}

/** A container that should run, with the state observed before the first step. */
class Wanted {
  constructor(
    readonly container: Container,
    readonly image: Image,
    readonly isMissing: bool,
    readonly isBrought: bool,
    /** How to preserve the image that currently has the name. See `Image.observeName`. */
    readonly before: string,
    /** Borrowed image names that were not restored because the agent was killed. */
    readonly borrowed: string[],
    /** Whether the image is removed together with the last item that uses it. */
    readonly isOurs: bool,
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
      new Image(item);
      replacedName(item);
      const answer = new Answer(item.id).needsCommands(["podman"])
        .attribute("enter", Json.texts(enterOf(item, host)))
        .attribute("leave", Json.texts(leaveOf(host)))
        .attribute("host", Json.text(host.id))
        .attribute("address", Json.text(host.address))
        .attribute("unit", Json.text(`${item.name}.service`))
        .attribute("fronts", Json.texts(fronts));
      answers.push(placeOnNetworks(answer, item));
    }
    return answers;
  }

  override reconcile(request: Request): Answer[] {
    const forms = formsOf(request.items, request.host);
    refuseOldPodman(request.items, forms);
    const label = labelOf(request);
    const pulled = new PulledImages(request.host);
    const images = new HostImages();
    const found = new Found(images, new ArchiveNames(request.items, images), pulled);
    const wanted: Map<string, Wanted> = new Map();
    const pods: Map<string, string> = new Map();
    for (let i = 0; i < request.items.length; i++) {
      const item = request.items[i];
      if (isPod(item)) {
        const isInUnit = isPodInUnit(item, forms[i], request.host);
        pods.set(item.id, podText(item, request.host, isInUnit, forms[i]));
      } else if (item.want == "running") {
        const container = new Container(item, request.host, label, keepsUserLine(item, forms[i]));
        addOwnAddress(container.options, item, request.host, forms[i].text);
        addHostNames(container.options, item, request.host, forms[i]);
        const replaced = findReplaced(item, request.host, forms[i].text);
        wanted.set(item.id, lookAt(item, forms[i], container, found, replaced));
      }
    }
    const units = Json.object();
    for (let i = 0; i < request.items.length; i++) {
      const item = request.items[i];
      const unit = forms[i].unit();
      units.set(item.id, unit);
      if (wanted.has(item.id)) describe(unit, item, request, forms[i], wanted.get(item.id), pulled);
      else if (pods.has(item.id)) {
        unit.setText("text", pods.get(item.id))
          .set("owns", Json.texts([madePod + podmanName(item.name)]));
      }
    }
    const told = callPlugin("process", "reconcile", itemsOf(request), withUnits(request, units))
      .at("items").asList();
    const answers: Answer[] = [];
    for (let i = 0; i < request.items.length; i++) {
      const item = request.items[i];
      forms[i].change(item, told[i]);
      if (wanted.has(item.id)) {
        clearAway(item, forms[i], wanted.get(item.id), stepsOf(told[i]), pulled);
      }
      const answer = answerOf(item, told[i]);
      tellIdleLimits(answer, item, forms[i], request.host);
      if (wanted.has(item.id)) {
        const it = wanted.get(item.id);
        tellLosses(answer, item, it.container, it.volumes);
      }
      answers.push(answer);
    }
    return answers;
  }

  override observe(request: Request): Answer[] {
    const forms = formsOf(request.items, request.host);
    const found = ask(request, "observe", forms);
    const answers: Answer[] = [];
    const images = new HostImages();
    for (let i = 0; i < request.items.length; i++) {
      const item = request.items[i];
      const answer = answerOf(item, found[i]);
      tellIdleLimits(answer, item, forms[i], request.host);
      const isReady = item.want == "running" && found[i].textOr("phase", "") == "ready";
      let health = "";
      if (isReady && !isPod(item)) {
        const isNewStart = !item.attributes.has("image_id") ||
          item.attributes.integerOr("pid", 0) !=
            found[i].objectOr("attributes").integerOr("pid", 0);
        if (isNewStart) tellImage(answer, item, request, images);
        const hasCheck = item.attributes.textOr(healthAttribute, "").length > 0;
        if (!isJob(item) && (isNewStart || hasCheck)) health = readHealth(item);
      }
      if (health.length > 0 || item.attributes.has(healthAttribute)) {
        answer.attribute(healthAttribute, Json.text(health));
      }
      const notices = userNotices(item, forms[i]).concat(healthNotices(item, health));
      if (notices.length > 0 || item.attributes.has("notices")) {
        answer.attribute("notices", Json.texts(notices));
      }
      answers.push(answer);
    }
    return answers;
  }

  override remove(request: Request): Answer[] {
    const forms = formsOf(request.items, request.host);
    const pulled = new PulledImages(request.host);
    const found = ask(request, "remove", forms);
    const answers: Answer[] = [];
    for (let i = 0; i < request.items.length; i++) {
      const item = request.items[i];
      forms[i].change(item, found[i]);
      removeAll(item, item.owned, stepsOf(found[i]), pulled);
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
        panic(`${item.id}: commands cannot run in a pod itself`, "Name one of the pod's containers");
      }
      const words = entering(item, request.options.booleanOr("terminal", false));
      answers.push(new Answer(item.id).command(words.concat(argv), Json.object(), ""));
    }
    return answers;
  }

  override logs(request: Request): Answer[] {
    const found = ask(request, "logs");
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
function lookAt(
  item: Item,
  form: Form,
  container: Container,
  found: Found,
  replaced: Replaced,
): Wanted {
  const image = new Image(item);
  const isAsWritten = form.runs(image.name) && (!image.isRenewed || form.isOf(item.revision));
  const isKnown = item.owns(brought + image.name) || !image.isPulled ||
    found.pulled.has(image.name);
  if (item.owns(ran) && isAsWritten) {
    const unkept = item.attributes.textsOr("unkept", []);
    return new Wanted(container, image, false, false, "", [], isKnown, unkept, replaced);
  }
  const facts = found.images.look(image.name);
  const isThere = facts !== null;
  if (!isThere && item.properties.textOr("pull", "") == "never" && image.isPulled) {
    panic(
      `${item.id}: image "${image.name}" is not on the host, and pull is "never"`,
      "Load it there with podman load or podman pull, or set pull to missing and deploy again",
    );
  }
  const isBrought = !isThere || (image.isRenewed && !isAsWritten);
  const before = isBrought ? image.lookBefore(found.names, isKnown ? facts : null) : "";
  let borrowed: string[] = [];
  if (!isBrought) borrowed = borrowedBy(item);
  const volumes: string[] = facts === null ? [] : facts.volumes;
  const isOurs = isKnown || !isThere;
  return new Wanted(
    container,
    image,
    !isThere,
    isBrought,
    before,
    borrowed,
    isOurs,
    volumes,
    replaced,
  );
}

/** Appends the steps that fetch the image, and fills in the unit definition. */
function describe(
  unit: Json,
  item: Item,
  request: Request,
  form: Form,
  it: Wanted,
  pulled: PulledImages,
): void {
  const host = request.host;
  const name = it.image.name;
  const brings = it.isBrought ? it.image.bring(host, it.before, !it.isMissing, pulled) : [];
  for (let i = 0; i < it.borrowed.length; i++) brings.push(giveBack(item, it.borrowed[i], []));
  const owns = it.isOurs ? [brought + name] : [];
  if (it.isOurs && it.image.isPulled) {
    owns.push(noted + name);
    // Record a pull that finished after an agent crash or after its reconcile pass ended. This does not restart the
    // container.
    if (!it.isMissing && !pulled.has(name)) pulled.note(item, name, []);
  }
  const needs = it.replaced.stop(item, unit, brings);
  for (let i = 0; i < it.container.volumes.length; i++) {
    owns.push(volume + it.container.volumes[i].name);
  }
  const others: string[] = [];
  const artifacts = item.artifacts.keys();
  for (let i = 0; i < artifacts.length; i++) {
    if (!it.container.artifacts.includes(artifacts[i])) others.push(artifacts[i]);
  }
  const textOf = form.isQuadlet ? quadletText : serviceText;
  const text = textOf(item, it.container, it.image.name, host);
  it.container.options.form = "inline";
  unit.setText("inlineText", textOf(item, it.container, it.image.name, host));
  it.container.variables.describe(unit);
  unit.setText("text", text).set("needs", Json.texts(needs)).set("owns", Json.texts(owns))
    .set("image", Json.texts(brings)).set("artifacts", Json.texts(others))
    .set("readAgain", Json.texts(it.container.reload.files));
}

/**
 * Removes the item's unused images and volumes after it has restarted. The previous image is kept for rollback until
 * the next update.
 */
function clearAway(
  item: Item,
  form: Form,
  it: Wanted,
  steps: string[],
  pulled: PulledImages,
): void {
  if (steps.length == 0) return;
  const unused: string[] = [];
  for (let i = 0; i < item.owned.length; i++) {
    const each = item.owned[i];
    const image = imageOf(each);
    const isImage = image.length > 0 && !form.runs(image) && !it.image.uses(image);
    if (
      isImage || (each.startsWith(volume) && !it.container.hasVolume(each.substring(volume.length)))
    ) {
      unused.push(each);
    }
  }
  removeAll(item, unused, steps, pulled);
}

/** Appends steps that remove images, volumes and pods. Podman refuses to remove any that a container still uses. */
function removeAll(item: Item, resources: string[], after: string[], pulled: PulledImages): void {
  const needs = after.slice(0);
  // Restore borrowed names first, so that no image is left without a name.
  for (let i = 0; i < resources.length; i++) {
    if (isBorrowed(resources[i])) needs.push(giveBack(item, resources[i], after));
  }
  for (let i = 0; i < resources.length; i++) {
    const each = resources[i];
    if (!isMade(each) || isBorrowed(each)) continue;
    if (each.startsWith(noted)) {
      const image = each.substring(noted.length);
      const isThere = resources.includes(brought + image);
      pulled.forget(item, image, isThere ? needs.concat([`remove image ${image}`]) : needs);
      continue;
    }
    const kind = each.startsWith(brought) ? "image" : each.startsWith(volume) ? "volume" : "pod";
    const name = each.substring(each.indexOf(`${kind}:`) + kind.length + 1);
    new Step(`remove ${kind} ${name}`, item.id, `remove the ${kind} "${name}"`).needingAll(needs)
      .sole(each).exec(["podman", kind, "rm", name], [1, 2]);
  }
}

/** Returns the image name in an image resource or a pull record, or an empty string for other resources. */
function imageOf(resource: string): string {
  if (resource.startsWith(brought)) return resource.substring(brought.length);
  return resource.startsWith(noted) ? resource.substring(noted.length) : "";
}

/** Whether a resource is a podman image, image name, volume or pod. */
function isMade(resource: string): bool {
  return imageOf(resource).length > 0 || isBorrowed(resource) || resource.startsWith(volume) ||
    resource.startsWith(madePod);
}

/** Reports the running image's id and its non-persistent volumes. Called once after each start. */
function tellImage(answer: Answer, item: Item, request: Request, images: HostImages): void {
  const facts = images.look(new Image(item).name);
  if (facts === null) return;
  answer.attribute("image_id", Json.text(facts.id));
  tellLosses(answer, item, new Container(item, request.host, ""), facts.volumes);
}

/** Reports the image's declared volumes that have no persistent mount. */
function tellLosses(answer: Answer, item: Item, container: Container, volumes: string[]): void {
  const lost: string[] = [];
  for (let i = 0; i < volumes.length; i++) if (!container.keeps(volumes[i])) lost.push(volumes[i]);
  if (lost.length > 0 || item.attributes.has("unkept")) {
    answer.attribute("unkept", Json.texts(lost));
  }
}

/** Combines the process plugin's answer with the item's podman resources. */
function answerOf(item: Item, found: Json): Answer {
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
    if (isMade(each) && !owned.includes(each)) owned.push(each);
  }
  const at = owned.indexOf(ran);
  if (at >= 0) owned.splice(at, 1);
  // Jobs are not marked as running, so that their image is checked before each run.
  if (phase == "ready" && !isJob(item)) owned.push(ran);
  return answer.owned(owned);
}

/** Forwards a verb to the process plugin, passing only the units' locations. */
function ask(
  request: Request,
  verb: string,
  forms: Form[] = formsOf(request.items, request.host),
): Json[] {
  const units = Json.object();
  for (let i = 0; i < request.items.length; i++) {
    const item = request.items[i];
    const unit = forms[i].unit();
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

/** Returns the mount option that relabels agent-managed files if SELinux is enabled. */
function labelOf(request: Request): string {
  return readFile("/sys/fs/selinux/enforce") === null ? "" : ",z";
}

export function call(): i32 {
  return serve(new WithNetworks(new Podman()));
}
