import {
  didYouMean,
  fail,
  formatBytes,
  formatServiceRef,
  message,
  type ServiceRef,
  suggest,
} from "../../../../base/mod.ts";
import { type CopyRequest, CopySource, receiveResponse } from "../../../../copy/mod.ts";
import { type Instance, restoreHold } from "../../../../plan/mod.ts";
import { askedNow } from "../../../engine/deploy/write_draft.ts";
import type { RequestedBy } from "../../../runtime/context/progress.ts";
import type { Controller } from "../../../runtime/controllers/controller.ts";
import { WorkQueue } from "../../../runtime/controllers/work_queue.ts";
import {
  phaseOf,
  readServiceState,
  requireService,
  type ServiceState,
} from "../../../services/state/service_state.ts";
import { type DataContext, isHostDown, livePeer } from "../directories/data_context.ts";
import { copySourceId, findCopySource } from "../directories/moved_data.ts";
import { findVolumeSource } from "../directories/shared_volumes.ts";
import { activeUsers, findDirectory, isOnShare } from "../directories/volume_hosts.ts";
import { usersOfData } from "../restore/restore_data.ts";
import type { ExportOptions } from "./requests.ts";
import { refuseSubstituted } from "../../../services/state/named_instances.ts";

const idBytes = 6;
const pollIntervalMs = 250;
/** Instances that were stopped for an export restart if no data is read for this long. */
const idleTimeoutMs = 15_000;
const watchIntervalMs = 5_000;
/** The id of a shared volume's hold is `RANDOM@HOST`. That host reads for all hosts, so only it knows whether the hold is abandoned. */
const readerSeparator = "@";

/** The instances that are stopped while their data is read. */
interface Hold {
  readonly id: string;
  readonly ref: ServiceRef;
  readonly instances: readonly Instance[];
  /** The shared volumes among the directories. */
  readonly volumes: readonly Instance[];
}

/**
 * Exports a data directory as a tar archive. The graph records which instances are stopped for which export (a hold).
 *
 * The host that handles the request restarts the instances afterwards. If that host fails, the host with the data
 * releases the abandoned hold, even after its own agent has restarted.
 */
export class DataExports {
  readonly #context: DataContext;
  readonly #source: CopySource;
  /** The reads in progress on this host, with the ids of their directories. */
  readonly #reads = new Set<{ readonly id: string }>();
  /** The holds that this host watches, by id, with the monotonic time of their last activity. */
  readonly #watched = new Map<string, { readonly ref: ServiceRef; activeMs: number }>();
  readonly #queue: WorkQueue<string>;

  constructor(context: DataContext) {
    this.#context = context;
    this.#source = new CopySource(
      context.copying,
      async (id) =>
        await findCopySource(context, id) ?? await context.setAsideStore.find(id) ??
          await findVolumeSource(context, id),
    );
    this.#queue = new WorkQueue(context.clock);
  }

  /** Serves a directory of this host to a move or an export. */
  async copyData(id: string, request: CopyRequest): Promise<ReadableStream<Uint8Array>> {
    const answer = await this.#source.answer(id, request);
    return request.ask === "archive" ? this.#trackStream(id, answer) : answer;
  }

  /** Yields a directory as a tar archive. Throws at the end if the archive is incomplete, after releasing the hold. */
  async *read(
    ref: ServiceRef,
    { directory, isRunning, report, by }: ExportOptions & RequestedBy,
    signal: AbortSignal,
  ): AsyncGenerator<Uint8Array> {
    const { clock, host, membership, store } = this.#context;
    const state = await requireService(store, ref, membership);
    const found = requireData(state, directory);
    const peer = found.host === host
      ? this
      : await livePeer(this.#context, found.host) ?? refuseDown(found);
    const id = copySourceId(ref, found.id);
    const requestCopy = async (request: CopyRequest) =>
      receiveResponse(clock, await peer.copyData(id, request));
    const sizeBytes = await returnValueOf<number>(await requestCopy({ ask: "size" }));
    const hold = isRunning ? undefined : await this.#stop(state, [found], by);
    try {
      if (hold) {
        const names = hold.instances.map((each) => each.id).join(", ");
        report(`Stopping ${names} while the data is copied (${formatBytes(sizeBytes)})`);
        await this.#waitUntilStopped(hold, signal);
      }
      const archive = await requestCopy({ ask: "archive" });
      let next = await unlessAborted(archive, signal);
      for (; !next.done; next = await unlessAborted(archive, signal)) yield next.value;
      const warnings = next.value as unknown as readonly string[];
      if (warnings.length > 0 && !isRunning) refuseIncomplete(found, warnings.join("; "));
      for (const each of warnings) report(`Changed while it was read: ${each}`);
      if (hold) await this.#checkStopped(hold, found);
    } finally {
      if (hold) await this.#start(hold.ref, hold.id);
    }
  }

  /** Runs `read` while the instances that use the directories are stopped. Fails if an instance ran meanwhile. */
  async whileStopped(
    state: ServiceState,
    directories: readonly Instance[],
    read: () => Promise<void>,
    { by, signal }: RequestedBy & { readonly signal: AbortSignal },
  ): Promise<void> {
    const hold = await this.#stop(state, directories, by);
    if (hold === undefined) return await read();
    const end = this.#beginRead(copySourceId(state.ref, directories[0].id));
    try {
      await this.#waitUntilStopped(hold, signal);
      await read();
      await this.#checkStopped(hold, directories[0]);
    } finally {
      end();
      await this.#start(hold.ref, hold.id);
    }
  }

  /** Counts a read as in progress. Returns the function that ends the read. */
  #beginRead(id: string): () => void {
    const read = { id };
    this.#reads.add(read);
    return () => this.#reads.delete(read);
  }

  /** Counts a read as in progress while the stream is open. */
  #trackStream(id: string, archive: ReadableStream<Uint8Array>): ReadableStream<Uint8Array> {
    const end = this.#beginRead(id);
    const reader = archive.getReader();
    // This also covers a stream that is dropped because the client stopped reading.
    reader.closed.then(end, end);
    return new ReadableStream<Uint8Array>({
      async pull(controller) {
        const next = await reader.read();
        if (next.done) controller.close();
        else controller.enqueue(next.value);
      },
      cancel: (reason) => reader.cancel(reason),
    }, { highWaterMark: 0 });
  }

  /** Watches the holds on this host, so that their instances restart even if the exporting host fails. */
  onServiceChanged(state: ServiceState): void {
    for (const hold of holdsIn(state, this.#context.host)) {
      if (this.#watched.has(hold)) continue;
      this.#watched.set(hold, { ref: state.ref, activeMs: this.#context.clock.monotonicMs() });
      this.#queue.addAfter(hold, { ms: watchIntervalMs });
    }
  }

  controller(): Controller<string> {
    return {
      name: "exports",
      action: "start the instances that were stopped for an export",
      queue: this.#queue,
      concurrency: Infinity,
      retryDelay: { ms: watchIntervalMs },
      isDetached: true,
      reconcile: async (hold) => {
        if (await this.#releaseIfAbandoned(hold)) this.#watched.delete(hold);
        else return { ms: watchIntervalMs };
      },
    };
  }

  /** Returns true if the hold has ended. */
  async #releaseIfAbandoned(hold: string): Promise<boolean> {
    const { clock, host, membership, store } = this.#context;
    const watched = this.#watched.get(hold)!;
    const state = await readServiceState(store, watched.ref, membership);
    if (!holdsIn(state, host).includes(hold)) return true;
    const isStopping = state.instances.some((each) =>
      each.stopped?.hold === hold && phaseOf(state, each) !== "stopped" &&
      !state.away.has(each.host)
    );
    const prefix = copySourceId(watched.ref, "").replace(/[^.]*$/, "");
    const isRead = [...this.#reads].some(({ id }) => id.startsWith(prefix));
    const reader = readerOf(hold) ?? host;
    // A host without instances does not watch the service.
    const isReadElsewhere = reader !== host && !isHostDown(this.#context, reader) &&
      state.instances.some((each) => each.host === reader);
    if (isStopping || isRead || isReadElsewhere) watched.activeMs = clock.monotonicMs();
    if (clock.monotonicMs() - watched.activeMs < idleTimeoutMs) return false;
    await this.#start(watched.ref, hold);
    return true;
  }

  async #stop(
    state: ServiceState,
    directories: readonly Instance[],
    by: string | undefined,
  ): Promise<Hold | undefined> {
    const { ref } = state;
    const { deployer, random } = this.#context;
    const volumes = directories.filter((each) => isOnShare(state, each));
    const id = random.bytes(idBytes).toHex() +
      (volumes.length > 0 ? readerSeparator + volumes[0].host : "");
    const stopped = { ...askedNow(this.#context, by), hold: id };
    const { plan } = await deployer.change(ref, { action: "stop-for-export" }, (current) => {
      const users = directories
        .flatMap((each) => usersOfData(current.graph!.spec.clout, current.instances, each))
        // An instance that a user has stopped stays stopped. An instance in another export's hold moves to this hold.
        .filter((each) => each.want === "running" || each.stopped?.hold !== undefined);
      if (users.some(({ stopped }) => stopped?.hold === restoreHold)) {
        refuseIncomplete(directories[0], "A restore of a shared volume is in progress");
      }
      return users.length === 0
        ? undefined
        : { stops: new Map(users.map((each) => [each.id, stopped])) };
    }, { by });
    const instances = plan?.service.instances.filter((each) => each.stopped?.hold === id) ?? [];
    return instances.length + volumes.length === 0 ? undefined : { id, ref, instances, volumes };
  }

  async #waitUntilStopped(
    { id, ref, instances, volumes }: Hold,
    signal: AbortSignal,
  ): Promise<void> {
    const { clock, host, membership, store } = this.#context;
    for (;;) {
      signal.throwIfAborted();
      const state = await readServiceState(store, ref, membership);
      const held = state.instances.filter((each) => each.stopped?.hold === id);
      const active = state.graph ? volumes.flatMap((each) => activeUsers(state, each)) : [];
      const started = held.length < instances.length
        ? instances
        : active.filter(({ want }) => want === "running");
      if (started.length > 0) {
        const why = whyStarted(started);
        fail("AGENT_DATA_EXPORT", { what: "Cannot export the data", why, fix: "Try again" });
      }
      const generation = state.graph!.generation;
      // `activeUsers` covers the other hosts of a shared volume, and skips those that are down.
      const awaited = held.filter((each) => volumes.length === 0 || each.host === host);
      const isDone = active.length === 0 &&
        awaited.every((each) =>
          phaseOf(state, each) === "stopped" &&
          (state.observed.get(each.host)?.acted ?? 0) >= generation
        );
      if (isDone) return;
      const lost = awaited.find((each) => state.away.has(each.host));
      if (lost) refuseDown(lost);
      await clock.sleep(pollIntervalMs, signal);
    }
  }

  /** Fails if an instance has run during the read, because the archive may then contain partial writes. */
  async #checkStopped({ ref, instances, volumes }: Hold, directory: Instance): Promise<void> {
    const { membership, store } = this.#context;
    const current = await requireService(store, ref, membership, "newest");
    const hasRun = instances.filter(({ id, revision, epoch }) =>
      !current.instances.some((each) =>
        each.id === id && each.want === "stopped" && each.revision === revision &&
        each.epoch === epoch
      )
    );
    hasRun.push(
      ...volumes.flatMap((each) => usersOfData(current.graph!.spec.clout, current.instances, each))
        .filter(({ id, want }) => want === "running" && !hasRun.some((each) => each.id === id)),
    );
    if (hasRun.length > 0) refuseIncomplete(directory, whyStarted(hasRun));
  }

  async #start(ref: ServiceRef, hold: string): Promise<void> {
    await this.#context.deployer.change(ref, { action: "start-after-export" }, ({ instances }) => {
      const held = instances.filter((each) => each.stopped?.hold === hold);
      return held.length === 0
        ? undefined
        : { stops: new Map(held.map((each) => [each.id, undefined])) };
    });
  }
}

function readerOf(hold: string): string | undefined {
  return hold.split(readerSeparator)[1];
}

/** Returns the ids of the export holds that keep instances on a host stopped, or for which the host reads. */
function holdsIn({ instances }: ServiceState, host: string): string[] {
  const holds = instances.flatMap((each) =>
    each.want === "stopped" && [each.host, readerOf(each.stopped?.hold ?? "")].includes(host)
      ? each.stopped?.hold ?? []
      : []
  );
  return [...new Set(holds)].filter((hold) => hold !== restoreHold);
}

function requireData(state: ServiceState, wanted: string): Instance {
  const holds = [...state.observed.values()].flatMap(({ holds = [] }) => holds);
  const ids = [...new Set(holds.map(({ directory }) => directory.id))];
  const found = findDirectory(state, wanted);
  if (found && (ids.includes(wanted) || isOnShare(state, found))) return found;
  refuseSubstituted("AGENT_DATA_UNKNOWN", state, wanted, ids);
  const service = formatServiceRef(state.ref);
  fail("AGENT_DATA_UNKNOWN", {
    what: `Service "${service}" has no data in "${wanted}"`,
    ...(found && { why: "No host reports a data directory for this instance" }),
    fix: didYouMean(wanted, ids) ??
      (ids.length > 0 ? `It has: ${ids.join(", ")}` : message("See: ", suggest("data list"))),
  });
}

/** Returns the archive's next chunk, or rejects as soon as the signal is aborted. */
async function unlessAborted(
  archive: AsyncGenerator<Uint8Array, unknown>,
  signal: AbortSignal,
): Promise<IteratorResult<Uint8Array, unknown>> {
  const aborted = Promise.withResolvers<never>();
  const end = () => {
    archive.return(undefined).catch(() => {});
    aborted.reject(signal.reason);
  };
  signal.addEventListener("abort", end, { once: true });
  if (signal.aborted) end();
  try {
    return await Promise.race([archive.next(), aborted.promise]);
  } finally {
    signal.removeEventListener("abort", end);
  }
}

async function returnValueOf<End>(answer: AsyncGenerator<Uint8Array, unknown>): Promise<End> {
  for (;;) {
    const next = await answer.next();
    if (next.done) return next.value as End;
  }
}

function refuseDown({ id, host }: Instance): never {
  fail("AGENT_DATA_EXPORT", {
    what: `Cannot export the data of ${id}`,
    where: { host, subject: id },
    why: `Host "${host}", which has the data, is down`,
    fix: `Start host "${host}", then try again`,
  });
}

function whyStarted(instances: readonly Instance[]): string {
  return `${instances.map(({ id }) => id).join(", ")} was started meanwhile`;
}

function refuseIncomplete({ id }: Instance, why: string): never {
  fail("AGENT_DATA_EXPORT", {
    what: `The export of ${id} is not complete`,
    where: { subject: id },
    why,
    fix: "Try again",
  });
}
