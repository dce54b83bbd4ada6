import { type AbsenceSpec, isConflict } from "../../../../store/mod.ts";
import type { EngineContext } from "../../../engine/engine_context.ts";
import type { Happening } from "../../../runtime/context/happenings.ts";
import { writtenAt } from "../../../runtime/members/heartbeat_words.ts";

type Told = Pick<EngineContext, "recorder" | "store">;

/** Records the `host-dead` event, unless another host has recorded it. */
export async function tellDead(context: Told, host: string): Promise<void> {
  const { store } = context;
  const spec = await store.host(host).read();
  const heartbeat = await store.heartbeat(host);
  // A host that was removed in the meantime gets a removal event instead.
  if (spec === undefined || heartbeat === undefined) return;
  const isTold = (before: AbsenceSpec | undefined) =>
    before?.heartbeat === heartbeat && !before.isBack && before.isTold === true;
  const happening = { type: "host-dead", data: { host: spec.name } } as const;
  await tellOnce(context, host, { heartbeat }, isTold, happening);
}

/** Records the `host-back` event if the host was recorded as down and its return is not recorded yet. */
export async function tellBack(context: Told, host: string): Promise<void> {
  const { store } = context;
  const before = (await store.absence(host).newest())?.spec;
  if (before === undefined || before.isBack && before.isTold) return;
  await writeBack(context, host, before.heartbeat);
}

/**
 * Records this host's own return, even if all hosts were down. `heartbeat` is the previous agent process's last one.
 */
export async function tellOwnReturn(
  context: Told & Pick<EngineContext, "host" | "options">,
  heartbeat: string | undefined,
): Promise<void> {
  const { host, options } = context;
  // A heartbeat starts with the boot id. The same boot id means that only the agent restarted.
  if (heartbeat === undefined || heartbeat.startsWith(options.boot.slice(0, bootCharacters))) {
    return await tellBack(context, host);
  }
  await writeBack(context, host, heartbeat);
}

/** The length of the boot id prefix in the id of an agent process. */
export const bootCharacters = 8;

async function writeBack(context: Told, host: string, heartbeat: string): Promise<void> {
  const name = (await context.store.host(host).read())?.name ?? host;
  const since = writtenAt(heartbeat);
  const isTold = (before: AbsenceSpec | undefined) =>
    before?.heartbeat === heartbeat && before.isBack === true && before.isTold === true;
  const data = { host: name, ...(since !== undefined && { since }) };
  await tellOnce(context, host, { heartbeat, isBack: true }, isTold, { type: "host-back", data });
}

/**
 * Records an event on only one host: claims it by compare-and-swap, records it, then marks it as done. If the host
 * crashes in between, the next host records the event.
 */
async function tellOnce(
  { recorder, store }: Told,
  host: string,
  spec: AbsenceSpec,
  isTold: (before: AbsenceSpec | undefined) => boolean,
  happening: Happening,
): Promise<void> {
  const document = store.absence(host);
  const before = await document.newest();
  if (isTold(before?.spec)) return;
  try {
    const begun = await document.write(spec, before?.generation ?? 0, {
      isPart: true,
      read: before,
    });
    await recorder.record(happening);
    await document.write({ ...spec, isTold: true }, begun.generation, { read: begun });
  } catch (error) {
    // Another host was faster, or the host was removed.
    if (!isConflict(error)) throw error;
  }
}
