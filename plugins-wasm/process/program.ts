import { Host, Item, Json, panic } from "../../plugin-pdk/assemblyscript/mod";
import { durationMs } from "../_shared/duration";
import { runAsOf } from "../_shared/run_as";
import { releaseOf, searchPathOf } from "../_shared/source_folder";
import { SecretArguments } from "../_shared/secret_arguments";
import { isShellVariable } from "../_shared/variables";
import { checkJob, isJob } from "./job";
import { settingsProblem } from "./settings";
import { Enclosure } from "./enclosure";

/**
 * Runs a command with folders in front of its PATH. The unit's own PATH stays unchanged, because systemd does not search it, and
 * the unit's commands that run as root must not find the programs of a build.
 */
const withSearchPath = 'PATH=$1$PATH; export PATH; shift; exec "$@"';

/** The validated configuration of a program, built from its node's properties. */
export class Program {
  /** The command from the node, without any prefix. */
  readonly command: string[];
  readonly enclosure: Enclosure;
  /** The command prefix that enters the enclosing instance, or that sets the search path of a built folder. */
  readonly prefix: string[];
  /**
   * The variables set on the host. For a program inside another instance, the variables and the directory are in
   * `prefix` instead.
   */
  readonly environment: Json;
  /** Paths of additional environment files. */
  readonly environmentFiles: string[];
  /** Additional `[Service]` directives for the unit. */
  readonly settings: Json;
  /** Maps variable names to secret names. `secretValuesFile` is the environment file with the secrets' values. */
  readonly secretValues: Json;
  readonly secretValuesFile: string;
  readonly directory: string;
  readonly user: string;
  readonly group: string;
  readonly restart: string;
  readonly restartMs: i64;
  readonly stopMs: i64;
  /** Whether the program is stopped while its host is isolated, because it is exclusive or a policy requires it. */
  readonly fenced: bool;
  /** The maximum number of starts within `restartWithinMs`. 0 means unlimited. */
  readonly restartLimit: i64;
  readonly restartWithinMs: i64;

  /**
   * @param isGiven Whether another plugin supplies the unit. If so, only the restart and stop settings are used.
   * @param release The built folder to use instead of the item's current one.
   */
  constructor(
    private readonly item: Item,
    private readonly isGiven: bool = false,
    release: string = "",
  ) {
    const json = item.properties;
    this.command = isGiven ? [] : json.at("command").asTexts();
    const enclosure = new Enclosure(item);
    const environment = json.objectOr("environment");
    const current = releaseOf(item);
    const folder = release == "" ? current : release;
    const directory = json.textOr("working_directory", current).replace(current, folder);
    this.enclosure = enclosure;
    this.prefix = folder != ""
      ? ["/bin/sh", "-c", withSearchPath, "sh", searchPathOf(item, folder)]
      : enclosure.isHost
      ? []
      : enclosure.commandPrefix(environment, directory, enclosure.enter);
    this.environment = enclosure.isHost ? environment : Json.object();
    this.environmentFiles = isGiven ? [] : environmentFilesOf(item);
    this.settings = isGiven ? Json.object() : json.objectOr("settings");
    this.directory = enclosure.isHost ? directory : "";
    const valuesFile = json.textOr("secret_values_file", "");
    this.secretValuesFile = valuesFile;
    this.secretValues = valuesFile.length > 0 ? json.objectOr("secret_values") : Json.object();
    this.user = json.textOr("user", "");
    this.group = json.textOr("group", "");
    // systemd does not restart jobs, because retries happen within one run.
    this.restart = isJob(item) ? "no" : json.textOr("restart", "on-failure");
    this.fenced = json.booleanOr("exclusive", false) ||
      json.booleanOr("stops_when_isolated", false);
    this.restartLimit = json.integerOr("restart_limit", 0);
    this.restartWithinMs = durationMs(item, "restart_within", 0);
    this.restartMs = durationMs(item, "restart_delay", 1_000);
    this.stopMs = durationMs(item, "stop_timeout", 10_000);
  }

  /** Rejects settings that are invalid, or unsupported on this host. */
  check(host: Host): void {
    runAsOf(this.item);
    checkJob(this.item);
    if (this.restart != "always" && this.restart != "on-failure" && this.restart != "no") {
      this.reject(`restart must be "always", "on-failure" or "no", found "${this.restart}"`);
    }
    if (this.isGiven) return;
    this.checkCommand();
    if (!this.enclosure.isHost) this.checkInside();
    this.checkEnvironment();
    this.checkSettings(host);
    if (this.directory.length > 0 && !this.directory.startsWith("/")) {
      this.reject(`working_directory must be an absolute path, found "${this.directory}"`);
    }
    if (hasControl(this.directory)) this.reject("working_directory contains control characters");
    this.checkName("user", this.user);
    this.checkName("group", this.group);
    if (host.mode == "user" && (this.user.length > 0 || this.group.length > 0)) {
      this.reject("user and group can be chosen in system mode only");
    }
  }

  /**
   * Rejects a program whose enclosing instance has no `enter` command, because the program would run on the host
   * instead.
   */
  checkEntry(): void {
    if (this.enclosure.isHost || this.enclosure.enter.length > 0) return;
    this.reject(
      `it runs inside ${this.enclosure.name}, whose plugin provides no command to enter it`,
    );
  }

  /** Rejects host-level settings, which have no effect on a program inside another instance. */
  private checkInside(): void {
    const names = ["user", "group", "secrets", "secret_values", "memory_limit", "cpu_limit"]
      .concat(["environment_files", "settings"]);
    if (!this.enclosure.hasMesh) names.push("mesh");
    for (let i = 0; i < names.length; i++) {
      if (!this.item.properties.has(names[i])) continue;
      this.reject(
        `it runs inside ${this.enclosure.name}, so set "${names[i]}" on that node instead`,
      );
    }
    if (!this.enclosure.isContainer && this.item.properties.has("secret_arguments")) {
      this.reject(
        `it runs inside ${this.enclosure.name}, which would log a secret in a command. Set "secrets" on that node instead`,
      );
    }
    // Fencing would kill only the command that entered the instance, and not the processes that it started inside.
    if (this.item.properties.booleanOr("exclusive", false)) {
      this.reject(`it runs inside ${this.enclosure.name}, so make that node exclusive instead`);
    }
  }

  private checkCommand(): void {
    if (this.command.length == 0 || this.command[0].length == 0) {
      this.reject("command must begin with a program");
    }
    if (new SecretArguments(this.item, [this.command[0]]).names.length > 0) {
      this.reject("command must begin with a program, found a secret");
    }
    // systemd treats these characters as special prefixes of a command, even if they are quoted.
    if ("-@:+!|".includes(this.command[0].charAt(0))) {
      this.reject(`command must begin with a program, found "${this.command[0]}"`);
    }
  }

  private checkEnvironment(): void {
    const names = this.environment.keys();
    for (let i = 0; i < names.length; i++) {
      this.environment.at(names[i]).asText();
      if (!isShellVariable(names[i])) {
        this.reject(`environment has "${names[i]}", which is not a valid variable name`);
      }
    }
    const secret = this.secretValues.keys();
    for (let i = 0; i < secret.length; i++) {
      if (!isShellVariable(secret[i])) {
        this.reject(`secret_values has "${secret[i]}", which is not a valid variable name`);
      }
    }
  }

  private checkSettings(host: Host): void {
    const why = settingsProblem(this.settings);
    if (why.length > 0) this.reject(why);
    if (this.settings.keys().length > 0 && host.systemd == "none") {
      this.reject("settings are for systemd, which does not run on this host");
    }
    for (let i = 0; i < this.environmentFiles.length; i++) {
      const path = this.environmentFiles[i];
      if (path.startsWith("/") && !hasControl(path)) continue;
      this.reject(`environment_files must name artifacts or absolute paths, found "${path}"`);
    }
  }

  private checkName(property: string, name: string): void {
    for (let i = 0; i < name.length; i++) {
      const code = name.charCodeAt(i);
      const isWord = isAlphanumeric(code) || code == 0x5f || code == 0x2d || code == 0x2e;
      if (!isWord) this.reject(`${property} must be a name, found "${name}"`);
    }
  }

  private reject(why: string): void {
    panic(`${this.item.id}: ${why}`);
  }
}

/** Resolves `environment_files`, which lists artifact names or absolute paths, to host paths. */
function environmentFilesOf(item: Item): string[] {
  const names = item.properties.textsOr("environment_files", []);
  const paths: string[] = [];
  for (let i = 0; i < names.length; i++) {
    if (names[i].length == 0) continue; // The value is not known yet.
    const artifact = item.artifacts.find(names[i]);
    paths.push(artifact === null ? names[i] : artifact.at("hostPath").asText());
  }
  return paths;
}
function isAlphanumeric(code: i32): bool {
  return (code >= 0x30 && code <= 0x39) || (code >= 0x41 && code <= 0x5a) ||
    (code >= 0x61 && code <= 0x7a);
}

function hasControl(text: string): bool {
  for (let i = 0; i < text.length; i++) if (text.charCodeAt(i) < 0x20) return true;
  return false;
}
