import { Json, plainValue } from "../../plugin-pdk/assemblyscript/mod";
import { timeSpan } from "./time_span";

/**
 * The settings of a job, which is a program that runs to completion:
 *
 *     job: {calendar?, isKept?, limitMs?, since?, run?, stop?}
 *
 * `calendar` is the schedule (systemd.time(7)). Without it, the job runs only on request. With `isKept`, the unit stays
 * active after a successful run. Runs that were missed before `since` (seconds since 1970) are skipped. `run` and
 * `stop` are pending requests.
 */
export class Job {
  readonly isJob: bool;
  readonly calendar: string;
  readonly since: i64;
  readonly isToRun: bool;
  readonly isToStop: bool;
  readonly limitMs: i64;
  readonly isKept: bool;

  constructor(definition: Json) {
    const json = definition.objectOr("job");
    this.isJob = definition.has("job");
    this.calendar = json.textOr("calendar", "");
    this.since = json.integerOr("since", 0);
    this.isToRun = json.booleanOr("run", false);
    this.isToStop = json.booleanOr("stop", false);
    this.limitMs = json.integerOr("limitMs", 0);
    this.isKept = json.booleanOr("isKept", false);
  }

  /**
   * Returns the job's additional `[Service]` lines. A run has no time limit by default. `SyslogIdentifier` tags the
   * output, because the journal may not know the unit of a process that exits immediately.
   */
  lines(name: string): string[] {
    const lines = this.isJob ? [`SyslogIdentifier=${plainValue(name)}`] : [];
    if (this.isKept) lines.push("RemainAfterExit=yes");
    if (this.limitMs > 0) lines.push(`TimeoutStartSec=${timeSpan(this.limitMs)}`);
    return lines;
  }
}
