import {
  type JsonObject,
  parseDurationMs,
  type Problem,
  problem,
  ProblemError,
  type Redactor,
  sameJson,
  toProblem,
} from "../../../../base/mod.ts";
import { jsonToValue, type Vertex } from "../../../../clout/mod.ts";
import { type Instance, operationSide, type RunTask, type Step } from "../../../../plan/mod.ts";
import type { HostFacts } from "../../../../plugin/mod.ts";
import type { CommandResult } from "../../../../ports/mod.ts";
import type { InstanceRunStateSpec, TaskResult } from "../../../../store/mod.ts";
import type { EngineContext } from "../../../engine/engine_context.ts";
import { runStep } from "../../../engine/execute/effects.ts";
import { outputLines } from "../../../engine/execute/script_commands.ts";
import { refuseConfinedRun } from "../../confinement/confined_items.ts";
import type { ServiceSnapshot } from "../../../services/items/built_item.ts";
import { currentSnapshot } from "../../../services/items/current_snapshot.ts";
import { ItemValues } from "../../../services/items/item_values.ts";
import { readRunState, runStateOf, withRunOutputs } from "../../../services/items/run_outputs.ts";
import { endsAsInputs } from "../../../services/state/edge_scripts.ts";
import { loadRedactor } from "../../../services/state/redaction.ts";
import { secretVersionInput } from "../../../services/state/script_secrets.ts";
import { readServiceState, type ServiceState } from "../../../services/state/service_state.ts";
import { wire } from "../../../services/state/wiring.ts";
import { taskHostResolver } from "./task_hosts.ts";
import type { PersistedRunState } from "./persisted_run_state.ts";
import { scriptOf } from "./step_builder.ts";
import type { RunState } from "./run_state.ts";
import { doneFile, readOutputs, scriptName, scriptSteps, variablesOf } from "./script_steps.ts";

type Outcome = Omit<TaskResult, "at" | "tookMs">;

/** The result of preparing a task. */
export type Prepared =
  /** The task needs no execution, or must wait. */
  | { readonly outcome: Outcome }
  /** The instance has moved, so its new host executes the task. */
  | "moved"
  | {
    readonly begin: (signal: AbortSignal) => Promise<Outcome>;
    /** The service's state, if the task runs a script of the instance, and not of a relationship. */
    readonly state?: ServiceState;
  };

/** Only outputs with such names become environment variables of later scripts. */
const variableName = /^[A-Za-z_]\w*$/;

/** The size limit of the output in a task's result, which is in shared storage. `service logs` shows more. */
const logCharactersMax = 4_096;

/** Executes single tasks of runs on this host. */
export class TaskRunner {
  readonly #context: EngineContext;
  readonly #runState: PersistedRunState;

  constructor(context: EngineContext, runState: PersistedRunState) {
    this.#context = context;
    this.#runState = runState;
  }

  folderOf({ ref, id }: Pick<RunState, "ref" | "id">): string {
    return `${this.#context.options.own}/runs/${ref.namespace}.${ref.service}.${id}`;
  }

  /** Determines the action for a task, without side effects. */
  async prepare(run: RunState, task: RunTask): Promise<Prepared> {
    try {
      const { store, membership } = this.#context;
      const state = await readServiceState(store, run.ref, membership);
      const snapshot = state.graph && await snapshotWithRunState(this.#context, state);
      const instance = snapshot?.instances.find(({ id, want }) =>
        id === task.instance && want !== "absent"
      );
      if (snapshot === undefined || instance === undefined) {
        return { outcome: { state: "skipped", why: `${task.instance} no longer exists` } };
      }
      const at = taskHostResolver(snapshot.clout, snapshot.instances)(task);
      const hasMoved = at !== undefined && at !== this.#context.host;
      if (hasMoved && !await this.#isDone(run, task)) return "moved";
      if (task.does === "set") {
        const set = (before?: InstanceRunStateSpec) => ({ ...before, state: task.name });
        return {
          begin: async () => {
            await this.#runState.change(run.ref, instance, set);
            return { state: "done" };
          },
        };
      }
      refuseConfinedRun(snapshot);
      const known = new ItemValues(snapshot, this.#hostFacts(snapshot));
      const redactor = await loadRedactor(this.#context, state);
      const prepared = task.does === "check"
        ? { outcome: check(known, instance, task) }
        : this.#prepareCall(run, task, { known, instance, snapshot });
      if ("outcome" in prepared) return { outcome: redactor.view(prepared.outcome) };
      return task.link === undefined ? { ...prepared, state } : prepared;
    } catch (error) {
      if (error instanceof ProblemError && error.problem.code.startsWith("STATE_")) throw error;
      return { outcome: failed(error, task) };
    }
  }

  /** Whether the task's script has already succeeded on this host, before the agent restarted. */
  async #isDone(run: RunState, task: RunTask): Promise<boolean> {
    const info = await this.#context.files.stat(`${this.#folderOfTask(run, task)}/${doneFile}`);
    return info !== undefined;
  }

  #folderOfTask(run: RunState, task: RunTask): string {
    return `${this.folderOf(run)}/${folderName(task.id)}`;
  }

  #prepareCall(
    run: RunState,
    task: RunTask,
    { known, instance, snapshot }: {
      readonly known: ItemValues;
      readonly instance: Instance;
      readonly snapshot: ServiceSnapshot;
    },
  ): Exclude<Prepared, "moved"> {
    const vertex = snapshot.clout.vertexes.get(instance.vertex);
    const link = task.link === undefined
      ? undefined
      : wire(snapshot.clout, snapshot.instances).byId.get(task.link);
    const owner = task.link === undefined ? vertex : link?.edge;
    const found = owner && withInputs(owner, task);
    if (found === undefined) {
      const why = "the service has changed, and no longer has a script for this operation";
      return { outcome: { state: "skipped", why } };
    }
    const ends = link && endsAsInputs(link, snapshot.addresses);
    const { operations, waitsFor, problem: why } = known.operations(
      instance,
      found,
      () => true,
      ends,
    );
    if (why !== undefined) return { outcome: { state: "failed", problem: wrongValue(task, why) } };
    if (waitsFor !== undefined) return { outcome: { state: "waiting", why: waitsFor } };
    const operation = operations![task.name];
    const given = known.attributes(instance).outputs as JsonObject | undefined;
    const earlier = Object.entries(given ?? {}).filter(([name]) => variableName.test(name));
    const { ref } = run;
    const { [secretVersionInput]: _, ...inputs } = operation.inputs;
    const env = variablesOf({
      ...Object.fromEntries(earlier),
      KHUTULUN_NAMESPACE: ref.namespace,
      KHUTULUN_SERVICE: ref.service,
      ...inputs,
    });
    const folder = this.#folderOfTask(run, task);
    const item = task.link ?? task.instance;
    const isAtTarget = link !== undefined &&
      operationSide(...scriptOf(link.edge, task.name)!) === "target";
    const script = {
      item,
      instance: isAtTarget ? link.target.id : task.instance,
      label: task.name,
      env,
    };
    const timeLimit = String(vertex?.metadata.get("khutulun.run_time_limit")).replaceAll(" ", "");
    return {
      begin: async (signal) => {
        const { files, redactors, scripts } = this.#context;
        let log = "";
        try {
          const call = { files: operation.files, env: await scripts.environmentOf(ref, script) };
          const redactor = redactors.of(ref);
          const steps = scriptSteps(item, task.name, folder, call, parseDurationMs(timeLimit));
          await this.#runSteps(steps, redactor, signal, async (result) => {
            log = endOf(outputLines(await scripts.keepOutput(ref, script, result)));
          });
          const outputs = readOutputs(await files.readText(`${folder}/${doneFile}`));
          const done = { state: "done", ...(log !== "" && { log }) } as const;
          if (Object.keys(outputs).length === 0) return done;
          if (link === undefined) await this.#persistOutputs(run, instance, outputs, given ?? {});
          return { ...done, outputs: redactor.json(outputs) };
        } catch (error) {
          return { ...failed(error, task), ...(log !== "" && { log }) };
        }
      },
    };
  }

  /** Runs the steps of a script. `onResult` receives the result of its command, also after a failure. */
  async #runSteps(
    steps: readonly Step[],
    redactor: Redactor,
    signal: AbortSignal,
    onResult: (result: CommandResult) => Promise<void>,
  ): Promise<void> {
    const { files, options, processes, stateFiles } = this.#context;
    const ports = { files, processes, host: options.hostName, artifacts: stateFiles, redactor };
    for (const step of steps) {
      await runStep(step, { ...ports, shownCommand: scriptName, onResult }, signal);
    }
  }

  /** Persists a script's outputs, which become attributes of the instance. */
  #persistOutputs(
    { ref }: RunState,
    instance: Instance,
    outputs: Readonly<Record<string, string>>,
    now: JsonObject,
  ): Promise<void> {
    return this.#runState.change(ref, instance, (before) => {
      const entries = Object.entries(outputs).map(([name, value]) => {
        const earlier = before?.outputs?.[name];
        const isOfRun = earlier !== undefined && sameJson(now[name] ?? null, earlier.value);
        const over = isOfRun ? earlier.over : now[name];
        return [name, { value, ...(over !== undefined && { over }) }] as const;
      });
      return { ...before, outputs: { ...before?.outputs, ...Object.fromEntries(entries) } };
    });
  }

  #hostFacts({ addresses }: ServiceSnapshot): HostFacts {
    const { host, options: { mode, systemd, paths, facts } } = this.#context;
    return { id: host, mode, systemd, paths, facts, address: addresses.get(host) ?? "" };
  }
}

/** Returns a service's snapshot with the persisted outputs of runs, which other hosts may not have published yet. */
export async function snapshotWithRunState(
  context: EngineContext,
  state: ServiceState,
): Promise<ServiceSnapshot> {
  const snapshot = await currentSnapshot(context, state);
  const hosts = [...new Set(state.instances.map(({ host }) => host))];
  const left = await readRunState(context.store, state, hosts);
  const attributes = new Map(snapshot.attributes);
  for (const each of left.size > 0 ? state.instances : []) {
    if (each.want === "absent") continue;
    const vertex = snapshot.clout.vertexes.get(each.vertex);
    attributes.set(
      each.id,
      withRunOutputs(attributes.get(each.id) ?? {}, vertex, runStateOf(left, each)),
    );
  }
  return { ...snapshot, attributes };
}

function check(
  known: ItemValues,
  instance: Instance,
  task: RunTask,
): Outcome {
  const condition = new Map([["is", jsonToValue(task.condition ?? true)]]);
  const { json, waits, problems } = known.evaluate(condition, instance);
  const waitsFor = waits.get("is");
  if (waitsFor !== undefined) return { state: "waiting", why: waitsFor };
  const why = problems.get("is");
  if (why !== undefined) return { state: "failed", problem: wrongValue(task, why) };
  if ([json.is].flat().every((each) => each === true)) return { state: "done" };
  const text = `its ${task.name} is not true`;
  if (task.isFilter) return { state: "skipped", why: text };
  const parts = {
    what: `Cannot continue with ${task.instance}`,
    why: `The ${task.name} is not true`,
  };
  return { state: "failed", problem: problem("AGENT_RUN_REFUSED", parts) };
}

/** Returns an interface that contains only the task's operation, with the task's inputs overriding the defaults. */
function withInputs(
  owner: Pick<Vertex, "interfaces">,
  { name, inputs = {} }: RunTask,
): Pick<Vertex, "interfaces"> | undefined {
  const [of, operation] = scriptOf(owner, name) ?? [];
  if (of === undefined) return undefined;
  const found = of.operations.get(operation!)!;
  const given = Object.entries(inputs).map(([each, value]) => [each, jsonToValue(value)] as const);
  const called = { ...found, inputs: new Map([...found.inputs, ...given]) };
  const interfaceName = name.slice(0, name.lastIndexOf("."));
  const alone = { ...of, operations: new Map([[operation!, called]]) };
  return { interfaces: new Map([[interfaceName, alone]]) };
}

function endOf(lines: readonly string[]): string {
  const text = lines.join("\n");
  return text.length > logCharactersMax ? `…${text.slice(-logCharactersMax)}` : text;
}

function failed(error: unknown, { name }: RunTask): Outcome {
  return { state: "failed", problem: toProblem(error, `run "${name}"`) };
}

function wrongValue({ name, instance }: RunTask, why: string): Problem {
  return problem("AGENT_VALUE_WRONG", {
    what: `Cannot run "${name}" of ${instance}`,
    why,
    fix: "Correct the template or the input, then run it again",
  });
}

function folderName(task: string): string {
  return task.replaceAll(/[^\w.-]/g, (each) => `%${each.codePointAt(0)!.toString(16)}`);
}
