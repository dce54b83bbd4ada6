/** Derives the progress of a release's builds, jobs and replicas from the statuses of all hosts. */
import { lowerFirst, sameJson } from "../../../../base/mod.ts";
import { type Instance, isProgram } from "../../../../plan/mod.ts";
import type { JobSpec, Store } from "../../../../store/mod.ts";
import type { ReleaseRow } from "../../../runtime/context/progress.ts";
import { isOnceJob } from "../../../services/state/pending_changes.ts";
import {
  isOnTrial,
  isRemoved,
  observedHere,
  phaseOf,
  type ServiceState,
} from "../../../services/state/service_state.ts";
import { readJobs, runsOf } from "../../tasks/jobs/run_records.ts";

type Jobs = ReadonlyMap<string, Readonly<Record<string, JobSpec>>>;
type RowStatus = Pick<ReleaseRow, "state" | "text">;

export class ReleaseRows {
  readonly #sent = new Map<string, ReleaseRow>();
  /** The process of each replica when the release was first seen, by row. */
  readonly #processes = new Map<string, string>();
  /** The number of each job's last run before the release. */
  readonly #earlierRuns = new Map<string, number>();

  constructor(private readonly store: Store, private readonly generation: number) {}

  /** Returns the rows that have changed since the last call. */
  async update(state: ServiceState): Promise<ReleaseRow[]> {
    const { asked, graph, instances, ref } = state;
    if (graph === undefined || graph.generation < this.generation) return [];
    const { clout } = graph.spec;
    const programs = instances.filter(({ vertex }) => isProgram(clout.vertexes.get(vertex)));
    const onceJobs = programs.filter((each) => each.want === "running" && isOnceJob(clout, each));
    const jobs: Jobs = onceJobs.length > 0 ? await readJobs(this.store, ref) : new Map();
    // After a rollback, a ready replica has the old version.
    const isRolledBack = (asked?.spec.rolledBack?.from ?? -1) >= this.generation;
    const rows = [
      ...this.#buildRows(state),
      ...onceJobs.flatMap((each) => this.#jobRows(state, each, jobs)),
      ...isRolledBack
        ? []
        : this.#replicaRows(state, programs.filter((each) => !onceJobs.includes(each))),
    ].filter((row) => !sameJson(this.#sent.get(row.key), row));
    for (const row of rows) this.#sent.set(row.key, row);
    return rows;
  }

  #buildRows({ observed }: ServiceState): ReleaseRow[] {
    return [...observed].flatMap(([host, { builds = [] }]) =>
      builds.filter(({ generation }) => generation >= this.generation).map(
        ({ node, result }): ReleaseRow => {
          const row = { key: `build ${node} ${host}`, kind: "build", name: node, host } as const;
          if (result === undefined) return { ...row, state: "working", text: "building" };
          const { isSuccess, tookMs } = result;
          return {
            ...row,
            state: isSuccess ? "done" : "failed",
            text: isSuccess ? "built" : "failed",
            tookMs,
          };
        },
      )
    );
  }

  #jobRows(state: ServiceState, instance: Instance, jobs: Jobs): ReleaseRow[] {
    const { host, id } = instance;
    const runs = runsOf(jobs, id);
    const last = runs.at(-1);
    const isRunning = last?.result === "running";
    const isSuperseded = isRunning && last.version !== jobs.get(host)?.[id]?.version;
    const hasBegun = isRunning && !isSuperseded && this.#hasActed(state, host);
    const earlier = this.#earlierRuns.getOrInsert(
      id,
      this.generation === 1 ? 0 : (last?.number ?? 0) - Number(hasBegun),
    );
    const rowOf = (
      run: number,
    ) => ({ key: `${id} run ${run}`, kind: "job", name: id, host } as const);
    const own = runs.filter(({ number }) => number > earlier);
    if (own.length === 0) {
      const status = this.#statusOf(state, instance);
      const isBlocked = status.state === "working" && isSuperseded;
      return [{
        ...rowOf(earlier + 1),
        ...status,
        ...(status.state === "done" && { state: "idle" }),
        ...(isBlocked && { state: "blocked" }),
      }];
    }
    return own.map(({ begun, ended, host, number, result }) => ({
      ...{ ...rowOf(number), host, run: number, text: result },
      state: result === "running" ? "working" : result === "succeeded" ? "done" : "failed",
      ...(ended !== undefined && { tookMs: Math.max(0, Date.parse(ended) - Date.parse(begun)) }),
    }));
  }

  /** A surge replica has the row of the replica that it replaces. The row is done when the old replica is gone. */
  #replicaRows(state: ServiceState, programs: readonly Instance[]): ReleaseRow[] {
    const wanted = programs.filter(({ want }) => want !== "absent");
    const leaving = programs.filter((each) =>
      each.want === "absent" && !isRemoved(state, each) && !state.away.has(each.host)
    );
    const removed = programs.filter(({ surge, want }) => want === "absent" && !surge);
    const byName = new Map(
      [...removed, ...wanted].map((
        each,
      ) => [each.want !== "absent" && each.replaces || each.id, each]),
    );
    const isHeld = wanted.some(({ onHold }) => onHold);
    return [...byName].map(([name, instance]) => {
      const { epoch, revision, attributes } = observedHere(state, instance) ?? {};
      const process = `${epoch} ${revision} ${attributes?.pid}`;
      const isSameProcess = this.#processes.getOrInsert(name, process) === process;
      const isUnchanged = isSameProcess && (this.#sent.get(name)?.state ?? "idle") === "idle";
      let status = this.#statusOf(state, instance);
      if (status.state === "done") {
        const isReplacing = instance.replaces !== undefined && !isHeld ||
          this.#sent.get(name)?.state === "working" &&
            leaving.some((old) => old.surge && old.vertex === instance.vertex);
        if (isReplacing) {
          status = { state: "working", text: "ready; waits for the old replica to stop" };
        } else if (instance.surge) {
          status = {
            state: "done",
            text: `ready as ${isHeld ? `the canary ${instance.id}` : "a temporary replica"}`,
          };
        } else if (isUnchanged) status = { ...status, state: "idle" };
      }
      return { key: name, kind: "replica", name, host: instance.host, ...status };
    });
  }

  #statusOf(state: ServiceState, instance: Instance): RowStatus {
    const phase = phaseOf(state, instance);
    const { busy, outdated, why } = observedHere(state, instance) ?? {};
    const working = (text: string): RowStatus => ({
      state: "working",
      text: lowerFirst(text.split("\n")[0]),
    });
    if (phase === "lost") return { state: "blocked", text: "its host is down" };
    if (instance.want === "absent") {
      return phase === "absent"
        ? { state: "done", text: "removed" }
        : working(outdated ?? "stopping");
    }
    // Until its host has applied the release, only an interim status describes the new version.
    if (!this.#hasActed(state, instance.host) && phase !== "starting") {
      return { state: "idle", text: "pending" };
    }
    if (phase === "failed") return { state: "failed", text: "failed" };
    if (busy ?? outdated) return working((busy ?? outdated)!);
    if (phase !== (instance.want === "stopped" ? "stopped" : "ready")) {
      return working(why ? `${phase}: ${lowerFirst(why)}` : phase);
    }
    return isOnTrial(state, instance)
      ? working("started; waits for the minimum uptime")
      : { state: "done", text: phase };
  }

  #hasActed({ observed }: ServiceState, host: string): boolean {
    return (observed.get(host)?.acted ?? 0) >= this.generation;
  }
}
