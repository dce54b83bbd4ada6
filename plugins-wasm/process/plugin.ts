/**
 * The process plugin copies the template's artifacts to the host, and passes the program to the systemd plugin.
 *
 * Other plugins use it to run their own units. With each verb they pass `options.units`, which holds the systemd
 * plugin's `unit` value for each item id, plus these fields:
 *
 * - `needs`: keys of steps that must run first
 * - `image`: the subset of `needs` that fetches an image
 * - `artifacts`: names of artifacts that must not be copied
 * - `reloadable`: names of artifacts that the program rereads when the unit is reloaded
 */
import {
  Answer,
  callPlugin,
  Host,
  Item,
  Json,
  listDirectory,
  panic,
  Plugin,
  Request,
  retrying,
  serve,
  Step,
} from "../../plugin-pdk/assemblyscript/mod";
import { packageFilesOf } from "../_shared/package_files";
import { slotOf } from "../_shared/slot";
import { buildResources, sourceFolderOf } from "../_shared/source_folder";
import { isArchive, ObsoleteFolder, obsoleteFolders, unpackerOf } from "./archive";
import { Artifacts } from "./artifacts";
import { isJob, retriesOf, retryMsOf, setJob } from "./job";
import { setLimits } from "./limits";
import { InsideVariables } from "./inside_variables";
import { Program } from "./program";
import {
  describeExports,
  provideReleases,
  releaseForCommands,
  removeUnusedReleases,
} from "./releases";
import { reloadableFiles, reloadSignal } from "./reload";
import { packageType, replacedUnit, setReplaced } from "./replaced";
import { needsHome, sandboxOf } from "./sandbox";
import { scriptResources, Scripts, stopSteps } from "./scripts";
import { withSecretArguments } from "./secret_command";
import { Enclosure } from "./enclosure";

/** The relationship to a port that the program listens on. */
const reserves = "org.khutulun:1.0::Reserves";

/** Ports below this number are privileged: they need root or a capability. */
const lowPortsEnd: i64 = 1024;

/** Extra stop time for a unit whose program is stopped by another runtime, such as podman. */
const managerMs: i64 = 10_000;

/** The relationship type that determines start and stop order. */
const dependency = "org.khutulun:1.0::Dependency";

class Process extends Plugin {
  describe(): string {
    return "Runs programs and scripts";
  }

  override place(request: Request): Answer[] {
    const answers: Answer[] = [];
    for (let i = 0; i < request.items.length; i++) {
      const item = request.items[i];
      const program = new Program(item);
      program.check(request.host);
      replacedUnit(item, request.host);
      const answer = addPlacement(new Answer(item.id), item, request.host);
      const commands = unpackersOf(item);
      if (sourceFolderOf(item) != "") commands.push("tar");
      if (item.operations.keys().length > 0 || sourceFolderOf(item) != "") commands.push("flock");
      const first = program.prefix.concat(program.enclosure.isHost ? program.command : []);
      if (first.length > 0 && !first[0].includes("/")) commands.push(first[0]);
      // Do not require the commands if the item depends on a package, which may install them.
      if (commands.length > 0 && !usesPackage(item)) answer.needsCommands(commands);
      answers.push(answer);
    }
    return answers;
  }

  override reconcile(request: Request): Answer[] {
    const artifacts = artifactsOf(request);
    for (let i = 0; i < artifacts.length; i++) artifacts[i].checkObsolete();
    const scripts = new Scripts(request);
    const builds = provideReleases(request);
    scripts.callScript("reconcile", true, builds.beforeChange);
    const given: Json[] = [];
    for (let i = 0; i < request.items.length; i++) {
      const item = request.items[i];
      const unit = givenUnit(request, item);
      const program = new Program(item, unit !== null);
      program.check(request.host);
      if (item.want == "running" && unit === null) program.checkEntry();
      const definition = describeProgram(item, program, request.host, unit);
      const build = builds.beforeChange.textsOr(item.id, []);
      const needs = unit === null
        ? builds.beforeStart.textsOr(item.id, [])
        : unit.textsOr("needs", []);
      const image = unit === null ? [] as string[] : unit.textsOr("image", []);
      const content = scripts.addContent(item, artifacts[i].content());
      if (packageFilesOf(item).length > 0) content.setText("packages", packageFilesOf(item));
      if (build.length > 0) definition.set("builds", Json.texts(build));
      definition.set("content", content)
        .set(
          "needs",
          Json.texts(artifacts[i].write(image, build).concat(scripts.stepsOf(item)).concat(needs)),
        )
        .set(
          "reload",
          reloadOf(item, artifacts[i], unit === null ? reloadSignal(item, request.host) : ""),
        );
      given.push(Json.object().setText("id", item.id).set("properties", definition));
    }
    const response = callPlugin("systemd", "reconcile", given);
    const found = response.at("items").asList();
    for (let i = 0; i < request.items.length; i++) {
      artifacts[i].removeObsolete(stepsIn(answerFor(request.items[i], found)));
    }
    removeUnusedReleases(request, answersFor(request, found));
    scripts.callScript("reconcile", false, stopSteps(found));
    return answersOf(request, artifacts, response, scripts);
  }

  override observe(request: Request): Answer[] {
    if (request.options.has("exportImageTo")) return describeExports(request);
    const artifacts = artifactsOf(request);
    const given: Json[] = [];
    for (let i = 0; i < request.items.length; i++) {
      const properties = unitOnly(request, request.items[i])
        .setText("restart", restartOf(request.items[i]));
      setLimits(properties, request.items[i]);
      setJob(properties, request.items[i]);
      given.push(Json.object().setText("id", request.items[i].id).set("properties", properties));
    }
    const scripts = new Scripts(request);
    scripts.callScript("observe", true);
    return answersOf(request, artifacts, callPlugin("systemd", "observe", given), scripts);
  }

  override remove(request: Request): Answer[] {
    const isThere: bool[] = [];
    const folders: ObsoleteFolder[][] = [];
    const given: Json[] = [];
    for (let i = 0; i < request.items.length; i++) {
      const item = request.items[i];
      const directory = directoryOf(item, request.host);
      const names = listDirectory(directory);
      isThere.push(names !== null);
      folders.push(names === null ? [] : obsoleteFolders(item, directory, names));
      for (let n = 0; n < folders[i].length; n++) folders[i][n].checkModified();
      given.push(Json.object().setText("id", item.id).set("properties", unitOnly(request, item)));
    }
    const removed = callPlugin("systemd", "remove", given).at("items").asList();
    new Scripts(request).callScript("remove", false, stopSteps(removed));
    removeUnusedReleases(request, answersFor(request, removed));
    const answers: Answer[] = [];
    for (let i = 0; i < request.items.length; i++) {
      const item = request.items[i];
      if (isThere[i]) {
        removeFiles(item, request.host, stepsIn(answerFor(item, removed)), folders[i]);
      }
      const answer = new Answer(item.id).phase("absent").owned([]);
      if (givenUnit(request, item) !== null) {
        answer.data(answerFor(item, removed).objectOr("data"));
      }
      answers.push(answer);
    }
    return answers;
  }

  /** Returns the requested command, set up to run with the program's environment, directory and user. */
  override interact(request: Request): Answer[] {
    const given: Json[] = [];
    for (let i = 0; i < request.items.length; i++) {
      const program = new Program(request.items[i], false, releaseForCommands(request.items[i]));
      program.checkEntry();
      const before = program.enclosure.isHost
        ? program.prefix
        : new InsideVariables(request.items[i], request.host).execPrefix(program.prefix);
      const properties = Json.object().set("environment", program.environment)
        .setText("user", program.user).setText("group", program.group)
        .setText("workingDirectory", program.directory)
        .setText("secretValuesFile", program.secretValuesFile)
        .set("environmentFiles", Json.texts(program.environmentFiles))
        .set("before", Json.texts(before));
      const sandbox = sandboxOf(request.items[i], request.host);
      if (sandbox !== null) {
        setLimits(properties, request.items[i]);
        const bindsLowPorts = program.user.length > 0 && hasLowPort(request.items[i]);
        properties.set("sandbox", sandbox).set("settings", program.settings)
          .set("bindsLowPorts", Json.boolean(bindsLowPorts));
      }
      given.push(Json.object().setText("id", request.items[i].id).set("properties", properties));
    }
    return commandsOf(request, callPlugin("systemd", "interact", given, request.options));
  }

  override logs(request: Request): Answer[] {
    const given: Json[] = [];
    for (let i = 0; i < request.items.length; i++) {
      const item = request.items[i];
      const properties = unitOnly(request, item);
      setJob(properties, item);
      given.push(Json.object().setText("id", item.id).set("properties", properties));
    }
    return commandsOf(request, callPlugin("systemd", "logs", given, request.options));
  }
}

/**
 * Returns the effective restart policy. A fenced program always restarts, because the fence stops it with a clean exit.
 */
function restartOf(item: Item): string {
  if (isJob(item)) return "no";
  const given = item.properties.textOr("restart", "on-failure");
  const isFenced = item.properties.booleanOr("exclusive", false) ||
    item.properties.booleanOr("stops_when_isolated", false);
  return isFenced && given == "on-failure" ? "always" : given;
}

/** Converts the systemd plugin's `interact` or `logs` commands to answers. */
function commandsOf(request: Request, response: Json): Answer[] {
  const found = response.at("items").asList();
  const answers: Answer[] = [];
  for (let i = 0; i < request.items.length; i++) {
    const item = request.items[i];
    const command = answerFor(item, found).at("command");
    const argv = command.at("argv").asTexts();
    const directory = command.textOr("cwd", "");
    answers.push(new Answer(item.id).command(argv, command.objectOr("env"), directory));
  }
  return answers;
}

function artifactsOf(request: Request): Artifacts[] {
  const artifacts: Artifacts[] = [];
  for (let i = 0; i < request.items.length; i++) {
    const unit = givenUnit(request, request.items[i]);
    const others = unit === null
      ? [sourceFolderOf(request.items[i])]
      : unit.textsOr("artifacts", []);
    const reloadable = reloadableFiles(request.items[i], request.host, unit);
    artifacts.push(new Artifacts(request.items[i], request.host, others, reloadable));
  }
  return artifacts;
}

/** Returns the unit that a calling plugin supplied for the item, or `null` if the item is a plain process. */
function givenUnit(request: Request, item: Item): Json | null {
  return request.options.objectOr("units").find(item.id);
}

/** Returns the properties that the systemd plugin needs to locate an item's unit. */
function unitOnly(request: Request, item: Item): Json {
  const unit = givenUnit(request, item);
  return unit === null ? Json.object() : Json.object().set("unit", unit);
}

/**
 * Returns the reload settings: the signal, the digests of the reloadable files, and the steps that write those files.
 */
function reloadOf(item: Item, artifacts: Artifacts, signal: string): Json {
  const files: string[] = [];
  const own = artifacts.reloadableDigests();
  if (own.length > 0) files.push(own);
  // The agent writes certificate files itself, and passes their digest in this property.
  const trusted = item.properties.textOr("trusted_files", "");
  if (trusted.length > 0) files.push(trusted);
  return Json.object().setText("signal", signal).setText("files", files.join("-"))
    .set("needs", Json.texts(artifacts.reloadKeys));
}

/** Returns the units of the item's dependencies on this host. They start before the item, also at boot. */
function unitsBefore(item: Item, host: Host): string[] {
  const units: string[] = [];
  for (let i = 0; i < item.relations.length; i++) {
    const relation = item.relations[i];
    if (relation.side != "source" || !relation.isOf(dependency)) continue;
    if (relation.other.at("host").asText() != host.id) continue;
    const unit = relation.other.at("attributes").textOr("unit", "");
    const isWhole = unit.length == 0 || unit.endsWith(".service") || unit.endsWith(".mount");
    const name = isWhole ? unit : `${unit}.service`;
    if (name.length > 0 && !units.includes(name)) units.push(name);
  }
  return units.sort();
}

function mountsAmong(units: string[]): string[] {
  const mounts: string[] = [];
  for (let i = 0; i < units.length; i++) if (units[i].endsWith(".mount")) mounts.push(units[i]);
  return mounts;
}

/** Whether the item has reserved a privileged port. */
function hasLowPort(item: Item): bool {
  for (let i = 0; i < item.relations.length; i++) {
    const relation = item.relations[i];
    if (relation.side != "source" || !relation.isOf(reserves)) continue;
    const port = relation.other.at("attributes").integerOr("port", lowPortsEnd);
    if (port < lowPortsEnd) return true;
  }
  return false;
}

/** Returns the item's definition for the systemd plugin, without the artifact fields. */
function describeProgram(item: Item, program: Program, host: Host, unit: Json | null): Json {
  const before = unitsBefore(item, host);
  const definition = Json.object().setText("restart", program.restart)
    .set("restartMs", Json.number(program.restartMs as f64))
    .set("after", Json.texts(before)).set("boundTo", Json.texts(mountsAmong(before)));
  if (program.fenced) definition.set("fenced", Json.boolean(true));
  if (item.properties.booleanOr("unwell", false)) definition.set("unwell", Json.boolean(true));
  if (program.restartLimit > 0) {
    definition.set("startLimit", Json.number(program.restartLimit as f64))
      .set("startLimitMs", Json.number(program.restartWithinMs as f64));
  }
  if (program.secretValuesFile.length > 0) {
    definition.setText("secretValuesFile", program.secretValuesFile)
      .set("secretValues", program.secretValues);
    const literal = item.properties.objectOr("literal_values").textsOr("names", []);
    if (literal.length > 0) definition.set("literalValues", Json.texts(literal));
  }
  setLimits(definition, item);
  setJob(definition, item);
  setReplaced(definition, item, host, unit);
  if (unit !== null) {
    // The other runtime enforces the stop timeout, so systemd must wait a little longer.
    return definition.set("unit", unit)
      .set("stopMs", Json.number((program.stopMs + managerMs) as f64));
  }
  const command = retrying(
    withSecretArguments(item, program.prefix, program.command),
    retriesOf(item),
    retryMsOf(item),
  );
  definition.setText("description", `${slotOf(item)} of ${item.service}`)
    .set("command", Json.texts(command)).set("environment", program.environment)
    .set("environmentFiles", Json.texts(program.environmentFiles)).set("settings", program.settings)
    .set("stopMs", Json.number(program.stopMs as f64));
  if (program.user.length > 0 && program.user != "root" && hasLowPort(item)) {
    definition.set("bindsLowPorts", Json.boolean(true));
  }
  const sandbox = sandboxOf(item, host);
  if (sandbox !== null) definition.set("sandbox", sandbox);
  if (needsHome(item, program, host)) program.environment.setText("HOME", "/tmp");
  if (!program.enclosure.isHost && host.systemd != "none") {
    const prefix = new InsideVariables(item, host).describe(definition);
    const hidden = withSecretArguments(item, prefix, program.command);
    definition.set("inlineCommand", Json.texts(command))
      .set("command", Json.texts(retrying(hidden, retriesOf(item), retryMsOf(item))));
  }
  if (program.enclosure.leave.length > 0) {
    definition.set("afterStop", Json.texts(program.enclosure.leave));
  }
  if (program.directory.length > 0) definition.setText("workingDirectory", program.directory);
  if (program.user.length > 0) definition.setText("user", program.user);
  if (program.group.length > 0) definition.setText("group", program.group);
  return definition;
}

function answersOf(
  request: Request,
  artifacts: Artifacts[],
  response: Json,
  scripts: Scripts,
): Answer[] {
  const found = response.at("items").asList();
  const answers: Answer[] = [];
  for (let i = 0; i < request.items.length; i++) {
    const item = request.items[i];
    const run = answerFor(item, found);
    const answer = addPlacement(new Answer(item.id), item, request.host)
      .phase(run.at("phase").asText(), run.textOr("why", ""));
    if (run.has("fix")) answer.fix(run.at("fix").asText());
    answer.endedAs(run);
    if (run.has("again")) answer.again(run.at("again").at("afterMs").asInteger() as i32);
    const attributes = run.objectOr("attributes");
    const names = attributes.keys();
    for (let n = 0; n < names.length; n++) answer.attribute(names[n], attributes.at(names[n]));
    const outputs = scripts.outputsOf(item);
    if (outputs !== null) answer.attribute("outputs", outputs);
    if (givenUnit(request, item) !== null) answer.data(run.objectOr("data"));
    const resources = run.textsOr("owned", []);
    const all = resources.concat(artifacts[i].resources())
      .concat(scriptResources(item, request.host)).concat(buildResources(item));
    answers.push(answer.owned(resources.length > 0 ? all : item.owned));
  }
  return answers;
}

/** Adds the attributes that follow from the placement alone. */
function addPlacement(answer: Answer, item: Item, host: Host): Answer {
  const unit = host.systemd == "none" ? item.name : `${item.name}.service`;
  const enclosure = new Enclosure(item);
  if (enclosure.enter.length > 0) answer.attribute("enter", Json.texts(enclosure.enter));
  if (enclosure.leave.length > 0) answer.attribute("leave", Json.texts(enclosure.leave));
  return answer.attribute("host", Json.text(host.id)).attribute("address", Json.text(host.address))
    .attribute("unit", Json.text(unit));
}

function answerFor(item: Item, answers: Json[]): Json {
  for (let i = 0; i < answers.length; i++) {
    if (answers[i].at("id").asText() == item.id) return answers[i];
  }
  panic(`the systemd plugin returned no answer for ${item.id}`);
  return Json.null();
}

function answersFor(request: Request, answers: Json[]): Json[] {
  const ordered: Json[] = [];
  for (let i = 0; i < request.items.length; i++) ordered.push(answerFor(request.items[i], answers));
  return ordered;
}

function directoryOf(item: Item, host: Host): string {
  return `${host.data}/${item.name}`;
}

/**
 * Appends the steps that remove the item's files after its process has stopped. They have no stop gate, so that items
 * waiting for the stop do not also wait for cleanup behind the shared daemon-reload.
 */
function removeFiles(item: Item, host: Host, after: string[], folders: ObsoleteFolder[]): void {
  const path = directoryOf(item, host);
  let needs = after;
  for (let i = 0; i < folders.length; i++) needs = needs.concat(folders[i].remove(after));
  new Step(`remove ${path}`, item.id, `remove the files of ${item.id}`)
    .needingAll(needs).remove(path, true);
}

/** Returns the keys of the steps that the systemd plugin has appended for an item. */
function stepsIn(answer: Json): string[] {
  return answer.objectOr("data").textsOr("steps", []);
}

function usesPackage(item: Item): bool {
  for (let i = 0; i < item.relations.length; i++) {
    const relation = item.relations[i];
    if (relation.side != "source") continue;
    if (relation.other.at("types").asTexts().includes(packageType)) return true;
  }
  return false;
}

/** Returns the programs that unpack the item's archives. */
function unpackersOf(item: Item): string[] {
  const names = item.artifacts.keys();
  const programs: string[] = [];
  for (let i = 0; i < names.length; i++) {
    const artifact = item.artifacts.at(names[i]);
    if (!isArchive(artifact)) continue;
    const program = unpackerOf(artifact);
    if (!programs.includes(program)) programs.push(program);
  }
  return programs;
}

export function call(): i32 {
  return serve(new Process());
}
