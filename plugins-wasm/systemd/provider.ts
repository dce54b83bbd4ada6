import { Answer, Item, Json, Step } from "../../plugin-pdk/assemblyscript/mod";
import { UnitFileChange } from "./unit_file";
import { ExecRequest } from "./exec_request";

/** The options of a `logs` request. */
export class LogOptions {
  readonly lines: i64;
  readonly isFollowing: bool;
  /** Whether to omit systemd's messages and show only the program's output. */
  readonly isOwn: bool;
  /** Whether to include timestamps. */
  readonly isTimed: bool;
  /** The start of the time range, in milliseconds since 1970. 0 means no limit. */
  readonly sinceMs: i64;
  /** The end of the time range, in milliseconds since 1970. 0 means no limit. */
  readonly untilMs: i64;
  /** Whether to return all lines since `sinceMs` instead of the last `lines`. */
  readonly isWhole: bool;
  /** Further names whose logs belong to an item, because it has had them in other releases. By item id. */
  readonly otherNames: Json;

  constructor(json: Json) {
    this.otherNames = json.objectOr("otherNames");
    this.lines = json.integerOr("lines", 100);
    this.isTimed = json.booleanOr("times", false);
    this.sinceMs = json.integerOr("sinceMs", 0);
    this.untilMs = json.integerOr("untilMs", 0);
    this.isFollowing = json.booleanOr("follow", false);
    this.isOwn = json.booleanOr("own", false);
    this.isWhole = this.sinceMs > 0 && json.booleanOr("all", false);
  }
}

/**
 * Base class of the backends that run programs. The constructor observes all items, and the methods only append steps.
 */
export abstract class Provider {
  /** Keys of the steps for the current item. */
  private keys: string[] = [];
  /** Keys of the steps that all later steps of the current item need. */
  protected prerequisites: string[] = [];
  /** Unit file changes for the current item that the calling plugin must perform. */
  private delegated: Json = Json.list();

  abstract reconcile(item: Item): Answer;
  abstract observe(item: Item): Answer;
  abstract remove(item: Item): Answer;
  abstract interact(item: Item, execRequest: ExecRequest): Answer;
  abstract logs(item: Item, options: LogOptions): Answer;

  /** Starts a step, and records its key for the calling plugin. */
  step(item: Item, key: string, why: string): Step {
    this.keys.push(key);
    // The plugin that supplies a unit can name steps that must precede every change of the unit.
    return new Step(key, item.id, why)
      .needingAll(item.properties.objectOr("unit").textsOr("firstSteps", []))
      .needingAll(this.prerequisites);
  }

  /** Records the keys of steps that another class appended. */
  recordKeys(keys: string[]): void {
    this.keys = this.keys.concat(keys);
  }

  /** Delegates a unit file change to the calling plugin, because only that plugin may write the file. */
  delegateToCaller(file: UnitFileChange): void {
    this.keys.push(file.key);
    this.delegated.push(file.toJson());
  }

  /**
   * Adds the item's step keys and delegated file changes to the answer, so that the calling plugin can order its own
   * steps.
   */
  withKeys(answer: Answer, data: Json = Json.object()): Answer {
    answer.data(data.set("steps", Json.texts(this.keys)).set("files", this.delegated));
    this.delegated = Json.list();
    this.keys = [];
    this.prerequisites = [];
    return answer;
  }
}
