import {
  Answer,
  callPlugin,
  Item,
  Json,
  panic,
  readFile,
  Request,
} from "../../plugin-pdk/assemblyscript/mod";
import { probe } from "../_shared/probe";
import { MountPoint, mountUnitOf, sourceOf, unitLocation } from "./mount_point";
import { MountInfo, readMounted } from "./mount_info";

/** Resource prefix for a mount point that this plugin created. The mount point is removed only if it is empty. */
export const mountPointPrefix = "other:mount-point:";

const unitPrefix = "unit:";

/** The directory of the units that systemd generates from /etc/fstab. */
const generated = "/run/systemd/generator";

/** The mount points among a call's items. The constructor observes the host, and `callSystemd()` appends the steps. */
export class Mounts {
  private readonly points: Map<string, MountPoint> = new Map();
  private readonly systemdAnswers: Map<string, Json> = new Map();
  /** Ids of items whose path already has a mount unit from another source. Such a unit is never replaced. */
  private readonly foreign: Set<string> = new Set();
  /** Leftover mount units from an item's earlier path or source, by item id. */
  private readonly former: Map<string, string[]> = new Map();
  private mounted: Map<string, MountInfo> = new Map();

  constructor(private readonly request: Request, paths: string[]) {
    for (let i = 0; i < request.items.length; i++) {
      const item = request.items[i];
      const source = sourceOf(item);
      if (source.length > 0) this.points.set(item.id, new MountPoint(item, source, paths[i]));
      this.findFormer(item);
    }
    if (this.points.size > 0) this.mounted = readMounted();
    const points = this.points.values();
    for (let i = 0; i < points.length; i++) this.findForeign(points[i]);
  }

  has(item: Item): bool {
    return this.points.has(item.id);
  }

  /** Whether a file system is mounted on the item's path. */
  isMounted(item: Item): bool {
    return this.mounted.has(this.points.get(item.id).path);
  }

  /** Whether the item already owns its mount unit. */
  hasUnit(item: Item): bool {
    return this.points.get(item.id).isOwned;
  }

  /** Whether this plugin manages the item's mount, or is about to. */
  isManaged(item: Item): bool {
    const point = this.points.get(item.id);
    return point.isOwned || (!this.isMounted(item) && this.request.host.systemd == "system");
  }

  /** Rejects an item that this plugin cannot mount. */
  check(item: Item): void {
    const why = this.mountProblem(item);
    if (why.length > 0) panic(`${item.id}: ${why}`);
  }

  /** Calls the systemd plugin for the managed mount units, and stores its answers. */
  callSystemd(verb: string): void {
    const given: Json[] = [];
    for (let i = 0; i < this.request.items.length; i++) {
      const item = this.request.items[i];
      if (!this.has(item) || !this.isManaged(item)) continue;
      const unit = this.points.get(item.id).unitOn(this.request.host);
      const properties = Json.object().set("unit", unit);
      given.push(
        Json.object().setText("id", item.id).setText("want", "running")
          .set("properties", properties),
      );
    }
    if (given.length == 0) return;
    const answers = callPlugin("systemd", verb, given).at("items").asList();
    for (let i = 0; i < answers.length; i++) {
      this.systemdAnswers.set(answers[i].at("id").asText(), answers[i]);
    }
  }

  /** Returns the keys of the steps that mount the item. Empty if the mount is up to date. */
  stepsOf(item: Item): string[] {
    return this.systemdAnswers.has(item.id)
      ? this.systemdAnswers.get(item.id).objectOr("data").textsOr("steps", [])
      : [];
  }

  /** Adds any mount problem to the answer. Returns whether the mount is healthy. */
  report(item: Item, answer: Answer): bool {
    const point = this.points.get(item.id);
    if (this.systemdAnswers.has(item.id)) {
      const systemdAnswer = this.systemdAnswers.get(item.id);
      answer.attribute("unit", Json.text(point.unit));
      const phase = systemdAnswer.textOr("phase", "pending");
      if (phase == "ready") return true;
      const why = phase == "failed"
        ? `"${point.source}" could not be mounted on "${point.path}"`
        : `"${point.source}" is not mounted on "${point.path}"`;
      if (phase == "failed") {
        answer.fix(
          "Make the source available, or correct source, filesystem or options in the template or compose file; the agent retries automatically",
        );
      }
      answer.phase(phase, why);
      return false;
    }
    const why = this.mountProblem(item);
    if (why.length > 0) answer.phase("failed", why);
    return why.length == 0;
  }

  /** Returns the resources that the item owns for its current and earlier mounts. */
  ownedBy(item: Item): string[] {
    const owned = this.systemdAnswers.has(item.id)
      ? this.systemdAnswers.get(item.id).textsOr("owned", [])
      : [];
    const units = this.formerUnits(item);
    for (let i = 0; i < units.length; i++) {
      owned.push(unitPrefix + units[i]);
      owned.push(`file:${this.request.host.units}/${units[i]}`);
    }
    return owned;
  }

  formerUnits(item: Item): string[] {
    return this.former.has(item.id) ? this.former.get(item.id) : [];
  }

  private mountProblem(item: Item): string {
    const point = this.points.get(item.id);
    if (point.isOwned) return "";
    if (this.isMounted(item)) {
      const mounted = this.mounted.get(point.path);
      if (!point.hasOtherSource(mounted)) return "";
      return `"${mounted.source}" is mounted on "${point.path}", and not "${point.source}"`;
    }
    const systemd = this.request.host.systemd;
    if (systemd != "system") {
      const why = systemd == "none" ? "is on a host with systemd" : "runs as root";
      return `nothing is mounted on "${point.path}", and only an agent that ${why} can mount`;
    }
    if (!this.foreign.has(item.id)) return "";
    return `"${point.path}" is not mounted, and the host has its own unit for it: systemctl start '${point.unit}'`;
  }

  private findForeign(point: MountPoint): void {
    if (point.isOwned || this.mounted.has(point.path)) return;
    const places = [this.request.host.units, generated];
    for (let i = 0; i < places.length; i++) {
      if (readFile(`${places[i]}/${point.unit}`) !== null) this.foreign.add(point.item.id);
    }
  }

  private findFormer(item: Item): void {
    const units = mountUnitsOf(item);
    const found: string[] = [];
    for (let i = 0; i < units.length; i++) {
      const isNow = this.has(item) && this.points.get(item.id).unit == units[i];
      if (!isNow && readFile(`${this.request.host.units}/${units[i]}`) !== null) {
        found.push(units[i]);
      }
    }
    if (found.length > 0) this.former.set(item.id, found);
  }
}

/** Returns the mount units that an item owns. */
export function mountUnitsOf(item: Item): string[] {
  const units: string[] = [];
  for (let i = 0; i < item.owned.length; i++) {
    const each = item.owned[i];
    if (each.startsWith(unitPrefix)) units.push(each.substring(unitPrefix.length));
  }
  return units;
}

/**
 * Returns the mount units that are still required from outside the item's service. Those units stay mounted. The
 * service's own units do not count, because they are stopped first.
 *
 * @param going Mount units that are also being removed. systemd makes a nested mount require its parent mount.
 */
export function findNeeded(item: Item, units: string[], going: string[] = []): string[] {
  const needed: string[] = [];
  const own = item.name.substring(0, item.name.lastIndexOf(".") + 1);
  for (let i = 0; i < units.length; i++) {
    const users = unitsRequiring(units[i]);
    for (let u = 0; u < users.length; u++) {
      const isOther = users[u].length > 0 && !isServiceUnit(own, users[u]) &&
        !users[u].endsWith(".target") && !going.includes(users[u]);
      if (isOther && !needed.includes(units[i])) needed.push(units[i]);
    }
  }
  return needed;
}

/** Returns Khutulun's running programs that systemd stops together with a mount. A job's unit is never in the state "running". */
export function findRunningUsers(unit: string): string[] {
  return unitsRequiring(unit).filter((user: string): bool =>
    user.startsWith("khutulun.") && user.endsWith(".service") &&
    probe(["systemctl", "show", "--property=SubState", "--", user]).stdout.trim() ==
      "SubState=running"
  );
}

function unitsRequiring(unit: string): string[] {
  const line = probe(["systemctl", "show", "--property=RequiredBy", "--", unit]).stdout.trim();
  // systemctl quotes unit names that contain escapes.
  const names = line.substring(line.indexOf("=") + 1).split('"').join("");
  return names.split("\\\\").join("\\").split(" ");
}

/**
 * Whether a unit belongs to the service with this name prefix. Units in a namespace with the service's name have an
 * extra part.
 */
function isServiceUnit(service: string, unit: string): bool {
  return unit.startsWith(service) && unit.indexOf(".", service.length) == unit.lastIndexOf(".");
}

/** Appends the steps that unmount and remove a mount unit, and returns their keys. */
export function removeUnit(item: Item, unit: string, request: Request): string[] {
  const properties = Json.object().set("unit", unitLocation(unit, request.host));
  const given = Json.object().setText("id", item.id).setText("want", "absent")
    .set("properties", properties);
  const answers = callPlugin("systemd", "remove", [given]).at("items").asList();
  return answers[0].objectOr("data").textsOr("steps", []);
}

/** Returns the commands that print the logs of the items' mount units. */
export function mountLogs(request: Request, paths: string[]): Answer[] {
  const given: Json[] = [];
  for (let i = 0; i < request.items.length; i++) {
    if (sourceOf(request.items[i]).length == 0) continue;
    const properties = Json.object().set("unit", unitLocation(mountUnitOf(paths[i]), request.host));
    given.push(Json.object().setText("id", request.items[i].id).set("properties", properties));
  }
  const answers: Answer[] = [];
  if (given.length == 0) return answers;
  const found = callPlugin("systemd", "logs", given, request.options).at("items").asList();
  for (let i = 0; i < found.length; i++) {
    const command = found[i].at("command");
    const answer = new Answer(found[i].at("id").asText())
      .command(command.at("argv").asTexts(), command.objectOr("env"), "");
    if (command.has("lines")) answer.lines(command.at("lines").asText());
    answers.push(answer);
  }
  return answers;
}
