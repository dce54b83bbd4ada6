import { callPlugin, Host, Item, Json, Request } from "../../plugin-pdk/assemblyscript/mod";

/** Delegates a program's lifecycle scripts to the script plugin. */
export class Scripts {
  private readonly answers: Map<string, Json> = new Map();

  constructor(private readonly request: Request) {}

  /**
   * Calls the script plugin for the items that have scripts and whose desired state matches `isRunning`. `after`
   * has the keys of the steps that must run before the scripts, by item id.
   */
  callScript(verb: string, isRunning: bool, after: Json = Json.object()): void {
    const given: Json[] = [];
    for (let i = 0; i < this.request.items.length; i++) {
      const item = this.request.items[i];
      if ((item.want == "running") != isRunning || !hasScripts(item, this.request.host)) continue;
      given.push(Json.object().setText("id", item.id));
    }
    if (given.length == 0) return;
    const options = Json.object().set("beside", Json.boolean(true)).set("after", after);
    const found = callPlugin("script", verb, given, options).at("items").asList();
    for (let i = 0; i < found.length; i++) this.answers.set(found[i].at("id").asText(), found[i]);
  }

  /** Returns the keys of the script steps that must run before the item's program starts. */
  stepsOf(item: Item): string[] {
    return this.dataOf(item).textsOr("steps", []);
  }

  /** Adds the operations' digests to `content`, so that a changed script restarts the program. */
  addContent(item: Item, content: Json): Json {
    const own = this.dataOf(item).objectOr("content");
    const names = own.keys();
    for (let i = 0; i < names.length; i++) {
      content.set(`operation ${names[i]}`, own.at(names[i]));
    }
    return content;
  }

  /** Returns the outputs of an item's operations, or `null` if the item has no scripts. */
  outputsOf(item: Item): Json | null {
    return this.answers.has(item.id)
      ? this.answers.get(item.id).objectOr("attributes").find("outputs")
      : null;
  }

  private dataOf(item: Item): Json {
    return this.answers.has(item.id) ? this.answers.get(item.id).objectOr("data") : Json.object();
  }
}

/** Returns the keys of the stop steps in the systemd plugin's answers, by item id. */
export function stopSteps(answers: Json[]): Json {
  const steps = Json.object();
  for (let i = 0; i < answers.length; i++) {
    const data = answers[i].objectOr("data");
    const keys = data.textsOr("stopped", data.textsOr("steps", []));
    steps.set(answers[i].at("id").asText(), Json.texts(keys));
  }
  return steps;
}

/** Returns the resources that an item owns for its scripts. */
export function scriptResources(item: Item, host: Host): string[] {
  const folder = `${host.data}/${item.name}.operations`;
  const found: string[] = [];
  for (let i = 0; i < item.owned.length; i++) {
    const each = item.owned[i];
    if (each == `directory:${folder}` || each.startsWith(`file:${folder}/`)) found.push(each);
  }
  return found;
}

/** Whether the item has or had scripts. An item that is being removed may have only their files left. */
function hasScripts(item: Item, host: Host): bool {
  return item.operations.keys().length > 0 || scriptResources(item, host).length > 0;
}
