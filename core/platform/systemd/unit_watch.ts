import type { Clock, Logger, UnitWatch } from "../../ports/mod.ts";
import type { BusConnection, ConnectBus } from "./bus.ts";
import { fingerprintUnitFiles } from "./unit_files.ts";
import { managerPath, UnitChangeFilter } from "./unit_change_filter.ts";

const manager = "org.freedesktop.systemd1";

/**
 * D-Bus match rules. `PropertiesChanged` signals a state change, and `UnitRemoved` an unloaded unit. The interface
 * `Unit` has the state, and `Service` has the status text. Other interfaces would only repeat each change.
 */
const matches = [
  ...["Unit", "Service"].map((name) =>
    `type='signal',sender='${manager}',interface='org.freedesktop.DBus.Properties',` +
    `member='PropertiesChanged',path_namespace='${managerPath}/unit',arg0='${manager}.${name}'`
  ),
  ...["UnitNew", "UnitRemoved", "Reloading"].map((member) =>
    `type='signal',sender='${manager}',interface='${manager}.Manager',member='${member}'`
  ),
];

const retryMsMin = 100;
const retryMsMax = 5_000;

export interface SystemdUnitWatchOptions {
  /** The bus's socket, from `chooseManager()`. */
  readonly bus: string;
  /** Only units with this name prefix are reported; `khutulun.` by default. */
  readonly prefix?: string;
}

/** A change callback, and a filter for the units without the prefix that it also receives. */
interface Watcher {
  readonly onChange: (unit: string | undefined) => void;
  readonly isWatched: (unit: string) => boolean;
}

/**
 * Watches units through one subscription to a systemd manager's bus.
 *
 * If the connection is lost, for example because dbus or the user's manager restarts, it reconnects with backoff. It
 * then calls back with `undefined`, because any unit may have changed.
 */
export class SystemdUnitWatch implements UnitWatch {
  isSubscribed = false;
  readonly #clock: Clock;
  readonly #connect: ConnectBus;
  readonly #logger: Logger;
  readonly #bus: string;
  readonly #prefix: string;

  constructor(
    clock: Clock,
    connect: ConnectBus,
    logger: Logger,
    { bus, prefix = "khutulun." }: SystemdUnitWatchOptions,
  ) {
    this.#clock = clock;
    this.#connect = connect;
    this.#logger = logger;
    this.#bus = bus;
    this.#prefix = prefix;
  }

  /** Resolves after the first subscription attempt, even if that fails. Retries continue until the watch is stopped. */
  async watch(
    onChange: (unit: string | undefined) => void,
    isWatched: (unit: string) => boolean = () => false,
  ): Promise<() => Promise<void>> {
    const stop = new AbortController();
    const { promise: tried, resolve: onTried } = Promise.withResolvers<void>();
    const loop = this.#follow({ onChange, isWatched }, onTried, stop.signal);
    await tried;
    return async () => {
      stop.abort();
      await loop;
    };
  }

  async #follow(
    watcher: Watcher,
    onTried: () => void,
    stop: AbortSignal,
  ): Promise<void> {
    let retryMs = retryMsMin;
    for (let isFirst = true; !stop.aborted; isFirst = false) {
      const connection = await this.#subscribe(watcher).catch((error) => this.#logFailure(error));
      if (connection) {
        retryMs = retryMsMin;
        if (!isFirst) watcher.onChange(undefined);
      }
      onTried();
      if (connection) {
        this.isSubscribed = true;
        await Promise.race([connection.closed, aborted(stop)]);
        this.isSubscribed = false;
        connection.close();
      }
      await this.#clock.sleep(retryMs, stop).catch(() => {});
      retryMs = Math.min(retryMs * 2, retryMsMax);
    }
  }

  async #subscribe({ isWatched, onChange }: Watcher): Promise<BusConnection> {
    const prefix = this.#prefix;
    let filter: UnitChangeFilter | undefined;
    const connection = await this.#connect(this.#bus, (signal) => {
      for (const unit of filter?.take(signal) ?? []) {
        // A job's timer unit and its service unit are both reported under the instance's name.
        onChange(unit.startsWith(prefix) ? nameOf(unit).replace(/\.timer$/, "") : nameOf(unit));
      }
    });
    try {
      const directories = await unitDirectories(connection);
      // Fingerprint the unit files before subscribing, so that no file change is missed.
      filter = new UnitChangeFilter({
        prefix,
        isWatched: (unit) => isWatched(nameOf(unit)),
        fingerprintFiles: () => fingerprintUnitFiles(directories, prefix),
      });
      for (const match of matches) await connection.addMatch(match);
      // The manager sends unit signals only while it has a subscriber. The subscription ends with the connection.
      await connection.call({
        destination: manager,
        path: managerPath,
        interface: `${manager}.Manager`,
        member: "Subscribe",
      });
    } catch (error) {
      connection.close();
      throw error;
    }
    return connection;
  }

  #logFailure(error: unknown): undefined {
    const reason = error instanceof Error ? error.message : String(error);
    this.#logger.log("warning", "Cannot subscribe to systemd unit changes: retrying", {
      bus: this.#bus,
      reason,
    });
  }
}

/** Returns the manager's unit search path, without the directory of transient units. */
async function unitDirectories(connection: BusConnection): Promise<readonly string[]> {
  const [[, [directories]]] = await connection.call({
    destination: manager,
    path: managerPath,
    interface: "org.freedesktop.DBus.Properties",
    member: "Get",
    signature: "ss",
    body: [`${manager}.Manager`, "UnitPath"],
  }) as [[signature: unknown, values: [string[]]]];
  // systemd writes the files of transient units itself, when it creates the units.
  return directories.filter((each) => !each.endsWith("/transient"));
}

function nameOf(unit: string): string {
  return unit.replace(/\.service$/, "");
}

function aborted(signal: AbortSignal): Promise<void> {
  return new Promise((resolve) => {
    if (signal.aborted) resolve();
    signal.addEventListener("abort", () => resolve(), { once: true });
  });
}
