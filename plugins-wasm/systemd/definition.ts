import { Item, Json } from "../../plugin-pdk/assemblyscript/mod";
import { Job } from "./job";

/** How long something that is no program may take to stop: as long as systemd leaves it. */
const stopMsUsual: i64 = 90_000;

/**
 * A program as it is to be run: what callers of this plugin hand over as an item's properties.
 *
 *     {description, command, environment, environmentFiles?, settings?, secretValues?, secretValuesFile?,
 *      workingDirectory?, user?, group?, restart, restartMs, stopMs, bindsLowPorts?, afterStop?,
 *      fenced?, unwell?, startLimit?, startLimitMs?, memoryMax?, cpusMax?, replaces?, replacedUnit?,
 *      content: {name: digest}, needs: [step key], after: [unit], boundTo?: [unit],
 *      reload?: {signal, files, needs: [step key]}, job?: see `Job`}
 *
 * Or a unit whose text the caller has, see `UnitPlace`: in place of `description`, `command` and what belongs to that.
 */
export class Definition {
  /** The text of a unit that is given; empty where it is made of what follows. */
  readonly text: string;
  readonly description: string;
  readonly command: string[];
  readonly environment: Json;
  readonly environmentFiles: string[];
  /** Further lines of `[Service]`, by key. */
  readonly settings: Json;
  /** Variables that have the value of a secret, with its name. */
  readonly secretValues: Json;
  /** The file that has those variables with their values; empty where there are none. */
  readonly secretValuesFile: string;
  /** Empty where none is named, as are user and group. */
  readonly directory: string;
  readonly user: string;
  readonly group: string;
  /** It may listen on ports below 1024, though its user may not. */
  readonly bindsLowPorts: bool;
  /** A command that runs whenever it has stopped, whatever ended it; empty for none. */
  readonly afterStop: string[];
  /** `always`, `on-failure` or `no`; empty where a given unit is no program that could be restarted. */
  readonly restart: string;
  readonly restartMs: i64;
  readonly stopMs: i64;
  /** It ends with the agent's fence, and does not start with the host. */
  readonly fenced: bool;
  /** It runs and does not do its work: it is restarted. */
  readonly unwell: bool;
  /** At most so many starts within that time; 0 for as many as it takes. */
  readonly startLimit: i64;
  readonly startLimitMs: i64;
  /** The most memory that it gets, in bytes; 0 for as much as there is. */
  readonly memoryMax: i64;
  /** The most processors that it gets; 0 for all. */
  readonly cpusMax: f64;
  /** What it takes the place of on its host, as its node names that; empty for nothing. */
  readonly replaces: string;
  /** Files that the program consists of: it is restarted when one of them changes. */
  readonly content: Json;
  /** Steps that come before the start. */
  readonly needs: string[];
  /** The signal upon which the program reads further files again; empty where it does not. */
  readonly reloadSignal: string;
  /** What tells these files from any others; empty where there are none. */
  readonly reloadFiles: string;
  /** Steps that write them: they come before a start, and are no reason for one. */
  readonly reloadNeeds: string[];
  /** Units that start before, where both start. */
  readonly after: string[];
  /** Mount units that it ends with, however they end: `umount` asks systemd for nothing. */
  readonly boundTo: string[];

  /** What is to be done of it, where it is a program that is to end. */
  readonly job: Job;

  /**
   * @param through What its command is started through, where systemd may not run that itself.
   * @param isInline Whether the unit holds the variables itself, instead of naming a private file.
   */
  constructor(item: Item, through: string[], readonly isInline: bool) {
    const json = item.properties;
    const isGiven = json.has("unit");
    const unit = json.objectOr("unit");
    const textKey = isInline && unit.has("inlineText") ? "inlineText" : "text";
    this.text = isGiven ? unit.at(textKey).asText() : "";
    this.description = isGiven ? "" : json.at("description").asText();
    this.command = isGiven ? [] : through.concat(json.at("command").asTexts());
    this.environment = (isGiven ? unit : json).objectOr("environment");
    this.environmentFiles = json.textsOr("environmentFiles", []);
    this.settings = json.objectOr("settings");
    this.secretValues = json.objectOr("secretValues");
    this.secretValuesFile = json.textOr("secretValuesFile", "");
    this.directory = json.textOr("workingDirectory", "");
    this.user = json.textOr("user", "");
    this.group = json.textOr("group", "");
    this.bindsLowPorts = json.booleanOr("bindsLowPorts", false);
    this.afterStop = json.textsOr("afterStop", []);
    const restart = isGiven ? json.textOr("restart", "") : json.at("restart").asText();
    const isProgram = restart.length > 0;
    this.restart = restart;
    this.restartMs = isProgram ? json.at("restartMs").asInteger() : 0;
    this.fenced = json.booleanOr("fenced", false);
    this.unwell = json.booleanOr("unwell", false);
    this.startLimit = json.integerOr("startLimit", 0);
    this.startLimitMs = json.integerOr("startLimitMs", 0);
    this.memoryMax = json.integerOr("memoryMax", 0);
    const cpusMax = json.find("cpusMax");
    this.cpusMax = cpusMax === null ? 0 : cpusMax.asNumber();
    this.replaces = json.textOr("replaces", "");
    this.stopMs = isProgram ? json.at("stopMs").asInteger() : stopMsUsual;
    this.content = json.objectOr("content");
    this.needs = json.textsOr("needs", []);
    const reload = json.objectOr("reload");
    this.reloadSignal = reload.textOr("signal", "");
    this.reloadFiles = reload.textOr("files", "");
    this.reloadNeeds = reload.textsOr("needs", []);
    this.after = json.textsOr("after", []);
    this.job = new Job(json);
    this.boundTo = json.textsOr("boundTo", []);
  }
}
