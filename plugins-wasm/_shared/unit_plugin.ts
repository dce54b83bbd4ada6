import {
  Answer,
  callPlugin,
  Host,
  Item,
  Json,
  panic,
  plainValue,
  Plugin,
  quoteArgument,
  Request,
  Step,
} from "../../plugin-pdk/assemblyscript/mod";
import { Folder } from "./folder";

/** One item on its host. It looks when it is told to, and never after the first step. */
export abstract class Machine {
  /** What people should know of it, though it works. */
  notices: string[] = [];
  /** Why it does not do its work though its unit runs, and what to do. A restart would not help. */
  trouble: string = "";
  troubleFix: string = "";

  constructor(readonly item: Item, readonly host: Host, readonly folder: Folder) {}

  /** Finds `notices` and `trouble`. */
  abstract look(): void;

  /** Says what the folder is to have. */
  abstract wantFiles(): void;

  /** Appends the steps that come after those of the folder and before the start; returns their keys. */
  abstract make(after: string[]): string[];

  /** Returns the lines of its unit, from those of `[Unit]` on. */
  abstract unitLines(): string[];

  /** Returns the line of a unit that runs its script. */
  protected running(key: string, verb: string): string {
    return commandLine(key, this.folder.run([verb]));
  }
}

export function commandLine(key: string, argv: string[]): string {
  const words: string[] = [];
  for (let i = 0; i < argv.length; i++) words.push(quoteArgument(argv[i]));
  return `${key}=${words.join(" ")}`;
}

/**
 * A plugin whose items are units with a script beside them. The process plugin keeps the units, so that boot, order, restarts, the
 * fence and logs are as those of a process. `run remove` takes away what the unit's starts have made.
 */
export abstract class UnitPlugin extends Plugin {
  /** @param ending Of the names of its folders, and the kind of resource that its units make. */
  constructor(protected readonly ending: string, private readonly resource: string) {
    super();
  }

  /** Refuses what cannot be, and says what the item needs of a host. */
  abstract placeOne(item: Item, host: Host, answer: Answer): void;

  abstract open(item: Item, host: Host, folder: Folder): Machine;

  /** Returns the command that runs `options.argv` for a person or a health check. */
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
    const all = this.lookAt(request);
    for (let i = 0; i < all.length; i++) if (all[i].item.want == "running") all[i].wantFiles();
    const units = this.unitsOf(request);
    for (let i = 0; i < all.length; i++) {
      const it = all[i];
      if (it.item.want != "running") continue;
      if (it.trouble.length > 0) it.item.properties.set("unwell", Json.boolean(false));
      const written = it.folder.write();
      const made = it.make(written);
      const head = ["[Unit]", `Description=${plainValue(`${it.item.id} of ${it.item.service}`)}`];
      // So that a restart is owed as soon as this is written.
      const mark = `# Its files: ${it.folder.digest}`;
      units.at(it.item.id).setText("text", head.concat(it.unitLines()).concat([mark]).join("\n"))
        .set("needs", Json.texts(it.folder.isChanged ? written.concat(made) : made));
    }
    return this.answersOf(all, ask(request, "reconcile", units));
  }

  override observe(request: Request): Answer[] {
    return this.answersOf(this.lookAt(request), ask(request, "observe", this.unitsOf(request)));
  }

  override remove(request: Request): Answer[] {
    const folders: Folder[] = [];
    for (let i = 0; i < request.items.length; i++) {
      folders.push(new Folder(request.items[i], request.host, this.ending));
    }
    const found = ask(request, "remove", this.unitsOf(request));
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
      if (folders[i].isThere) folders[i].remove(after);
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
    const found = ask(request, "logs", this.unitsOf(request));
    const answers: Answer[] = [];
    for (let i = 0; i < found.length; i++) {
      const argv = found[i].at("command").at("argv").asTexts();
      answers.push(new Answer(request.items[i].id).command(argv, Json.object(), ""));
    }
    return answers;
  }

  private lookAt(request: Request): Machine[] {
    const all: Machine[] = [];
    for (let i = 0; i < request.items.length; i++) {
      const item = request.items[i];
      all.push(this.open(item, request.host, new Folder(item, request.host, this.ending)));
      if (item.want == "running") all[i].look();
    }
    return all;
  }

  /** An image is read where it is in the state, once. */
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

function ask(request: Request, verb: string, units: Json): Json[] {
  const items: Json[] = [];
  for (let i = 0; i < request.items.length; i++) {
    const item = request.items[i];
    items.push(Json.object().setText("id", item.id).set("properties", item.properties));
  }
  return callPlugin("process", verb, items, request.options.set("units", units)).at("items")
    .asList();
}

/** Returns the answer that the process plugin gave, with what is ours. */
function answerOf(it: Machine, found: Json): Answer {
  const item = it.item;
  const phase = found.textOr("phase", "");
  const answer = new Answer(item.id).phase(phase, found.textOr("why", "")).endedAs(found);
  if (found.has("fix")) answer.fix(found.at("fix").asText());
  if (phase == "stopped" && item.want == "running") {
    const namespace = item.json.at("namespace").asText();
    const service = namespace == "default" ? item.service : `${namespace}/${item.service}`;
    answer.phase(phase, "It has shut down, or was stopped by hand, and is not restarted")
      .fix(`To start it again: khutulun service restart ${service} ${item.id}`);
  }
  if (phase == "ready" && it.trouble.length > 0) {
    answer.phase("degraded", it.trouble).fix(it.troubleFix);
  }
  const attributes = found.objectOr("attributes");
  const names = attributes.keys();
  for (let i = 0; i < names.length; i++) answer.attribute(names[i], attributes.at(names[i]));
  if (it.notices.length > 0 || item.attributes.has("notices")) {
    answer.attribute("notices", Json.texts(it.notices));
  }
  const owned = found.textsOr("owned", []);
  if (it.folder.isThere) owned.push(it.folder.resource);
  return answer.owned(owned);
}
