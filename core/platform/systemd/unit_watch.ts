import type { Clock, Logger, UnitWatch } from "../../ports/mod.ts";
import type { BusConnection, ConnectBus } from "./bus.ts";
import { markUnitFiles } from "./unit_files.ts";
import { managerPath, UnitNews } from "./unit_news.ts";

const manager = "org.freedesktop.systemd1";

/**
 * The state of a unit changes in its properties; a unit that is gone says so by `UnitRemoved`. Of a unit's several
 * interfaces only `Unit` is asked for: it has the state, and one change would else be told two or three times.
 */
const matches = [
  `type='signal',sender='${manager}',interface='org.freedesktop.DBus.Properties',` +
  `member='PropertiesChanged',path_namespace='${managerPath}/unit',arg0='${manager}.Unit'`,
  ...["UnitNew", "UnitRemoved", "Reloading"].map((member) =>
    `type='signal',sender='${manager}',interface='${manager}.Manager',member='${member}'`
  ),
];

const retryMsMin = 100;
const retryMsMax = 5_000;

/** Which units to tell of. */
export interface SystemdUnitWatchOptions {
  /** The bus's socket, from `chooseManager()`. */
  readonly bus: string;
  /** Only units whose name begins so are told of; `khutulun.` unless told. */
  readonly prefix?: string;
}

/** Who is told of changes, and of which units besides ours. */
interface Watcher {
  readonly onChange: (unit: string | undefined) => void;
  readonly isMeant: (unit: string) => boolean;
}

/**
 * Watches units by one subscription to a systemd manager's bus.
 *
 * When the bus goes away (a restart of dbus, or of the user's manager) it is looked for again, and every change missed
 * meanwhile is told by calling back with nothing.
 */
export class SystemdUnitWatch implements UnitWatch {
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

  /** Resolves when the first attempt to subscribe is over, well or not; the attempts go on until stopped. */
  async watch(
    onChange: (unit: string | undefined) => void,
    isMeant: (unit: string) => boolean = () => false,
  ): Promise<() => Promise<void>> {
    const stop = new AbortController();
    const { promise: tried, resolve: onTried } = Promise.withResolvers<void>();
    const loop = this.#follow({ onChange, isMeant }, onTried, stop.signal);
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
      const connection = await this.#subscribe(watcher).catch((error) => this.#sayLost(error));
      if (connection) {
        retryMs = retryMsMin;
        if (!isFirst) watcher.onChange(undefined);
      }
      onTried();
      if (connection) {
        await Promise.race([connection.closed, aborted(stop)]);
        connection.close();
      }
      await this.#clock.sleep(retryMs, stop).catch(() => {});
      retryMs = Math.min(retryMs * 2, retryMsMax);
    }
  }

  async #subscribe({ isMeant, onChange }: Watcher): Promise<BusConnection> {
    const prefix = this.#prefix;
    let news: UnitNews | undefined;
    const connection = await this.#connect(this.#bus, (signal) => {
      for (const unit of news?.take(signal) ?? []) {
        // A job's timer has the name of its instance, as the job's service has.
        onChange(unit.startsWith(prefix) ? nameOf(unit).replace(/\.timer$/, "") : nameOf(unit));
      }
    });
    try {
      const directories = await unitDirectories(connection);
      // Before the first signal can come: no change of a file falls between.
      news = new UnitNews({
        prefix,
        isMeant: (unit) => isMeant(nameOf(unit)),
        markFiles: () => markUnitFiles(directories, prefix),
      });
      for (const match of matches) await connection.addMatch(match);
      // Without a subscriber the manager tells nobody of its units. Its end is the connection's.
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

  #sayLost(error: unknown): undefined {
    const reason = error instanceof Error ? error.message : String(error);
    this.#logger.log("warning", "Cannot watch units: trying again", { bus: this.#bus, reason });
  }
}

/** Returns where the manager looks for units that people and programs write. */
async function unitDirectories(connection: BusConnection): Promise<readonly string[]> {
  const [[, [directories]]] = await connection.call({
    destination: manager,
    path: managerPath,
    interface: "org.freedesktop.DBus.Properties",
    member: "Get",
    signature: "ss",
    body: [`${manager}.Manager`, "UnitPath"],
  }) as [[signature: unknown, values: [string[]]]];
  // systemd itself writes the files of transient units, as it makes these.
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
