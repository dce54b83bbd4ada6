import { mapConcurrently, type ServiceRef } from "../../../base/mod.ts";
import { type HostPlan, joinSteps, type Step } from "../../../plan/mod.ts";
import type { Item } from "../../../plugin/mod.ts";
import { filesAt } from "../../runtime/context/files_at.ts";
import type { EngineContext } from "../engine_context.ts";
import type { SetAsideFacts } from "../hooks.ts";
import { type EffectPorts, runStep } from "./effects.ts";
import { execute, type ExecutionResult, type Executor, isStillRunning } from "./execute.ts";
import type { CommandRequester } from "./background_commands.ts";

/** How many items of a batch get access to their files at the same time. */
const grantsMax = 32;

/** Without `gate`, no step waits. That is enough for removals, because a stop step returns only after its program has stopped. */
export interface StepHooks extends Partial<Pick<Executor, "gate" | "report">> {
  /** The service's local items. Needed to grant workloads access to their files. */
  readonly items?: readonly Item[];
  readonly before?: (step: Step) => Promise<void>;
  readonly after?: (step: Step) => void;
  /** Identifies the requester of a background command. By default, the command counts as a removal. */
  readonly requester?: (step: Step) => Omit<CommandRequester, "ref">;
  /** Describes the data of an item that is set aside. */
  readonly setAsideFacts?: (item: string) => SetAsideFacts;
  /** Returns a more detailed error to throw for a failed step, or `undefined` to ignore the failure. */
  readonly explain?: (step: Step, error: unknown) => Promise<unknown>;
}

/** Runs a service's plan on the local host. Records each step's resources in the ledger before the step starts. */
export async function executePlan(
  context: EngineContext,
  ref: ServiceRef,
  plan: HostPlan,
  hooks: StepHooks,
  signal: AbortSignal,
): Promise<ExecutionResult> {
  const { clock, files, hooks: features, host, options, own, processes, stateFiles } = context;
  const asides: { readonly item: string; readonly aside: string }[] = [];
  const ports: EffectPorts = {
    files,
    filesAt: (path) => filesAt(path, { files, stateFiles, state: options.state }),
    processes,
    host: options.hostName,
    ref,
    redactor: context.redactors.of(ref),
    artifacts: stateFiles,
    unpackFolder: (digest, path) => context.folders.unpack(ref.namespace, digest, path, signal),
    withFolders: async (step, run) => {
      const release = context.folders.hold(step);
      try {
        await context.folders.provide(ref.namespace, step, signal);
        return await run();
      } finally {
        await release();
      }
    },
    runInBackground: (step, command, stop) => {
      const requester = hooks.requester?.(step) ?? { isRemoval: true };
      return context.backgroundCommands.run(step, command, { ...requester, ref }, stop);
    },
    disown: ({ item, owns }) => own.ledger.removeResources(ref, [{ item, resources: owns }]),
    openSecret: (source) => features.first("openSecret", source)!,
    setAside: async ({ item }, effect) => {
      const facts = hooks.setAsideFacts?.(item) ?? {};
      if (await features.first("setAside", ref, item, effect, facts)) {
        asides.push({ item, aside: effect.aside });
      }
    },
  };
  const { after, explain, items = [] } = hooks;
  const before = async (steps: readonly Step[]): Promise<void> => {
    const starts = steps.filter(({ gate }) => gate === "start");
    await mapConcurrently(
      starts,
      grantsMax,
      ({ item }) => features.run("grantAccess", item, items),
    );
    for (const step of steps) await hooks.before?.(step);
  };
  context.pluginResults.invalidate("plan", ref);
  context.logger.log("info", `Running a plan of ${plan.steps.length} steps`, { ...ref, host });
  const result = await execute(plan, {
    gate: hooks.gate ?? (() => Promise.resolve(undefined)),
    report: hooks.report ?? (() => {}),
    recordResources: (steps) =>
      own.ledger.add(ref, steps.map(({ item, owns }) => ({ item, resources: owns }))),
    run: async (step, stop) => {
      await before([step]);
      await features.run("beforeEffect", ref, step);
      if ("exec" in step.do && step.do.exec.argv.includes("daemon-reload")) {
        await context.backgroundCommands.awaitStarts(stop);
      }
      const runEffect = () =>
        runStep(step, ports, stop).then(
          () => void features.call("afterEffect", ref, step, false),
          async (error) => {
            if (!isStillRunning(error) && !stop.aborted) {
              features.call("afterEffect", ref, step, true);
            }
            const explained = explain ? await explain(step, error) : error;
            if (explained !== undefined) {
              throw explained;
            }
          },
        );
      const { item, sole } = step;
      if (sole === undefined) await runEffect();
      else await own.ledger.release(ref, [releasedBy(step)], runEffect);
      if ("write" in step.do) await features.run("grantAccess", item, items);
      after?.(step);
    },
    batch: {
      clock,
      run: async (steps, stop) => {
        await before(steps);
        const run = (some: readonly Step[]): Promise<void> => runStep(joinSteps(some), ports, stop);
        if (steps[0].sole === undefined) await run(steps);
        else {
          await own.ledger.release(
            ref,
            steps.map(releasedBy),
            (unused) => run(steps.filter(({ sole }) => unused.includes(sole!))),
          );
        }
        for (const each of steps) after?.(each);
      },
    },
  }, signal).finally(() => context.pluginResults.invalidate("plan", ref));
  if (asides.length > 0) await features.run("afterSetAside");
  for (const { item, aside } of asides) {
    await context.recorder.record({ ref, item, type: "set-aside", data: { path: aside } });
  }
  return result;
}

function releasedBy({ besides = [], item, sole }: Step): { items: string[]; resource: string } {
  return { items: [item, ...besides], resource: sole! };
}
