/**
 * The tofu plugin applies OpenTofu and Terraform modules. A change takes two background steps: the first saves a plan,
 * and the second applies exactly that plan. A module is applied only if its node has changed or is restarted.
 */
import {
  Answer,
  exec,
  Finding,
  Host,
  Item,
  Json,
  JsonKind,
  panic,
  parseJson,
  Plugin,
  Request,
  serve,
  Step,
} from "../../plugin-pdk/assemblyscript/mod";
import { programPath } from "../_shared/doctor";
import { failProbe } from "../_shared/probe";
import { folderPath, runCommand, ScriptFolder } from "../_shared/script_folder";
import { rejectProgramFeatures, rejectSettings } from "../_shared/requirements";
import { digestOf } from "../_shared/texts";
import { previewScript, script } from "./script";
import { contentOf, programOf, settingsOf } from "./settings";

const suffix = "module";
const kind = "a module";

/** The timeout of a plan preview. The requesting host waits at most 30 seconds. */
const previewMsMax: i32 = 20_000;

const failedFix =
  "Fix the error; the agent retries automatically. For the full output, run: khutulun service logs";

class Tofu extends Plugin {
  describe(): string {
    return "Applies modules of OpenTofu and Terraform";
  }

  override doctor(request: Request): Finding[] {
    const path = programPath(request, "tofu");
    return path == "" ? [] : [new Finding("modules", "ok", `Use ${path}`)];
  }

  override place(request: Request): Answer[] {
    const answers: Answer[] = [];
    for (let i = 0; i < request.items.length; i++) {
      const item = request.items[i];
      rejectProgramFeatures(item, kind);
      rejectSettings(item, kind, ["memory_limit", "cpu_limit", "port"]);
      if (item.artifacts.keys().length == 0) {
        panic(
          `${item.id}: it has no files`,
          "Add the module's *.tf files, or a tar archive of them, as artifacts",
        );
      }
      settingsOf(item, request.host);
      const program = programOf(item);
      const commands = program.includes("/") || program.length == 0 || program == "tofu"
        ? ["flock"]
        : ["flock", program];
      const answer = placementAnswer(item, request.host).needsCommands(commands);
      answers.push(program == "tofu" ? answer.requires(["modules"]) : answer);
    }
    return answers;
  }

  override reconcile(request: Request): Answer[] {
    const all = observeAll(request);
    const answers: Answer[] = [];
    for (let i = 0; i < all.length; i++) answers.push(all[i].report(true));
    for (let i = 0; i < all.length; i++) if (all[i].item.want == "running") all[i].appendSteps();
    return answers;
  }

  override observe(request: Request): Answer[] {
    const all = observeAll(request);
    const answers: Answer[] = [];
    for (let i = 0; i < all.length; i++) answers.push(all[i].report(false));
    return answers;
  }

  override remove(request: Request): Answer[] {
    const folders: ScriptFolder[] = [];
    for (let i = 0; i < request.items.length; i++) {
      folders.push(new ScriptFolder(request.items[i], request.host, suffix));
    }
    const answers: Answer[] = [];
    for (let i = 0; i < folders.length; i++) {
      const item = request.items[i];
      const folder = folders[i];
      const after: string[] = [];
      if (!item.isMoved && folder.has("run") && folder.has("settings")) {
        after.push(`destroy ${folder.path}`);
        new Step(after[0], item.id, `destroy all resources of ${item.id}`).gated("stop").lasting()
          .fix(failedFix).exec(folder.run(["destroy"]));
      }
      if (folder.exists) folder.remove(after);
      answers.push(new Answer(item.id).phase("absent").owned([]));
    }
    return answers;
  }

  override interact(request: Request): Answer[] {
    const words = ["exec"].concat(request.options.at("argv").asTexts());
    const answers: Answer[] = [];
    for (let i = 0; i < request.items.length; i++) {
      const argv = runCommand(folderPath(request.items[i], request.host, suffix), words);
      answers.push(new Answer(request.items[i].id).command(argv, Json.object(), ""));
    }
    return answers;
  }

  override logs(request: Request): Answer[] {
    const tail = ["tail", `--lines=${request.options.integerOr("lines", 100)}`];
    if (request.options.booleanOr("follow", false)) tail.push("-F");
    const answers: Answer[] = [];
    for (let i = 0; i < request.items.length; i++) {
      const path = `${folderPath(request.items[i], request.host, suffix)}/log`;
      answers.push(new Answer(request.items[i].id).command(tail.concat([path]), Json.object(), ""));
    }
    return answers;
  }
}

/** The plan and apply status of a module on its host. */
class Module {
  private inputs: string = "";
  /** A digest of the desired state: the epoch, revision, inputs and files. */
  private mark: string = "";
  private isApplied: bool = false;
  /** The summary of the saved plan. Empty if there is no current plan. */
  private summary: string = "";

  constructor(
    readonly item: Item,
    private readonly host: Host,
    private readonly folder: ScriptFolder,
  ) {}

  observe(): void {
    const item = this.item;
    this.inputs = `${item.properties.objectOr("inputs").toString()}\n`;
    this.folder.setDesired("run", script);
    this.folder.setDesired("settings", settingsOf(item, this.host));
    this.folder.setDesired("inputs.json", this.inputs);
    this.mark = digestOf(`${item.epoch} ${item.revision} ${this.inputs} ${contentOf(item)}`);
    this.isApplied = this.folder.read("applied").trim() == this.mark;
    const planned = this.folder.read("planned").split("\n");
    if (planned.length > 1 && planned[0] == this.mark) this.summary = planned[1];
  }

  /** @param isActing Whether this call also appends steps. */
  report(isActing: bool): Answer {
    const item = this.item;
    const answer = placementAnswer(item, this.host);
    answer.owned(this.folder.exists ? [this.folder.resource] : []);
    // Keep the previous outputs for dependent instances until the change has been applied.
    if (item.attributes.has("applied")) {
      answer.attribute("applied", item.attributes.at("applied"))
        .attribute("outputs", item.attributes.objectOr("outputs"));
    }
    if (item.want != "running") return answer.phase("stopped");
    if (this.isApplied) return this.reportOutputs(answer);
    if (this.summary.length > 0) return answer.phase("pending", `To be applied: ${this.summary}`);
    if (!isActing) return answer.phase("pending", "It is not planned yet");
    const summary = item.properties.has("preview") ? this.preview() : "";
    return answer.phase("pending", `that plan is applied${summary}`).again();
  }

  /** Returns a preview of the plan's summary, or the reason why no preview is available in time. */
  private preview(): string {
    const files = this.item.properties.at("preview");
    const paths = files.keys();
    const settings = settingsOf(this.item, this.host, paths);
    const words = ["preview", this.folder.path, script, settings, this.inputs];
    for (let i = 0; i < paths.length; i++) words.push(files.at(paths[i]).asText());
    const found = exec(["/bin/sh", "-c", previewScript].concat(words), previewMsMax);
    if (found.isOk) return found.stdout.trim().length > 0 ? `: ${found.stdout.trim()}` : "";
    const lines = found.stderr.trim().split("\n");
    const why = found.failure.length > 0 ? "Planning timed out" : lines[lines.length - 1];
    return `; no preview is available. ${why}`;
  }

  private reportOutputs(answer: Answer): Answer {
    if (this.item.attributes.textOr("applied", "") == this.mark) return answer.phase("ready");
    const found = exec(this.folder.run(["outputs"]));
    if (!found.isOk) failProbe(["tofu", "output"], found);
    const all = parseJson(found.stdout);
    const names = all.keys();
    const outputs = Json.object();
    for (let i = 0; i < names.length; i++) {
      if (all.at(names[i]).booleanOr("sensitive", false)) continue;
      const value = all.at(names[i]).at("value");
      outputs.setText(names[i], value.kind == JsonKind.Text ? value.asText() : value.toString());
    }
    return answer.phase("ready").attribute("applied", Json.text(this.mark))
      .attribute("outputs", outputs);
  }

  appendSteps(): void {
    const written = this.folder.write();
    if (this.isApplied) return;
    const id = this.item.id;
    const isPlanned = this.summary.length > 0;
    const verb = isPlanned ? "apply" : "plan";
    const program = programOf(this.item);
    const why = isPlanned
      ? `apply ${id}: ${this.summary}`
      : `save a plan for ${id} with ${program}`;
    new Step(`${verb} ${this.folder.path}`, id, why).needingAll(written).gated("start").lasting()
      .fix(failedFix).exec(this.folder.run([verb, this.mark]));
  }
}

function observeAll(request: Request): Module[] {
  const all: Module[] = [];
  for (let i = 0; i < request.items.length; i++) {
    const item = request.items[i];
    all.push(new Module(item, request.host, new ScriptFolder(item, request.host, suffix)));
    if (item.want == "running") all[i].observe();
  }
  return all;
}

function placementAnswer(item: Item, host: Host): Answer {
  return new Answer(item.id).attribute("host", Json.text(host.id))
    .attribute("address", Json.text(host.address));
}

export function call(): i32 {
  return serve(new Tofu());
}
