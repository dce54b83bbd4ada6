import { Item, Json } from "../../plugin-pdk/assemblyscript/mod";
import { Job } from "./job";
import { nextStartLines } from "./next_start";

/** The stop timeout of units that are not programs, such as mounts. This is systemd's default. */
const defaultStopMs: i64 = 90_000;

/**
 * The definition of a program, which calling plugins pass as an item's properties:
 *
 *     {description, command, environment, environmentFiles?, settings?, secretValues?, secretValuesFile?,
 *      literalValues?, workingDirectory?, user?, group?, restart, restartMs, stopMs, bindsLowPorts?, afterStop?, sandbox?,
 *      inlineCommand?, podmanVariables?,
 *      fenced?, unwell?, startLimit?, startLimitMs?, memoryMax?, cpusMax?, slice?, replaces?, replacedUnit?,
 *      content: {name: digest}, needs: [step key], builds?: [step key], after: [unit], boundTo?: [unit],
 *      reload?: {signal, files, needs: [step key]}, job?: see `Job`}
 *
 * Instead of `description`, `command` and the related fields, a caller may supply the unit's text. See `UnitLocation`.
 */
export class Definition {
  /** The unit text that the caller supplied. Empty if the unit is generated from the fields below. */
  readonly text: string;
  readonly description: string;
  readonly command: string[];
  readonly environment: Json;
  readonly environmentFiles: string[];
  /** Additional `[Service]` directives, by key. */
  readonly settings: Json;
  /** Maps variable names to the names of the secrets that supply their values. */
  readonly secretValues: Json;
  /** The environment file with the secrets' values. Empty if there are none. */
  readonly secretValuesFile: string;
  /** The variables of `secretValues` that the container engine reads from another file. */
  readonly literalValues: string[];
  /** The working directory. Empty if not set, like `user` and `group`. */
  readonly directory: string;
  readonly user: string;
  readonly group: string;
  /** Whether the program may listen on ports below 1024 as a non-root user. */
  readonly bindsLowPorts: bool;
  /** See `sandboxLines`. Empty if the program has no sandbox. */
  readonly sandbox: Json;
  /** A command that runs after every stop or exit. Empty if there is none. */
  readonly afterStop: string[];
  /** `always`, `on-failure` or `no`. Empty for a supplied unit that is not a program, such as a mount. */
  readonly restart: string;
  readonly restartMs: i64;
  readonly stopMs: i64;
  /** Whether the program stops with the agent's fence unit, and is not started at boot. */
  readonly fenced: bool;
  /** Whether the program is running but unhealthy, and must be restarted. */
  readonly isUnhealthy: bool;
  /** The maximum number of starts within `startLimitMs`. 0 means unlimited. */
  readonly startLimit: i64;
  readonly startLimitMs: i64;
  /** The memory limit in bytes. 0 means unlimited. */
  readonly memoryMax: i64;
  /** The CPU limit in cores. 0 means unlimited. */
  readonly cpusMax: f64;
  /** The node's `replaces` property, which names a pre-existing service or container. Empty if not set. */
  readonly replaces: string;
  /** The digests of the program's files, by name. A changed digest restarts the program. */
  readonly content: Json;
  /** Keys of the steps that must run before the start. */
  readonly needs: string[];
  /** Keys of the steps that provide the program's folder. Until they succeed, the unit of the old version stays unchanged. */
  readonly builds: string[];
  /** The signal that makes the program reload its files. Empty if the program cannot reload. */
  readonly reloadSignal: string;
  /** The joined digests of the reloadable files. Empty if there are none. */
  readonly reloadFiles: string;
  /** Keys of the steps that write reloadable files. They run before a start, but do not trigger a restart. */
  readonly reloadNeeds: string[];
  /** Units that systemd starts first if both units are being started. */
  readonly after: string[];
  /** Mount units that the program stops with. `BindsTo` also covers a manual `umount`, which bypasses systemd. */
  readonly boundTo: string[];

  /** The schedule and pending requests, if the program is a job. */
  readonly job: Job;
  /** See `next_start.ts`. */
  nextStart: string[];

  /**
   * @param launcher A command prefix for programs that systemd may not execute directly.
   * @param isInline Whether the unit holds the variables itself, instead of naming a private file.
   */
  constructor(item: Item, launcher: string[], readonly isInline: bool) {
    const json = item.properties;
    const isGiven = json.has("unit");
    const unit = json.objectOr("unit");
    const textKey = isInline && unit.has("inlineText") ? "inlineText" : "text";
    this.text = isGiven ? unit.at(textKey).asText() : "";
    this.description = isGiven ? "" : json.at("description").asText();
    // `inlineCommand` has the variables in its arguments.
    const hasArguments = isInline && json.has("inlineCommand");
    const commandKey = hasArguments ? "inlineCommand" : "command";
    this.command = isGiven ? [] : launcher.concat(json.at(commandKey).asTexts());
    this.environment = hasArguments
      ? Json.object()
      : (isGiven ? unit : json).objectOr("environment");
    this.environmentFiles = json.textsOr("environmentFiles", []);
    this.settings = json.objectOr("settings");
    this.secretValues = json.objectOr("secretValues");
    this.secretValuesFile = json.textOr("secretValuesFile", "");
    this.literalValues = json.textsOr("literalValues", []);
    this.directory = json.textOr("workingDirectory", "");
    this.user = json.textOr("user", "");
    this.group = json.textOr("group", "");
    this.bindsLowPorts = json.booleanOr("bindsLowPorts", false);
    this.sandbox = json.objectOr("sandbox");
    this.afterStop = json.textsOr("afterStop", []);
    const restart = isGiven ? json.textOr("restart", "") : json.at("restart").asText();
    const isProgram = restart.length > 0;
    this.restart = restart;
    this.restartMs = isProgram ? json.at("restartMs").asInteger() : 0;
    this.fenced = json.booleanOr("fenced", false);
    this.isUnhealthy = json.booleanOr("unwell", false);
    this.startLimit = json.integerOr("startLimit", 0);
    this.startLimitMs = json.integerOr("startLimitMs", 0);
    this.memoryMax = json.integerOr("memoryMax", 0);
    const cpusMax = json.find("cpusMax");
    this.cpusMax = cpusMax === null ? 0 : cpusMax.asNumber();
    this.replaces = json.textOr("replaces", "");
    this.stopMs = isProgram ? json.at("stopMs").asInteger() : defaultStopMs;
    this.content = json.objectOr("content");
    this.needs = json.textsOr("needs", []);
    this.builds = json.textsOr("builds", []);
    const reload = json.objectOr("reload");
    this.reloadSignal = reload.textOr("signal", "");
    this.reloadFiles = reload.textOr("files", "");
    this.reloadNeeds = reload.textsOr("needs", []);
    this.after = json.textsOr("after", []);
    this.job = new Job(json);
    this.nextStart = nextStartLines(json);
    this.boundTo = json.textsOr("boundTo", []);
  }
}
