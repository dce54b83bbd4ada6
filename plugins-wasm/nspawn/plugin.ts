/**
 * The nspawn plugin runs system containers. Each has a persistent root file system and a unit like
 * `systemd-nspawn@.service`.
 */
import {
  Answer,
  Finding,
  Host,
  Item,
  Json,
  panic,
  quoteArgument,
  Request,
  serve,
} from "../../plugin-pdk/assemblyscript/mod";
import { isBefore, needsSystemd } from "../_shared/doctor";
import { probe } from "../_shared/probe";
import { folderPath, runCommand, ScriptFolder } from "../_shared/script_folder";
import {
  directoriesOf,
  portOf,
  rejectInsidePorts,
  rejectProgramFeatures,
  relationsOf,
  secretNames,
} from "../_shared/requirements";
import { Storage } from "../_shared/storage";
import { isPlain, machineName } from "../_shared/texts";
import { Machine, UnitPlugin } from "../_shared/unit_plugin";
import { fitsUnitFile } from "../_shared/variables";
import { commandLine } from "../_shared/unit_syntax";
import { rejectUnmappableDirectories } from "./id_mapping";
import { script } from "./script";

const kind = "a system container";

/** The exit code of systemd-nspawn when the container reboots. */
const rebootExit = 133;

class Nspawn extends UnitPlugin {
  describe(): string {
    return "Runs system containers with systemd-nspawn";
  }

  override doctor(request: Request): Finding[] {
    const message = request.host.systemd == "system"
      ? "Can run"
      : `${needsSystemd}, and an agent that runs as root`;
    return [new Finding("system containers", "ok", message)];
  }

  placeOne(item: Item, host: Host, answer: Answer): void {
    if (host.systemd != "system") panic(`${item.id}: ${kind} needs an agent that runs as root`);
    rejectProgramFeatures(item, kind);
    rejectInsidePorts(item, kind);
    new Storage(item, "tree");
    if (!item.properties.has("image") && !item.artifacts.has("image")) {
      panic(`${item.id}: it has no image`, 'Give it the property or the artifact "image"');
    }
    const ports = relationsOf(item, "port");
    for (let i = 0; i < ports.length; i++) {
      const port = portOf(ports[i]);
      if (port == 0 || port >= 1024 || !hasPrivateUsers(item)) continue;
      panic(
        `${item.id}: with private_users, ${kind} cannot listen on port ${port} of its host`,
        "Use a port of 1024 or higher, or set private_users to false",
      );
    }
    const needsNewer = hasPrivateUsers(item) && directoriesOf(item).length > 0 ||
      item.properties.objectOr("secret_values").keys().length > 0;
    answer.requires(needsNewer ? ["nspawn", "id_mapping"] : ["nspawn"])
      .attribute("machine", Json.text(machineName(item.name)))
      .attribute("enter", Json.texts(runCommand(folderPath(item, host, this.suffix), ["join"])));
  }

  open(item: Item, host: Host, folder: ScriptFolder): Machine {
    return new SystemContainer(item, host, folder);
  }

  enter(item: Item, host: Host, options: Json): string[] {
    const words = ["enter"].concat(options.at("argv").asTexts());
    return runCommand(folderPath(item, host, this.suffix), words);
  }
}

class SystemContainer extends Machine {
  private readonly storage: Storage;
  /** Whether `--setenv=NAME` works without a value. */
  private canInherit: bool = true;

  constructor(item: Item, host: Host, folder: ScriptFolder) {
    super(item, host, folder);
    this.storage = new Storage(item, "tree");
  }

  observe(): void {
    this.notices = this.storage.observe();
  }

  setDesiredFiles(): void {
    const item = this.item;
    if (hasPrivateUsers(item)) rejectUnmappableDirectories(item);
    if (item.properties.objectOr("environment").keys().length > 0) {
      const version = probe(["systemd-nspawn", "--version"]).stdout.replace("systemd ", "");
      this.canInherit = !isBefore(version, 250, 0);
    }
    const path = "PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";
    const settings = this.storage.settings(this.host).set("machine", machineName(item.name))
      .set("unit_word", quoteArgument(`${item.name}.service`))
      .set("hostname", machineName(item.id))
      .words("variables", [path, "HOME=/root"].concat(variablesOf(item)));
    this.folder.setDesired("run", script);
    this.folder.setDesired("settings", settings.text);
  }

  create(after: string[]): string[] {
    return this.storage.create(this.folder, after);
  }

  /** `--setenv=NAME` passes a variable on from this environment, so that the unit does not show the value. */
  override unitVariables(): Json {
    const all = this.item.properties.objectOr("environment");
    const secrets = this.item.properties.objectOr("secrets");
    const environment = Json.object();
    const names = all.keys();
    for (let i = 0; i < names.length; i++) {
      const value = all.at(names[i]).asText();
      const isPrivate = !secrets.has(names[i]) && !affectsNspawn(names[i]) && fitsUnitFile(value);
      if (isPrivate && this.canInherit) environment.setText(names[i], value);
    }
    return environment;
  }

  unitLines(): string[] {
    return this.linesWith(this.unitVariables());
  }

  override inlineUnitLines(): string[] {
    return this.linesWith(Json.object());
  }

  private linesWith(inherited: Json): string[] {
    const hasCommand = this.item.properties.textsOr("command", []).length > 0;
    const stop = hasCommand ? [this.scriptDirective("ExecStop", "stop")] : [] as string[];
    return [
      "[Service]",
      "Type=notify",
      this.scriptDirective("ExecStartPre", "link"),
      `ExecStart=${commandLine(this.command(inherited))}`,
      "KillMode=mixed",
      `RestartForceExitStatus=${rebootExit}`,
      `SuccessExitStatus=${rebootExit}`,
      "Slice=machine.slice",
      "Delegate=yes",
      "TasksMax=16384",
    ].concat(stop);
  }

  private command(inherited: Json): string[] {
    const item = this.item;
    const argv = ["systemd-nspawn", "--quiet", "--keep-unit", "--settings=no"];
    argv.push(`--machine=${machineName(item.name)}`);
    argv.push(`--hostname=${machineName(item.id)}`);
    argv.push(`--directory=${this.storage.directory}/root`);
    argv.push("--link-journal=no");
    if (hasPrivateUsers(item)) argv.push("-U");
    const variables = variablesOf(item).concat(item.properties.objectOr("secret_values").keys());
    for (let i = 0; i < variables.length; i++) {
      const name = variables[i].split("=")[0];
      argv.push(`--setenv=${inherited.has(name) ? name : variables[i]}`);
    }
    const command = item.properties.textsOr("command", []);
    return argv.concat(this.binds()).concat(item.properties.textsOr("nspawn_arguments", []))
      .concat(command.length == 0 ? ["--boot"] : ["--as-pid2", "--kill-signal=SIGTERM", "--"])
      .concat(command);
  }

  private binds(): string[] {
    const item = this.item;
    const binds: string[] = [];
    const directories = directoriesOf(item);
    for (let i = 0; i < directories.length; i++) {
      const each = directories[i];
      // An id-mapped mount makes the container's root user the owner of root's files on disk.
      const end = hasPrivateUsers(item) ? ":idmap" : "";
      binds.push(bind(each.isReadOnly ? "--bind-ro" : "--bind", each.path, each.inside) + end);
    }
    const secrets = secretNames(item);
    for (let i = 0; i < secrets.length; i++) {
      const path = `${this.host.runtime}/secrets/${item.name}/${secrets[i]}`;
      binds.push(bind("--bind-ro", path, `/run/secrets/${secrets[i]}`));
    }
    const files = `${this.host.data}/${item.name}`;
    const hasFiles = item.artifacts.keys().length > (item.artifacts.has("image") ? 1 : 0);
    if (hasFiles) binds.push(bind("--bind-ro", files, files));
    return binds;
  }
}

function hasPrivateUsers(item: Item): bool {
  return item.properties.booleanOr("private_users", true);
}

/** Returns the container's environment as `NAME=VALUE`, with secret paths as seen inside the container. */
function variablesOf(item: Item): string[] {
  const environment = item.properties.objectOr("environment");
  const secrets = item.properties.objectOr("secrets");
  const names = environment.keys();
  const variables: string[] = [];
  for (let i = 0; i < names.length; i++) {
    const name = names[i];
    if (name.length == 0 || !isPlain(name, "_") || "0123456789".includes(name.charAt(0))) {
      panic(`${item.id}: environment has "${name}", which is not a valid variable name`);
    }
    const secret = secrets.textOr(name, "");
    const value = secret.length > 0 ? `/run/secrets/${secret}` : environment.at(name).asText();
    variables.push(`${name}=${value}`);
  }
  return variables;
}

/** Whether a variable would change how systemd-nspawn or the `run` script behaves on the host. Such a variable stays an argument. */
function affectsNspawn(name: string): bool {
  const prefixes = ["LD_", "SYSTEMD_", "DBUS_", "XDG_", "LISTEN_", "WATCHDOG_", "LC_"];
  for (let i = 0; i < prefixes.length; i++) if (name.startsWith(prefixes[i])) return true;
  return ["PATH", "TMPDIR", "LANG", "TERM", "NOTIFY_SOCKET", "MAINPID", "INVOCATION_ID"]
    .includes(name);
}

function bind(option: string, path: string, inside: string): string {
  return `${option}=${escaped(path)}:${escaped(inside)}`;
}

function escaped(path: string): string {
  return path.split("\\").join("\\\\").split(":").join("\\:");
}

export function call(): i32 {
  return serve(new Nspawn("nspawn", "machine"));
}
