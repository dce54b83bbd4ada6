import { Answer, Host, Item, Json, panic, Step } from "../../plugin-pdk/assemblyscript/mod";
import { DropIn, dropInName } from "./drop_in";
import { UnitRecords } from "./unit_records";
import { unitNamed } from "./validation";
import { systemctl, UnitState } from "./unit_state";

/** The upper bound on waiting for a stop. The unit's own stop timeout applies first. */
const stopTimeoutMs: i32 = 300_000;

/** An adopted systemd unit. The plugin starts and stops it on request, but never changes its unit file. */
export class AdoptedUnit {
  readonly unit: string;
  private readonly state: UnitState;
  private readonly records: UnitRecords;
  private readonly dropIn: DropIn;

  constructor(private readonly item: Item, private readonly host: Host) {
    const unit = unitNamed(item);
    const state = new UnitState(unit, host);
    this.unit = unit;
    this.state = state;
    this.records = new UnitRecords(item, state.get("InvocationID"));
    this.dropIn = new DropIn(item, host, unit);
  }

  /** Appends the steps that bring the unit to the item's desired state. */
  reconcile(): void {
    if (this.item.want == "absent") return this.release();
    this.check();
    const former = this.records.started;
    if (former.length > 0 && former != this.unit) this.stop(former);
    if (this.item.want == "stopped") {
      if (this.state.isLive) this.stop(this.unit);
      return;
    }
    this.dropIn.write();
    const isOwed = this.records.isRestartPending || this.item.properties.booleanOr("unwell", false);
    if (this.state.isLive && isOwed) {
      this.step("restart").owning(this.records.restarting()).gated("start").within(stopTimeoutMs)
        .exec(systemctl(this.host, ["restart", this.unit]));
    } else if (!this.state.isLive && (isOwed || this.needsStart)) this.start();
  }

  /** Stops managing the unit. The unit keeps running, unless it was started for this service. */
  release(): void {
    this.dropIn.remove();
    if (this.records.started.length > 0) this.stop(this.records.started);
  }

  /** Adds the item's resources to the answer, and reports a missing unit as failed. */
  report(answer: Answer): Answer {
    if (this.item.want == "absent") return answer.phase("absent").owned([]);
    if (this.state.get("LoadState") == "not-found") {
      answer.phase("failed", `There is no ${this.unit} on this host`)
        .fix(
          "Install the package that provides the unit, or correct the unit's name in the template",
        );
    }
    return answer.owned(this.records.resources().concat(this.dropIn.resources()));
  }

  /** The properties with which the systemd plugin finds the unit. They prevent it from reading a unit file. */
  get location(): Json {
    const unit = Json.object().setText("name", this.unit).setText("text", "")
      .setText("enabling", "section");
    return Json.object().set("unit", unit);
  }

  /** Like `location`, plus the unit's user, group and working directory for running commands. */
  get execProperties(): Json {
    const directory = this.state.get("WorkingDirectory");
    return this.location.setText("user", this.state.get("User"))
      .setText("group", this.state.get("Group"))
      .setText("workingDirectory", directory.startsWith("/") ? directory : "");
  }

  /** Rejects units that start and stop cannot control: oneshot services and socket-activated services. */
  private check(): void {
    const item = this.item;
    const state = this.state;
    const unit = this.unit;
    if (state.get("Type") == "oneshot") {
      panic(
        `${item.id}: ${unit} has Type=oneshot: it exits when its work is done, so it cannot be kept running`,
        "Run it as a job: a Process with a schedule",
      );
    }
    const sockets = state.sockets;
    if (sockets.length == 0) return;
    panic(
      `${item.id}: ${
        sockets.join(", ")
      } starts ${unit} at each connection: it would not stay stopped`,
      `If the service can listen without socket activation: systemctl disable --now ${
        sockets.join(" ")
      }, then restart it`,
    );
  }

  /** Whether a stopped unit must be started, according to its restart policy. */
  private get needsStart(): bool {
    const restart = this.item.properties.textOr("restart", "on-failure");
    if (!this.state.hasStarted || !this.records.isKnown || this.records.isStopped) return true;
    if (restart == "always") return true;
    return restart == "on-failure" && this.state.isFailed;
  }

  private start(): void {
    const needs: string[] = [];
    if (this.state.isFailed) {
      this.step("forget").exec(systemctl(this.host, ["reset-failed", this.unit]), [1]);
      needs.push(`forget ${this.unit}`);
    }
    const start = this.step("start").needingAll(needs).gated("start").within(stopTimeoutMs);
    if (!this.records.isKnown) start.owning(this.records.starting(this.unit));
    start.owning(this.records.restarting()).exec(systemctl(this.host, ["start", this.unit]));
  }

  private stop(unit: string): void {
    const step = new Step(`stop ${unit}`, this.item.id, `stop ${this.item.id}`).gated("stop");
    if (this.item.want == "stopped") step.owning(this.records.stopping());
    step.within(stopTimeoutMs).exec(systemctl(this.host, ["stop", unit]));
  }

  private step(verb: string): Step {
    const why = verb == "forget"
      ? `reset the failed state of ${this.item.id}`
      : `${verb} ${this.item.id}`;
    return new Step(`${verb} ${this.unit}`, this.item.id, why);
  }
}

/** Returns the drop-in paths that this plugin did not write. */
export function foreignDropIns(paths: string[]): string[] {
  const found: string[] = [];
  for (let i = 0; i < paths.length; i++) if (!paths[i].endsWith(dropInName)) found.push(paths[i]);
  return found;
}
