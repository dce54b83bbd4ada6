import { type AbsenceSpec, isConflict } from "../../../../store/mod.ts";
import type { EngineContext } from "../../../engine/engine_context.ts";
import type { Happening } from "../../../runtime/context/happenings.ts";
import { writtenAt } from "../../../runtime/members/heartbeat_words.ts";

type Told = Pick<EngineContext, "recorder" | "store">;

/** Writes the event that a host is down; nothing where another host has written it. */
export async function tellDead(context: Told, host: string): Promise<void> {
  const { store } = context;
  const spec = await store.host(host).read();
  const heartbeat = await store.heartbeat(host);
  // What was removed meanwhile is told as that.
  if (spec === undefined || heartbeat === undefined) return;
  const isTold = (before: AbsenceSpec | undefined) =>
    before?.heartbeat === heartbeat && !before.isBack && before.isTold === true;
  const happening = { type: "host-dead", data: { host: spec.name } } as const;
  await tellOnce(context, host, { heartbeat }, isTold, happening);
}

/** Writes the event that a host is back, where it was told that it was down; nothing where that is written. */
export async function tellBack(context: Told, host: string): Promise<void> {
  const { store } = context;
  const before = (await store.absence(host).newest())?.spec;
  if (before === undefined || before.isBack && before.isTold) return;
  await writeBack(context, host, before.heartbeat);
}

/**
 * Tells of this host that it is back, before any other does: also where all were down, and none was there to see it.
 *
 * @param heartbeat The last one of its life before.
 */
export async function tellOwnReturn(
  context: Told & Pick<EngineContext, "host" | "options">,
  heartbeat: string | undefined,
): Promise<void> {
  const { host, options } = context;
  // An agent that was only started again has not been away; a heartbeat begins with the boot that it is of.
  if (heartbeat === undefined || heartbeat.startsWith(options.boot.slice(0, bootCharacters))) {
    return await tellBack(context, host);
  }
  await writeBack(context, host, heartbeat);
}

/** As much of a boot's id is in the name of an agent's life. */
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
 * Records an event that every host could: who writes down first that it does, does. That it has is written down afterwards: where it
 * has died in between, the next one tells it.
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
    // Another was faster, or the host was removed.
    if (!isConflict(error)) throw error;
  }
}
