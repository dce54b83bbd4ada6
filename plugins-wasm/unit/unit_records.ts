import { Item } from "../../plugin-pdk/assemblyscript/mod";

/**
 * Resource prefix for a unit that was not running before the deploy. Such a unit is stopped when the service is
 * deleted.
 */
const started = "other:started:";

/** Resource prefix for the revision that a unit runs. A higher item revision means that a restart was requested. */
const revision = "other:revision:";

/** Resource prefix for `REVISION:INVOCATION`. The restart is pending as long as that invocation is running. */
const restarting = "other:restarting:";

/**
 * Resource prefix for an invocation that was stopped with the service. The unit starts again when the service starts.
 */
const stopped = "other:stopped:";

/**
 * The ledger records of an adopted unit. They hold state that cannot be stored in the unit file, which the plugin does
 * not own.
 */
export class UnitRecords {
  constructor(private readonly item: Item, private readonly invocation: string) {}

  get isKnown(): bool {
    return this.valueOf(revision).length > 0 || this.valueOf(restarting).length > 0;
  }

  /** The unit that was started for the service. Empty if the unit was already running. */
  get started(): string {
    return this.valueOf(started);
  }

  /** Whether a restart was requested after the unit last started. */
  get isRestartPending(): bool {
    if (!this.isKnown) return false;
    const words = this.valueOf(restarting).split(":");
    const isDone = words.length == 2 && words[0] == this.revision && words[1] != this.invocation;
    return !isDone && this.valueOf(revision) != this.revision;
  }

  /** Whether the unit was stopped with its service and has not run since. */
  get isStopped(): bool {
    return this.invocation.length > 0 && this.valueOf(stopped) == this.invocation;
  }

  stopping(): string {
    return stopped + this.invocation;
  }

  starting(unit: string): string {
    return started + unit;
  }

  restarting(): string {
    return `${restarting}${this.revision}:${this.invocation}`;
  }

  /** Returns the updated records to store in the ledger. */
  resources(): string[] {
    if (this.isRestartPending) return this.item.owned;
    const kept = [revision + this.revision];
    if (this.started.length > 0) kept.push(started + this.started);
    if (this.isStopped) kept.push(this.stopping());
    return kept;
  }

  private get revision(): string {
    return this.item.revision.toString();
  }

  private valueOf(mark: string): string {
    for (let i = this.item.owned.length - 1; i >= 0; i--) {
      if (this.item.owned[i].startsWith(mark)) return this.item.owned[i].substring(mark.length);
    }
    return "";
  }
}
