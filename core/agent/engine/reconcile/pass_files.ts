import type { HostPlan } from "../../../plan/mod.ts";
import { findHolding } from "../../features/security/trust/find_holding.ts";
import { reasonOf } from "./item_records.ts";
import type { PassState } from "./pass_state.ts";

/** Puts secrets and certificates of items where they read them, and opens their sockets; who cannot have them is left as it is. */
export async function provideFiles(state: PassState): Promise<void> {
  const items = state.items.filter(({ item: { kind, want } }) =>
    kind === "instance" && want !== "absent"
  );
  const { secrets, sockets, trustedFiles } = state.context;
  const holding = findHolding(state.context, state.subject.state);
  const problems = [
    ...await secrets.provide(items.map(({ item }) => item)),
    ...await trustedFiles.provide(items, holding),
    ...await sockets.provide(items),
  ];
  await state.context.dataAccess.updateModes(items.map(({ item }) => item));
  const againMs = trustedFiles.againMs(items);
  if (againMs !== undefined) state.again(againMs);
  for (const [id, found] of problems) {
    state.records.of(id).problem = found;
    state.records.of(id).held = reasonOf(found);
  }
}

/** Takes away the secrets, certificates and sockets of items that are gone: they use them until they have stopped. */
export async function removeFiles(state: PassState, plan: HostPlan | undefined): Promise<void> {
  const busy = new Set(plan?.steps.map(({ item }) => item));
  const items = state.items.map(({ item }) => item);
  const staying = new Set(items.filter(({ want }) => want !== "absent").map(({ name }) => name));
  const gone = items.filter(({ id, kind, want, name }) =>
    kind === "instance" && want === "absent" && !staying.has(name) && !busy.has(id) &&
    state.records.has(id, "answer") && !state.records.has(id, "held")
  );
  const { secrets, sockets, trustedFiles } = state.context;
  for (const { name } of gone) await trustedFiles.remove(name);
  const problems = [
    ...await secrets.provide(gone),
    ...await sockets.provide(gone.map((item) => ({ item }))),
  ];
  for (const [id, found] of problems) state.records.of(id).problem = found;
}
