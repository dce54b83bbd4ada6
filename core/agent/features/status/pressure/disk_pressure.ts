/** Decides which disks of this host are nearly full. */
import {
  formatBytes,
  message,
  shellLine,
  suggest,
  toProblem,
  withParts,
} from "../../../../base/mod.ts";
import type { FailureSpec } from "../../../../store/mod.ts";
import type { AgentContext } from "../../../runtime/context/agent_context.ts";
import type { MeasuredDisk } from "../../../runtime/fencing/load_meter.ts";
import type { DiskUnit, DiskUser } from "./disk_users.ts";

const fullPercent = 90;
/** Hysteresis, so that a disk at the threshold raises one alert. */
const recoveredPercent = 88;

/** Finding the users reads every directory, so it is repeated only after this time, this much change, or a move of data. */
const usersMaxAgeMs = 30 * 60_000;
const usersChangePercent = 3;
const usersNamedMax = 3;

interface FullDisk {
  percent: number;
  measuredMs: number;
  setAsideCount?: number;
  isMeasuring?: boolean;
  details?: string;
}

export class DiskPressure {
  readonly #full = new Map<string, FullDisk>();

  constructor(
    private readonly context: Pick<AgentContext, "clock" | "host" | "options">,
    private readonly findUsers: (
      mountPoint: string,
      unit: DiskUnit,
    ) => Promise<readonly DiskUser[]>,
  ) {}

  failuresOf(
    disks: readonly MeasuredDisk[],
    setAsideCount: number,
  ): Record<string, Omit<FailureSpec, "since">> {
    const { host, options: { hostName } } = this.context;
    const failures: Record<string, Omit<FailureSpec, "since">> = {};
    for (const disk of disks) {
      for (const [unit, usage] of [["bytes", disk], ["inodes", disk.inodes]] as const) {
        const key = `disk ${host} ${unit} ${disk.at}`;
        const percent = usage?.total ? Math.round(100 * usage.used / usage.total) : 0;
        if (!usage || percent < (this.#full.has(key) ? recoveredPercent : fullPercent)) continue;
        const full = this.#full.getOrInsert(key, { percent, measuredMs: -Infinity });
        if (full.setAsideCount !== setAsideCount) {
          Object.assign(full, { setAsideCount, measuredMs: -Infinity });
        }
        this.#refreshUsers(full, percent, disk.at, unit, usage.used);
        const du = shellLine([
          "du",
          unit === "bytes" ? "-xh" : "-x",
          ...unit === "bytes" ? [] : ["--inodes"],
          "-d3",
          disk.at,
        ]);
        failures[key] = withParts({
          ...{ kind: "disk", host, ...(full.details && { details: full.details }) },
          title: `The ${
            unit === "bytes" ? "disk" : "inode table of"
          } "${disk.at}" on ${hostName} is ${percent < 100 ? "nearly " : ""}full`,
          why: `${percent} % of ${formatAmount(usage.total, unit)} are used`,
          fix: message(
            `Delete files; "${du} | sort -h | tail" on ${hostName} lists the largest directories. `,
            "A move frees space only after you purge the set-aside copy. See: ",
            suggest("data list"),
          ),
        });
      }
    }
    for (const key of this.#full.keys()) if (!(key in failures)) this.#full.delete(key);
    return failures;
  }

  /** Finds the users in the background, so that a large disk is reported at once. */
  #refreshUsers(full: FullDisk, percent: number, at: string, unit: DiskUnit, used: number): void {
    const nowMs = this.context.clock.monotonicMs();
    const isCurrent = nowMs - full.measuredMs < usersMaxAgeMs &&
      Math.abs(percent - full.percent) < usersChangePercent;
    if (isCurrent || full.isMeasuring) return;
    Object.assign(full, { percent, measuredMs: nowMs, isMeasuring: true });
    this.findUsers(at, unit).then(
      (users) => describeUsers(users, used, unit),
      (error) => toProblem(error, "find the largest users").what,
    ).then((details) => Object.assign(full, { details, isMeasuring: false }));
  }
}

function describeUsers(users: readonly DiskUser[], used: number, unit: DiskUnit): string {
  const rest = {
    name: "images, logs and other files",
    amount: users.reduce((left, { amount }) => left - amount, used),
  };
  const largest = [...users, rest].filter(({ amount }) => amount >= used / 100)
    .sort((a, b) => b.amount - a.amount).slice(0, usersNamedMax);
  return `Largest users: ${
    largest.map(({ name, amount, path }: DiskUser) =>
      `${name} (${formatAmount(amount, unit)}${path ? `, most in ${path}` : ""})`
    ).join("; ")
  }`;
}

function formatAmount(amount: number, unit: DiskUnit): string {
  return unit === "bytes" ? formatBytes(amount) : `${amount} inodes`;
}
