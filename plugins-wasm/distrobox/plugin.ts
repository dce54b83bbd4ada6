/** The distrobox plugin creates a Distrobox container for a user, and a unit that keeps the container running. */
import {
  Answer,
  Finding,
  Host,
  Item,
  Json,
  listDirectory,
  panic,
  Request,
  serve,
  Step,
} from "../../plugin-pdk/assemblyscript/mod";
import { needsSystemd } from "../_shared/doctor";
import { durationMs } from "../_shared/duration";
import { probe, probeExists } from "../_shared/probe";
import { folderPath, runCommand, ScriptFolder } from "../_shared/script_folder";
import { stopInvocationScript } from "../_shared/stop_invocation";
import {
  checkPath,
  directoriesOf,
  rejectInsidePorts,
  rejectProgramFeatures,
  rejectSettings,
} from "../_shared/requirements";
import { bytesOf } from "../_shared/size";
import { digestOf, isPlain, machineName, Settings } from "../_shared/texts";
import { Machine, UnitPlugin } from "../_shared/unit_plugin";
import { script } from "./script";

const kind = "a box";

class Distrobox extends UnitPlugin {
  describe(): string {
    return "Creates Distrobox containers";
  }

  override doctor(request: Request): Finding[] {
    return [
      new Finding("boxes", "ok", request.host.systemd == "none" ? needsSystemd : "Can run"),
    ];
  }

  placeOne(item: Item, host: Host, answer: Answer): void {
    rejectProgramFeatures(item, kind);
    rejectInsidePorts(item, kind);
    rejectSettings(
      item,
      kind,
      ["secret_values"],
      'Use "secrets": Distrobox shows variables to all users',
    );
    const isRoot = host.systemd == "system";
    if (isRoot != item.properties.has("user") || userOf(item) == "root") {
      panic(
        isRoot
          ? `${item.id}: ${kind} must belong to a user other than root`
          : `${item.id}: user can be chosen in system mode only`,
        isRoot ? 'Set the property "user"' : "Remove the setting",
      );
    }
    optionsOf(item);
    answer.requires(["boxes"])
      .attribute("machine", Json.text(machineName(item.name)))
      .attribute("enter", Json.texts(runCommand(folderPath(item, host, this.suffix), ["join"])))
      .attribute("leave", Json.texts(["/bin/sh", "-c", stopInvocationScript]));
  }

  open(item: Item, host: Host, folder: ScriptFolder): Machine {
    return new Box(item, host, folder);
  }

  enter(item: Item, host: Host, options: Json): string[] {
    const verb = options.booleanOr("terminal", false) ? "terminal" : "enter";
    const words = [verb].concat(options.at("argv").asTexts());
    return runCommand(folderPath(item, host, this.suffix), words);
  }
}

class Box extends Machine {
  private version: string = "";
  private needsCreation: bool = false;
  private uid: string = "";

  observe(): void {}

  setDesiredFiles(): void {
    const item = this.item;
    const user = userOf(item);
    if (user.length > 0) this.uid = lingeringUid(item, user);
    const image = item.properties.at("image").asText();
    const options = optionsOf(item);
    const settings = new Settings().set("manager", this.host.systemd)
      .set("unit", `${item.name}.service`).set("box", machineName(item.name))
      .set("user", user).set("image", image)
      .set("packages", item.properties.textsOr("packages", []).join(" "))
      .set("stop_seconds", ((durationMs(item, "stop_timeout", 0) + 999) / 1_000).toString())
      .words("options", options).words("variables", variablesOf(item));
    this.folder.setDesired("run", script);
    this.folder.setDesired("settings", settings.text);
    this.version = digestOf([user, image].concat(options).join("\n"));
    this.needsCreation = this.folder.read("made").trim() != this.version ||
      this.folder.has("start_owed") ||
      !probeExists(this.folder.run(["exists"]));
  }

  create(after: string[]): string[] {
    if (!this.needsCreation) return [];
    const key = `make ${this.folder.path}`;
    const image = this.item.properties.at("image").asText();
    new Step(key, this.item.id, `create the box of ${this.item.id} from "${image}"`)
      .needingAll(after).gated("start").lasting()
      .fix(
        "Correct its image or packages, then deploy again; the agent also retries automatically",
      )
      .exec(this.folder.run(["make", this.version]));
    return [key];
  }

  unitLines(): string[] {
    // Rootless podman needs the user's systemd instance and its runtime directory.
    const manager = `user@${this.uid}.service`;
    const lines: string[] = this.uid.length > 0 ? [`Wants=${manager}`, `After=${manager}`] : [];
    return lines.concat([
      "[Service]",
      "Type=notify",
      "NotifyAccess=all",
      "TimeoutStartSec=10min",
      this.scriptDirective("ExecStart", "start"),
      // Podman's helper processes in the unit must keep running until the box has stopped.
      "KillMode=process",
      this.scriptDirective("ExecStopPost", "stop"),
    ]);
  }
}

function userOf(item: Item): string {
  return item.properties.textOr("user", "");
}

/** Returns the user's uid, or an empty string if it cannot be determined. Rejects a user without lingering enabled. */
function lingeringUid(item: Item, user: string): string {
  const found = probe(["id", "-u", "--", user], ["no such user"]);
  if (found.exit > 0) panic(`${item.id}: this host has no user "${user}"`, "Add the user there");
  const lingering = listDirectory("/var/lib/systemd/linger");
  const uid = found.stdout.trim();
  if (uid.length == 0 || lingering !== null && lingering.includes(user)) return uid;
  panic(
    `${item.id}: the containers of "${user}" would stop when that user logs out`,
    `Run on this host, as root: loginctl enable-linger ${user}`,
  );
  return "";
}

/** Returns the options for `distrobox create`, except the name and the image. */
function optionsOf(item: Item): string[] {
  let options: string[] = [];
  const properties = item.properties;
  const packages = properties.textsOr("packages", []);
  if (packages.length > 0) options = ["--additional-packages", plainWords(item, packages)];
  const home = properties.textOr("home", "");
  if (home.length > 0) {
    checkPath(item, "home", home);
    options = options.concat(["--home", plainWords(item, [home])]);
  }
  const directories = directoriesOf(item);
  for (let i = 0; i < directories.length; i++) {
    const each = directories[i];
    const volume = `${each.path}:${each.inside}:${each.isReadOnly ? "ro" : "rw"}`;
    options = options.concat(["--volume", plainWords(item, [volume])]);
  }
  // Pass the limits to podman, because a box runs outside its unit's control group.
  const flags = properties.textsOr("podman_arguments", []);
  const memory = properties.find("memory_limit");
  if (memory !== null) flags.push(`--memory=${bytesOf(memory) as i64}`);
  if (properties.has("cpu_limit")) flags.push(`--cpus=${properties.at("cpu_limit").toString()}`);
  plainWords(item, [properties.textOr("image", "")]);
  return flags.length > 0
    ? options.concat(["--additional-flags", plainWords(item, flags)])
    : options;
}

/** Joins words, and rejects special characters, because Distrobox passes its arguments through a shell. */
function plainWords(item: Item, words: string[]): string {
  for (let i = 0; i < words.length; i++) {
    if (isPlain(words[i], "_./:=,@+-")) continue;
    panic(
      `${item.id}: Distrobox does not accept "${
        words[i]
      }", which contains a space or a special character`,
    );
  }
  return words.join(" ");
}

/**
 * Returns the box's environment variables. Secret paths start with /run/host, where a box mounts the host's file
 * system.
 */
function variablesOf(item: Item): string[] {
  const names = item.properties.objectOr("secrets").keys();
  const variables = [`CONTAINER_ID=${machineName(item.name)}`];
  for (let i = 0; i < names.length; i++) {
    variables.push(
      `${names[i]}=/run/host${item.properties.at("environment").at(names[i]).asText()}`,
    );
  }
  return variables;
}

export function call(): i32 {
  return serve(new Distrobox("box", "container"));
}
