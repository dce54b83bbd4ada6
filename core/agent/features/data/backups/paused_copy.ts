/**
 * Copies directories on their host while their programs are frozen (`cgroup.freeze` in the kernel's cgroup-v2.rst).
 *
 * The copy runs in a transient unit, whose `ExecStopPost` thaws the programs even if the agent or the copy is killed.
 * `systemctl freeze` is not used, because systemd would then refuse to stop the programs.
 */
import {
  fail,
  formatBytes,
  formatDurationMs,
  transientServiceCommand,
} from "../../../../base/mod.ts";
import type { Instance } from "../../../../plan/mod.ts";
import type { CommandResult } from "../../../../ports/mod.ts";
import { describeFailure } from "../../../runtime/context/commands.ts";
import { readServiceState, type ServiceState } from "../../../services/state/service_state.ts";
import { copySourceId } from "../directories/moved_data.ts";
import type { BackupContext } from "./backup_context.ts";
import { keyOf, type Series } from "./series.ts";
import { readMounts } from "../directories/read_mounts.ts";
import { usersOfData } from "../restore/restore_data.ts";
import { staysInUnit } from "../../../../plugin/mod.ts";

const pauseMsMax = 10 * 60_000;
const timeoutMs = pauseMsMax + 60_000;
const reserveBytes = 256 * 1024 * 1024;

/** Runs in the copy's directory. The arguments are the directories to copy, and the file `units` lists the units to freeze. */
const script = `set -eu
if [ "$1" = thaw ]; then
  while read -r group; do echo 0 > "$group/cgroup.freeze" || true; done < groups
  exit 0
fi
exec 2> errors
show() { xargs -r -d '\\n' systemctl show --value --property="$1" -- < units; }
before=$(show InvocationID)
groups=$(show ControlGroup)
root=$(findmnt --first-only --noheadings --types cgroup2 --output TARGET)
printf '%s\\n' "$groups" | sed -n "s|^/|$root/|p" > groups
while read -r group; do echo 1 > "$group/cgroup.freeze"; done < groups
while read -r group; do
  while grep -qx 'frozen 0' "$group/cgroup.events"; do sleep 0.01; done
done < groups
number=0
for path; do
  cp --archive --reflink=auto --no-target-directory -- "$path/" $number
  number=$((number + 1))
done
[ "$before" = "$(show InvocationID)" ] || { echo "A program has started during the pause" >&2; exit 1; }
: > complete
`;

export class PausedCopy {
  readonly #directory: string;
  readonly #unit: string;

  constructor(
    private readonly context: BackupContext,
    private readonly state: ServiceState,
    private readonly group: readonly Series[],
  ) {
    // A constant path lets restic find the previous backup.
    const name = copySourceId(state.ref, keyOf(group[0]));
    this.#directory = `${context.options.own}/paused-copies/${name}`;
    this.#unit = `khutulun-pause.${name}.service`;
  }

  /** Returns the reason why the programs cannot be paused, or `undefined` if they can. */
  async whyImpossible(paths: readonly string[]): Promise<string | undefined> {
    const { files, options } = this.context;
    const hasFreezer = (await readMounts(files)).some(({ type }) => type === "cgroup2");
    if (options.systemd !== "system" || !hasFreezer) {
      return "a pause needs root, systemd and cgroup v2";
    }
    const other = this.#users().find(({ vertex }) => {
      const node = this.state.graph!.spec.clout.vertexes.get(vertex)!;
      return !staysInUnit(node, (name) => node.properties.get(name));
    });
    if (other) return `${other.id} may run outside its unit`;
    // du fails if a file disappears meanwhile, but still prints the total.
    const used = await this.#run(["du", "--block-size=1", "-Dsc", "--", ...paths]);
    const free = await this.#run(["df", "--block-size=1", "--output=avail", options.own]);
    const neededBytes = parseInt(used.stdout.trim().split("\n").at(-1)!) + reserveBytes;
    if (Number(/^ *(\d+)$/m.exec(free.stdout)?.[1]) >= neededBytes) return undefined;
    return `the copy needs ${
      neededBytes ? formatBytes(neededBytes) : "an unknown amount"
    } of free space in "${options.own}"`;
  }

  /** Returns the paths of the copies, in the same order. Call `remove()` afterwards, also after a failure. */
  async make(paths: readonly string[]): Promise<string[]> {
    const { files, membership, pauses, shutdown, store } = this.context;
    const directory = this.#directory;
    await this.remove();
    await files.makeDirectory(directory, { parents: true, mode: 0o700 });
    const units = await this.#units();
    await files.writeNew(`${directory}/units`, units);
    await files.writeNew(`${directory}/pause.sh`, script);
    const result = await pauses.during(this.state.ref, () =>
      this.#run([
        ...[
          "systemd-run",
          "--quiet",
          "--wait",
          "--collect",
          `--unit=${this.#unit}`,
          `--working-directory=${directory}`,
        ],
        `--property=RuntimeMaxSec=${pauseMsMax / 1_000}`,
        "--property=ExecStopPost=/bin/sh pause.sh thaw",
        "--description=Khutulun: paused copy for a backup",
        ...transientServiceCommand(["/bin/sh", "pause.sh", ...paths]),
      ], shutdown.signal));
    // systemd reports a unit that was stopped as successful.
    if (!await files.stat(`${directory}/complete`)) {
      const errors = await files.readText(`${directory}/errors`).catch(() => result.stderr);
      refuse(
        errors.trim().split("\n").at(-1) ||
          `The copy was killed, or took more than ${formatDurationMs(pauseMsMax)}`,
      );
    }
    const current = await readServiceState(store, this.state.ref, membership);
    if (units !== await this.#units(current)) {
      refuse("The service has changed during the pause");
    }
    return paths.map((_, at) => `${directory}/${at}`);
  }

  /** Thaws the programs and deletes the copies, including those of an earlier agent process. */
  async remove(): Promise<void> {
    if (!await this.context.files.stat(this.#directory)) return;
    await this.#run(["systemctl", "stop", this.#unit]);
    const argv = ["rm", "-rf", "--one-file-system", "--", this.#directory];
    const result = await this.#run(argv);
    if (result.exit !== 0) refuse(describeFailure(argv, result, timeoutMs));
  }

  #users({ graph, instances }: ServiceState = this.state): Instance[] {
    return graph
      ? this.group.flatMap(({ directory }) => usersOfData(graph.spec.clout, instances, directory))
      : [];
  }

  /** Returns one unit per line. */
  async #units(state?: ServiceState): Promise<string> {
    const owned = await this.context.own.ledger.of(this.state.ref);
    const resources = new Set(this.#users(state).flatMap(({ id }) => owned.get(id) ?? []));
    return [...resources].flatMap((each) => /^unit:(.+\.service)$/.exec(each)?.[1] ?? []).sort()
      .join("\n");
  }

  #run(argv: readonly string[], signal?: AbortSignal): Promise<CommandResult> {
    return this.context.processes.run({ argv, timeoutMs }, signal);
  }
}

function refuse(why: string): never {
  fail("AGENT_BACKUP_FAILED", {
    what: "Cannot copy the data during a pause",
    why,
    fix: 'Try again, or remove "pause" from the policy',
  });
}
