/**
 * The script plugin implements nodes through their lifecycle scripts. Each successful operation is recorded in a file,
 * and reruns only if its files or inputs change. `start` also reruns after a boot.
 *
 * Other plugins can call it to run the scripts of their programs. They set `options.beside`, and pass each item's stop
 * or build steps in `options.after`. The answer's `data` then has `steps`, which must run before the start, and `content`, whose
 * change needs a restart.
 *
 * With `options.repeat`, the agent requests the steps that repeat the items' setup after a teardown that has yet to run.
 */
import {
  Answer,
  Host,
  Item,
  Json,
  Plugin,
  Request,
  serve,
  Step,
} from "../../plugin-pdk/assemblyscript/mod";
import { Lifecycle } from "./lifecycle";

/** The base type of TOSCA Simple Profile nodes, which report a `state` attribute. */
const simpleRoot = "org.oasis-open.simple:2.0::Root";

class Script extends Plugin {
  describe(): string {
    return "Runs the lifecycle scripts of nodes";
  }

  override place(request: Request): Answer[] {
    const answers: Answer[] = [];
    for (let i = 0; i < request.items.length; i++) {
      const answer = new Answer(request.items[i].id).needsCommands(["flock"]);
      answers.push(addPlacement(answer, request.host));
    }
    return answers;
  }

  override reconcile(request: Request): Answer[] {
    const all = observeAll(request);
    const answers = reportAll(request, all);
    for (let i = 0; i < all.length; i++) {
      const isRunning = request.items[i].want == "running";
      const due = all[i].due();
      const given = stepsBefore(request, request.items[i]);
      const before = isRunning ? all[i].prepare().concat(given) : given;
      // Exclude "modify" from the returned steps, so that it does not restart the program.
      const first = due.filter((each) => each != "modify");
      const steps = all[i].run(first, before, isRunning ? "start" : "stop");
      if (due.includes("modify")) all[i].run(["modify"], steps, "start");
      // An older runner cannot repeat a script, so it must be replaced first.
      const isRequested = request.options.booleanOr("repeat", false) && before.length == 0;
      if (isRunning && due.length == 0 && (all[i].mustRepeat || isRequested)) {
        all[i].repeat(before);
      }
      const data = Json.object().set("content", all[i].content());
      answers[i].data(data.set("steps", Json.texts(first.length > 0 ? steps : [])));
    }
    return answers;
  }

  override observe(request: Request): Answer[] {
    return reportAll(request, observeAll(request));
  }

  override remove(request: Request): Answer[] {
    const all = observeAll(request);
    const answers: Answer[] = [];
    for (let i = 0; i < all.length; i++) {
      const id = request.items[i].id;
      const folder = all[i].folder;
      if (folder.exists) {
        const before = stepsBefore(request, request.items[i]);
        const after = all[i].run(all[i].dueForRemoval(), before, "stop");
        new Step(`remove ${folder.path}`, id, `remove the scripts of ${id}`).gated("stop")
          .needingAll(after).remove(folder.path, true);
      }
      answers.push(new Answer(id).phase("absent").owned([]));
    }
    return answers;
  }
}

function observeAll(request: Request): Lifecycle[] {
  const all: Lifecycle[] = [];
  for (let i = 0; i < request.items.length; i++) {
    all.push(new Lifecycle(request.items[i], request));
  }
  return all;
}

/** Returns the steps that stop an item's program or build its folder, if the calling plugin passed any. */
function stepsBefore(request: Request, item: Item): string[] {
  return request.options.objectOr("after").textsOr(item.id, []);
}

function reportAll(request: Request, all: Lifecycle[]): Answer[] {
  const answers: Answer[] = [];
  for (let i = 0; i < all.length; i++) answers.push(report(request.items[i], all[i], request.host));
  return answers;
}

/** Returns an item's status before any step has run. */
function report(item: Item, lifecycle: Lifecycle, host: Host): Answer {
  const answer = addPlacement(new Answer(item.id), host).attribute(
    "outputs",
    lifecycle.folder.outputs(),
  )
    .owned(item.owned);
  const due = lifecycle.due();
  if (item.types.includes(simpleRoot)) {
    answer.attribute("state", Json.text(stateOf(item, due)));
  }
  if (due.length > 0) return answer.phase("pending", `"${due[0]}" has not run yet`);
  return answer.phase(item.want == "running" ? "ready" : "stopped");
}

/** Returns the item's TOSCA node state. */
function stateOf(item: Item, due: string[]): string {
  if (item.want != "running") return due.length > 0 ? "stopping" : "configured";
  if (due.length == 0) return "started";
  if (due[0] == "create") return "initial";
  return due[0] == "configure" ? "created" : "configured";
}

function addPlacement(answer: Answer, host: Host): Answer {
  return answer.attribute("host", Json.text(host.id)).attribute("address", Json.text(host.address));
}

export function call(): i32 {
  return serve(new Script());
}
