import type { HostPlan } from "../../../plan/mod.ts";
import { reasonOf } from "./item_records.ts";
import type { PassState } from "./pass_state.ts";

/** Creates the secret files, certificates and sockets of instances. An instance is held if that fails. */
export async function provideFiles(state: PassState): Promise<void> {
  const items = state.items.filter(({ item: { kind, want } }) =>
    kind === "instance" && want !== "absent"
  );
  const results = await state.context.hooks.run("provideFiles", items, state.subject.state);
  // If several features have a problem with an item, the first feature's problem is reported.
  for (const { problems, requeueAfterMs } of results.toReversed()) {
    if (requeueAfterMs !== undefined) state.again(requeueAfterMs);
    for (const [id, problem] of problems) {
      Object.assign(state.records.of(id), { problem, held: reasonOf(problem) });
    }
  }
}

/** Removes the secret files, certificates and sockets of removed instances, after the instances have stopped. */
export async function removeFiles(state: PassState, plan: HostPlan | undefined): Promise<void> {
  const busy = new Set(plan?.steps.map(({ item }) => item));
  const items = state.items.map(({ item }) => item);
  const staying = new Set(items.filter(({ want }) => want !== "absent").map(({ name }) => name));
  const gone = items.filter(({ id, kind, want, name }) =>
    kind === "instance" && want === "absent" && !staying.has(name) && !busy.has(id) &&
    state.records.has(id, "answer") && !state.records.has(id, "held")
  );
  for (const problems of (await state.context.hooks.run("releaseFiles", gone)).toReversed()) {
    for (const [id, problem] of problems) state.records.of(id).problem = problem;
  }
}
