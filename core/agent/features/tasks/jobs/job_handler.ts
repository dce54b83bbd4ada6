import {
  didYouMean,
  fail,
  formatServiceRef,
  message,
  requireCapability,
  type ServiceRef,
  suggest,
} from "../../../../base/mod.ts";
import {
  hasTimes,
  hostZone,
  type Instance,
  nextTime,
  parseCalendar,
  partsOfInstanceId,
  scheduleOf,
} from "../../../../plan/mod.ts";
import {
  changeDocument,
  type JobRequestSpec,
  type JobRunSpec,
  type JobSpec,
} from "../../../../store/mod.ts";
import { type AgentContext, formatRfc3339 } from "../../../runtime/context/agent_context.ts";
import { requireService, type ServiceState } from "../../../services/state/service_state.ts";
import { readJobs, runsMax, runsOf } from "./run_records.ts";
import type { JobAnswer, JobRunView, JobView } from "./views.ts";
import { refuseSubstituted } from "../../../services/state/named_instances.ts";

type Jobs = ReadonlyMap<string, Readonly<Record<string, JobSpec>>>;

/** The maximum number of pending job requests for a service. */
const requestsMax = 100;

/** Handles API requests for jobs. Requests to run or cancel a job reach the job's host through shared storage. */
export class JobHandler {
  readonly #context: AgentContext;

  constructor(context: AgentContext) {
    this.#context = context;
  }

  async list(states: readonly ServiceState[]): Promise<JobView[]> {
    const views = await Promise.all(states.map(async (state) => {
      const jobs = jobsIn(state);
      const known: Jobs = jobs.length > 0
        ? await readJobs(this.#context.store, state.ref)
        : new Map();
      return jobs.map((each) => this.#view(state, each, known));
    }));
    return views.flat();
  }

  async history(ref: ServiceRef, job: string): Promise<JobRunView[]> {
    const state = await this.#read(ref);
    const instance = findJob(state, job);
    const runs = runsOf(await readJobs(this.#context.store, ref), instance.id);
    return runs.slice(-runsMax).map((run) => viewRun(state, instance, run));
  }

  async run(ref: ServiceRef, job: string, by: string): Promise<JobAnswer> {
    const state = await this.#read(ref);
    const instance = findJob(state, job);
    const { id, host } = instance;
    await this.#checkHost(state, instance, `run ${id}`);
    const current = await this.#current(state, instance);
    if (current) {
      fail("AGENT_JOB_RUNS", {
        what: `Run ${current.number} of ${id} is under way`,
        where: { host, subject: id },
        why: "A job never runs twice at the same time",
        fix: message(
          "Wait for its end, or cancel it: ",
          suggest(`job cancel ${formatServiceRef(ref)} ${id}`),
        ),
      });
    }
    const request = await this.#submit(state, { item: id, by });
    return { job: id, host, request };
  }

  async cancel(ref: ServiceRef, job: string, by: string): Promise<JobRunView> {
    const state = await this.#read(ref);
    const instance = findJob(state, job);
    const { id, host } = instance;
    const current = await this.#current(state, instance);
    if (current === undefined) {
      fail("AGENT_JOB_IDLE", {
        what: `${id} is not running`,
        where: { host, subject: id },
        fix: message("See its runs: ", suggest(`job history ${formatServiceRef(ref)} ${id}`)),
      });
    }
    await this.#checkHost(state, instance, `cancel run ${current.number} of ${id}`);
    await this.#submit(state, { item: id, cancel: current.number, by });
    return viewRun(state, instance, current);
  }

  #read(ref: ServiceRef): Promise<ServiceState> {
    return requireService(this.#context.store, ref, this.#context.membership);
  }

  /** Returns the run in progress, as last reported by the job's host. */
  async #current({ ref }: ServiceState, { id, host }: Instance) {
    const runs = runsOf(await readJobs(this.#context.store, ref), id, (each) => each === host);
    return runs.find(({ result }) => result === "running");
  }

  /** Throws if the job is stopped, or if its host is down or too old to support jobs. */
  async #checkHost(
    { away, ref }: ServiceState,
    { id, host, want }: Instance,
    task: string,
  ): Promise<void> {
    const where = { host, subject: id };
    const what = `Cannot ${task} now`;
    if (want === "stopped") {
      const fix = message(
        "Start it first: ",
        suggest(`service start ${formatServiceRef(ref)} ${id}`),
      );
      fail("AGENT_JOB_AWAY", { what, where, why: "It is stopped", fix });
    }
    const spec = await this.#context.store.host(host).read();
    const name = spec?.name ?? host;
    if (away.has(host)) {
      fail("AGENT_JOB_AWAY", {
        what,
        where,
        why: `Its host "${name}" is down`,
        fix: "Try again when the host is back, or when another host has taken the job over",
      });
    }
    requireCapability(spec ?? { name }, "jobs", { what, where });
  }

  /** Stores a request, drops the completed requests, and notifies the hosts. Returns the request's id. */
  async #submit(
    { ref, graph }: ServiceState,
    fields: Omit<JobRequestSpec, "id" | "at">,
  ): Promise<string> {
    const { bus, clock, membership, random, store } = this.#context;
    const request = { id: random.bytes(8).toHex(), ...fields, at: formatRfc3339(clock.nowMs()) };
    const all = [...(await readJobs(store, ref)).values()].flatMap((jobs) => Object.entries(jobs));
    const isOpen = ({ id, item, cancel }: JobRequestSpec) => {
      const runs = all.filter(([job]) => job === item).flatMap(([, { runs }]) => runs);
      return cancel === undefined
        ? !runs.some((run) => run.request === id)
        : runs.some((run) => run.number === cancel && run.result === "running");
    };
    await changeDocument(store.jobRequests(ref), (before) => {
      const requests = [...(before?.requests ?? []).filter(isOpen), request];
      return { requests: requests.slice(-requestsMax) };
    });
    bus.publish({ kind: "ended", ref });
    membership.hint({ ref, generation: graph!.generation });
    return request.id;
  }

  #view(state: ServiceState, instance: Instance, known: Jobs): JobView {
    const { id, host, vertex, want } = instance;
    const schedule = scheduleOf(state.graph!.spec.clout.vertexes.get(vertex))!;
    const last = runsOf(known, id).at(-1);
    const calendar = hasTimes(schedule) && want === "running" ? parseCalendar(schedule) : undefined;
    const zone = known.get(host)?.[id]?.zone ?? hostZone();
    const next = calendar && nextTime(calendar, this.#context.clock.nowMs(), zone);
    return {
      ref: state.ref,
      job: id,
      host,
      schedule,
      ...(next !== undefined && { next: formatRfc3339(next) }),
      ...(want === "stopped" && { isStopped: true }),
      ...(last && { last: viewRun(state, instance, last) }),
    };
  }
}

function jobsIn({ graph, instances }: ServiceState): readonly Instance[] {
  return instances.filter(({ vertex, want }) =>
    want !== "absent" && scheduleOf(graph?.spec.clout.vertexes.get(vertex)) !== undefined
  );
}

/** Finds a job by its instance id, or by its node name if the node has one instance. */
export function findJob(state: ServiceState, name: string): Instance {
  const jobs = jobsIn(state);
  const found = jobs.filter(({ id }) => id === name || partsOfInstanceId(id).node === name);
  if (found.length === 1) return found[0];
  const service = formatServiceRef(state.ref);
  if (found.length > 1) {
    fail("AGENT_NAME_AMBIGUOUS", {
      what: `The name "${name}" matches several jobs`,
      fix: `Name one of: ${found.map(({ id }) => id).join(", ")}`,
    });
  }
  refuseSubstituted("AGENT_JOB_UNKNOWN", state, name, jobs.map(({ id }) => id));
  const isNonJob = state.instances.some(({ id }) =>
    id === name || partsOfInstanceId(id).node === name
  );
  fail("AGENT_JOB_UNKNOWN", {
    what: `Service "${service}" has no job "${name}"`,
    ...(isNonJob && { why: `"${name}" has no schedule, so it runs continuously` }),
    fix: didYouMean(name, jobs.map(({ id }) => id)) ??
      (jobs.length > 0
        ? `Name one of: ${jobs.map(({ id }) => id).join(", ")}`
        : message("See: ", suggest("job list"))),
  });
}

/** A run that is recorded as running is shown as interrupted if its host is down or the job has moved. */
function viewRun(
  { away }: ServiceState,
  instance: Instance,
  { boot: _boot, invocation: _invocation, version: _version, ...run }: JobRunSpec & {
    readonly host: string;
  },
): JobRunView {
  const isInterrupted = run.result === "running" &&
    (run.host !== instance.host || away.has(run.host));
  return isInterrupted ? { ...run, result: "interrupted", why: "Its host went down" } : run;
}
