import {
  Answer,
  callPlugin,
  Host,
  Item,
  Json,
  panic,
  plainValue,
  Plugin,
  Request,
  Step,
} from "../../plugin-pdk/assemblyscript/mod";
import { ScriptFolder } from "./script_folder";
import { commandLine } from "./unit_syntax";

/** One machine on its host. Subclasses may observe the host only before the first step. */
export abstract class Machine {
  /** Warnings for the user that do not affect readiness. */
  notices: string[] = [];
  /** Why the machine does not work although its unit is running, and the fix. Set only if a restart would not help. */
  degradedReason: string = "";
  degradedFix: string = "";

  constructor(readonly item: Item, readonly host: Host, readonly folder: ScriptFolder) {}

  /** Observes the host, and sets `notices` and `degradedReason`. */
  abstract observe(): void;

  /** Sets the desired content of the script folder. */
  abstract setDesiredFiles(): void;

  /** Appends the steps that run after the folder is written and before the unit starts. Returns their keys. */
  abstract create(after: string[]): string[];

  /** Returns the lines of the machine's unit, starting within the `[Unit]` section. */
  abstract unitLines(): string[];

  /** Returns the variables for the unit's private environment file. */
  unitVariables(): Json {
    return Json.object();
  }

  /** Returns `unitLines()` as earlier versions wrote them, with the variables as arguments. */
  inlineUnitLines(): string[] {
    return this.unitLines();
  }

  /** Returns a unit directive that runs the `run` script with this verb. */
  protected scriptDirective(key: string, verb: string): string {
    return `${key}=${commandLine(this.folder.run([verb]))}`;
  }
}

/**
 * Base class for plugins that run each item as a systemd unit with a `run` script. The process plugin manages the
 * units, so boot, ordering, restarts, fencing and logs work as for a process. `run remove` deletes the resources that
 * the unit created.
 */
export abstract class UnitPlugin extends Plugin {
  /**
   * @param suffix The suffix of the script folders' names.
   * @param resource The kind of resource that the units create.
   */
  constructor(protected readonly suffix: string, private readonly resource: string) {
    super();
  }

  /** Validates the item, and adds its host requirements to the answer. */
  abstract placeOne(item: Item, host: Host, answer: Answer): void;

  abstract open(item: Item, host: Host, folder: ScriptFolder): Machine;

  /** Returns the command that runs `options.argv` for a user or a health check. */
  abstract enter(item: Item, host: Host, options: Json): string[];

  override place(request: Request): Answer[] {
    const host = request.host;
    const answers: Answer[] = [];
    for (let i = 0; i < request.items.length; i++) {
      const item = request.items[i];
      if (host.systemd == "none") panic(`${item.id}: it needs a host with systemd`);
      const answer = new Answer(item.id).attribute("host", Json.text(host.id))
        .attribute("address", Json.text(host.address))
        .attribute("unit", Json.text(`${item.name}.service`));
      this.placeOne(item, host, answer);
      answers.push(answer);
    }
    return answers;
  }

  override reconcile(request: Request): Answer[] {
    this.place(request);
    const all = this.observeMachines(request);
    for (let i = 0; i < all.length; i++) {
      if (all[i].item.want == "running") all[i].setDesiredFiles();
    }
    const units = this.unitsOf(request);
    for (let i = 0; i < all.length; i++) {
      const machine = all[i];
      if (machine.item.want != "running") continue;
      if (machine.degradedReason.length > 0) {
        machine.item.properties.set("unwell", Json.boolean(false));
      }
      const written = machine.folder.write();
      const made = machine.create(written);
      const head = [
        "[Unit]",
        `Description=${plainValue(`${machine.item.id} of ${machine.item.service}`)}`,
      ];
      // The digest changes the unit's text, so changed input files trigger a restart as soon as the unit is written.
      const mark = `# Its files: ${machine.folder.digest}`;
      units.at(machine.item.id).setText(
        "text",
        head.concat(machine.unitLines()).concat([mark]).join("\n"),
      )
        .setText("inlineText", head.concat(machine.inlineUnitLines()).concat([mark]).join("\n"))
        .set("environment", machine.unitVariables())
        .set("needs", Json.texts(machine.folder.isChanged ? written.concat(made) : made));
    }
    return this.answersOf(all, callProcess(request, "reconcile", units));
  }

  override observe(request: Request): Answer[] {
    return this.answersOf(
      this.observeMachines(request),
      callProcess(request, "observe", this.unitsOf(request)),
    );
  }

  override remove(request: Request): Answer[] {
    const folders: ScriptFolder[] = [];
    for (let i = 0; i < request.items.length; i++) {
      folders.push(new ScriptFolder(request.items[i], request.host, this.suffix));
    }
    const found = callProcess(request, "remove", this.unitsOf(request));
    const answers: Answer[] = [];
    for (let i = 0; i < folders.length; i++) {
      const id = request.items[i].id;
      let after = found[i].objectOr("data").textsOr("steps", []);
      if (folders[i].has("run") && folders[i].has("settings")) {
        const key = `forget ${folders[i].path}`;
        new Step(key, id, `remove the ${this.resource} of ${id}`).needingAll(after).within(120_000)
          .exec(folders[i].run(["remove"]));
        after = [key];
      }
      if (folders[i].exists) folders[i].remove(after);
      answers.push(new Answer(id).phase("absent").owned([]));
    }
    return answers;
  }

  override interact(request: Request): Answer[] {
    const answers: Answer[] = [];
    for (let i = 0; i < request.items.length; i++) {
      const argv = this.enter(request.items[i], request.host, request.options);
      answers.push(new Answer(request.items[i].id).command(argv, Json.object(), ""));
    }
    return answers;
  }

  override logs(request: Request): Answer[] {
    const found = callProcess(request, "logs", this.unitsOf(request));
    const answers: Answer[] = [];
    for (let i = 0; i < found.length; i++) {
      const argv = found[i].at("command").at("argv").asTexts();
      answers.push(new Answer(request.items[i].id).command(argv, Json.object(), ""));
    }
    return answers;
  }

  private observeMachines(request: Request): Machine[] {
    const all: Machine[] = [];
    for (let i = 0; i < request.items.length; i++) {
      const item = request.items[i];
      all.push(this.open(item, request.host, new ScriptFolder(item, request.host, this.suffix)));
      if (item.want == "running") all[i].observe();
    }
    return all;
  }

  /**
   * Returns the units for the process plugin. The `image` artifact is not copied, because it is read once from shared
   * storage.
   */
  private unitsOf(request: Request): Json {
    const units = Json.object();
    for (let i = 0; i < request.items.length; i++) {
      const item = request.items[i];
      const unit = Json.object().set("artifacts", Json.texts(["image"]));
      units.set(item.id, unit.set("owns", Json.texts([`${this.resource}:${item.name}`])));
    }
    return units;
  }

  private answersOf(all: Machine[], found: Json[]): Answer[] {
    const answers: Answer[] = [];
    for (let i = 0; i < all.length; i++) answers.push(answerOf(all[i], found[i]));
    return answers;
  }
}

function callProcess(request: Request, verb: string, units: Json): Json[] {
  const items: Json[] = [];
  for (let i = 0; i < request.items.length; i++) {
    const item = request.items[i];
    items.push(Json.object().setText("id", item.id).set("properties", item.properties));
  }
  return callPlugin("process", verb, items, request.options.set("units", units)).at("items")
    .asList();
}

/** Combines the process plugin's answer with the machine's own status and resources. */
function answerOf(machine: Machine, found: Json): Answer {
  const item = machine.item;
  const phase = found.textOr("phase", "");
  const answer = new Answer(item.id).phase(phase, found.textOr("why", "")).endedAs(found);
  if (found.has("fix")) answer.fix(found.at("fix").asText());
  if (phase == "stopped" && item.want == "running") {
    const namespace = item.json.at("namespace").asText();
    const service = namespace == "default" ? item.service : `${namespace}/${item.service}`;
    answer.phase(phase, "It has shut down or was stopped by hand, so it is not restarted")
      .fix(`To start it again: khutulun service restart ${service} ${item.id}`);
  }
  if (phase == "ready" && machine.degradedReason.length > 0) {
    answer.phase("degraded", machine.degradedReason).fix(machine.degradedFix);
  }
  const attributes = found.objectOr("attributes");
  const names = attributes.keys();
  for (let i = 0; i < names.length; i++) answer.attribute(names[i], attributes.at(names[i]));
  if (machine.notices.length > 0 || item.attributes.has("notices")) {
    answer.attribute("notices", Json.texts(machine.notices));
  }
  const owned = found.textsOr("owned", []);
  if (machine.folder.exists) owned.push(machine.folder.resource);
  return answer.owned(owned);
}
