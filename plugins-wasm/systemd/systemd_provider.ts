import { Answer, Item, Json, Request } from "../../plugin-pdk/assemblyscript/mod";
import { Definition } from "./definition";
import { interact } from "./exec_command";
import { ExecRequest } from "./exec_request";
import { JobRunner } from "./job_runner";
import { journalCommand } from "./journal";
import { ObservedUnits } from "./observed_units";
import { recreateScript } from "./private_tmp";
import { ProgramReload } from "./program_reload";
import { ProgramRunner } from "./program_runner";
import { LogOptions, Provider } from "./provider";
import { checkPodman } from "./unit_checks";
import { UnitInstaller } from "./unit_installer";
import { UnitReport } from "./unit_report";
import { UnitStopper } from "./unit_stopper";

const packagePollMs: i32 = 3_000;

/** Runs items as systemd units. */
export class SystemdProvider extends Provider {
  private readonly units: ObservedUnits;
  /** The delay after which each item must be reconciled again. */
  private requeueAfterMs: Map<string, i64> = new Map();

  constructor(request: Request) {
    super();
    this.units = new ObservedUnits(request);
    if (request.verb == "reconcile") checkPodman(this.units);
  }

  override reconcile(item: Item): Answer {
    if (this.units.replaced.has(item.id) && item.properties.booleanOr("awaitsPackage", false)) {
      return this.awaitPackage(item);
    }
    if (item.want == "running" || item.want == "stopped") this.recreatePrivateTmp(item);
    if (item.want == "running") {
      this.runner().run(item, new Definition(item, this.units.launcher(item), false));
    } else if (item.want == "stopped") this.stopper().stop(item);
    else return this.remove(item);
    return this.withKeys(this.observe(item));
  }

  private recreatePrivateTmp(item: Item): void {
    const missing = this.units.privateTmps.get(item.id).missing;
    // A full disk must not prevent a stop.
    const okExit: i32[] = item.want == "running" ? [] : [1];
    for (let i = 0; i < missing.length; i++) {
      const key = `create ${missing[i]}`;
      this.step(item, key, `recreate the deleted temporary directory of ${item.id}`)
        .exec(["sh", "-ec", recreateScript, missing[i]], okExit);
      this.prerequisites.push(key);
    }
  }

  /**
   * Defers the replacement until the package is installed. The package may start the unit to replace, and a unit is
   * replaced only once.
   */
  private awaitPackage(item: Item): Answer {
    const answer = this.observe(item).again(packagePollMs);
    if (!this.units.stateOf(item).isLive) {
      const unit = this.units.replaced.get(item.id).unit;
      answer.phase("pending", `It replaces ${unit} after its packages are installed`);
    }
    return this.withKeys(answer);
  }

  override observe(item: Item): Answer {
    return new UnitReport(this.units, this.requeueAfterMs).observe(item);
  }

  override remove(item: Item): Answer {
    this.recreatePrivateTmp(item);
    return this.stopper().remove(item);
  }

  override interact(item: Item, execRequest: ExecRequest): Answer {
    return interact(this.units, item, execRequest);
  }

  override logs(item: Item, options: LogOptions): Answer {
    const argv = journalCommand(
      item,
      this.units.locationOf(item),
      this.units.stateOf(item),
      this.units.request.host,
      options,
    );
    const answer = new Answer(item.id).command(argv, Json.object(), "");
    return options.isTimed ? answer.lines("journal") : answer;
  }

  private runner(): ProgramRunner {
    const installer = new UnitInstaller(this, this.units);
    const reloads = new ProgramReload(this, this.units, this.requeueAfterMs);
    const jobs = new JobRunner(this, this.units, installer);
    return new ProgramRunner(this, this.units, installer, reloads, jobs);
  }

  private stopper(): UnitStopper {
    return new UnitStopper(this, this.units, new UnitInstaller(this, this.units));
  }
}
