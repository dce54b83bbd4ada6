import { Drift } from "./drift";
import { Finding } from "./finding";
import { Json } from "./json";
import { parseJson } from "./json_parser";
import { readInput, writeOutput } from "./kernel";
import { Answer, Request } from "./messages";
import { panic } from "./panic";

/**
 * Base class for plugins, with one method per verb. `reconcile` and `remove` panic unless overridden. The other verbs
 * return no answers by default.
 */
export abstract class Plugin {
  /** Returns a one-sentence description of the plugin. */
  abstract describe(): string;

  /**
   * Returns hints and claims before a host is chosen. Afterwards, returns the attributes that follow from the
   * placement.
   */
  place(request: Request): Answer[] {
    return [];
  }

  /** Adds the steps that bring the host to the desired state. */
  reconcile(request: Request): Answer[] {
    panic('the plugin does not implement the verb "reconcile"');
    return [];
  }

  /** Reports the current state of the items. */
  observe(request: Request): Answer[] {
    return [];
  }

  /** Adds the steps that remove the items. */
  remove(request: Request): Answer[] {
    panic('the plugin does not implement the verb "remove"');
    return [];
  }

  /** Returns the command that runs `options.argv` inside each item. */
  interact(request: Request): Answer[] {
    return [];
  }

  /** Returns the command that prints each item's log. */
  logs(request: Request): Answer[] {
    return [];
  }

  /** Checks whether the host can run the plugin's node types. Needs `host_checks.doctor` in the manifest. */
  doctor(request: Request): Finding[] {
    return [];
  }

  /** Returns the `resources` that are lost, given the probe's output. Needs `host_checks.checkDrift` in the manifest. */
  checkDrift(resources: string[], output: string): string[] {
    return [];
  }

  /** Like `checkDrift`, but with the whole request, and can also report and repair faults of the host. */
  findDrift(request: Request): Drift {
    const options = request.options;
    return new Drift(
      this.checkDrift(options.textsOr("resources", []), options.textOr("output", "")),
    );
  }

  /** Returns `{name, pid, since, ports, cgroup}` of a container to adopt. Needs `host_checks.findContainer` in the manifest. */
  findContainer(name: string): Json | null {
    return null;
  }
}

/** Reads the request, dispatches it to the plugin, and writes the response. */
export function serve(plugin: Plugin): i32 {
  const request = new Request(parseJson(readInput()));
  const answers = answer(plugin, request);
  const items = Json.list();
  for (let i = 0; i < answers.length; i++) items.push(answers[i].json);
  writeOutput(Json.object().set("items", items).toString());
  return 0;
}

function answer(plugin: Plugin, request: Request): Answer[] {
  const verb = request.verb;
  if (verb == "place") return plugin.place(request);
  if (verb == "reconcile") return plugin.reconcile(request);
  if (verb == "observe") return plugin.observe(request);
  if (verb == "remove") return plugin.remove(request);
  if (verb == "interact") return plugin.interact(request);
  if (verb == "logs") return plugin.logs(request);
  if (verb == "doctor") {
    const found = plugin.doctor(request);
    const findings = Json.list();
    for (let i = 0; i < found.length; i++) findings.push(found[i].json);
    return [new Answer("host").data(Json.object().set("findings", findings))];
  }
  if (verb == "checkDrift") return [new Answer("host").data(plugin.findDrift(request).json)];
  if (verb == "findContainer") {
    const container = plugin.findContainer(request.options.at("name").asText());
    const data = Json.object();
    if (container !== null) data.set("container", container);
    return [new Answer("host").data(data)];
  }
  if (verb != "describe") panic(`the plugin does not support the verb "${verb}"`);
  const answers: Answer[] = [];
  for (let i = 0; i < request.items.length; i++) {
    answers.push(new Answer(request.items[i].id).data(Json.text(plugin.describe())));
  }
  return answers;
}
