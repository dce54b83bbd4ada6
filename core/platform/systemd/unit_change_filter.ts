import type { BusSignal } from "./bus.ts";

export const managerPath = "/org/freedesktop/systemd1";
const unitPathPrefix = `${managerPath}/unit/`;
const serviceInterface = "org.freedesktop.systemd1.Service";

type Properties = [name: string, variant: [signature: unknown, value: unknown]][];

export interface UnitChangeFilterOptions {
  /** Only units with this name prefix are reported, plus those that `isWatched` selects. */
  readonly prefix: string;
  /** Selects additional units to report, by full name. */
  readonly isWatched?: (unit: string) => boolean;
  /** Returns a fingerprint of each unit's files, which changes if the files change. */
  readonly fingerprintFiles: () => ReadonlyMap<string, string>;
}

/**
 * Determines from a manager's D-Bus signals which units have changed.
 *
 * On every `daemon-reload`, systemd unloads and reloads all units, and sends signals for each. Only the units whose
 * files were edited or removed are reported.
 */
export class UnitChangeFilter {
  readonly #options: UnitChangeFilterOptions;
  /** Units that systemd has loaded, and for which no other signal has arrived since. */
  readonly #untouched = new Set<string>();
  /** Units that were unloaded during the current reload. */
  readonly #dropped = new Set<string>();
  /** The last signalled state of each loaded unit. */
  readonly #states = new Map<string, string>();
  /** The last signalled status text of each loaded service. */
  readonly #statusTexts = new Map<string, string>();
  #isReloading = false;
  #fingerprints: ReadonlyMap<string, string>;

  constructor(options: UnitChangeFilterOptions) {
    this.#options = options;
    this.#fingerprints = options.fingerprintFiles();
  }

  /** Processes a signal, and returns the full names of the units that have changed. */
  take(signal: BusSignal): readonly string[] {
    if (signal.member === "Reloading") return this.#reloading(signal.body[0] === true);
    const unit = unitOf(signal);
    if (unit === undefined) return [];
    const { isWatched, prefix } = this.#options;
    if (!unit.startsWith(prefix) && !isWatched?.(unit)) return [];
    if (signal.body[0] === serviceInterface) {
      return this.#hasNewStatusText(unit, signal) ? [unit] : [];
    }
    if (signal.member === "UnitRemoved" && !this.#isReloading) this.#statusTexts.delete(unit);
    const wasUntouched = this.#untouched.delete(unit);
    if (this.#isRepeated(unit, signal)) return [];
    if (signal.member === "UnitNew") {
      this.#untouched.add(unit);
      this.#dropped.delete(unit);
      return [];
    }
    if (signal.member === "UnitRemoved") {
      // Querying an unloaded unit makes systemd load and unload it. The agent queries after each change, so reporting
      // this would loop.
      if (wasUntouched) return [];
      if (this.#isReloading) {
        this.#dropped.add(unit);
        return [];
      }
    }
    return [unit];
  }

  /**
   * Whether a signal repeats the unit's state. systemd signals a unit if another unit gains or loses a dependency on it,
   * as the transient unit of each health check command does. Each pass runs the checks, so reporting this would loop.
   */
  #isRepeated(unit: string, signal: BusSignal): boolean {
    const [before, now] = [this.#states.get(unit), stateOf(signal)];
    if (now === undefined) this.#states.delete(unit);
    else this.#states.set(unit, now);
    return now !== undefined && now === before;
  }

  /** A program reports trouble without a state change through its status text, as a paused virtual machine does. */
  #hasNewStatusText(unit: string, { body }: BusSignal): boolean {
    const text = String(
      (body[1] as Properties).find(([name]) => name === "StatusText")?.[1][1] ?? "",
    );
    const before = this.#statusTexts.get(unit);
    this.#statusTexts.set(unit, text);
    return text !== "" && text !== before;
  }

  #reloading(isBeginning: boolean): readonly string[] {
    this.#isReloading = isBeginning;
    if (isBeginning) return [];
    const before = this.#fingerprints;
    const now = this.#fingerprints = this.#options.fingerprintFiles();
    const changed = new Set(this.#dropped);
    for (const unit of new Set([...before.keys(), ...now.keys()])) {
      if (before.get(unit) !== now.get(unit)) changed.add(unit);
    }
    this.#dropped.clear();
    return [...changed];
  }
}

const stateProperties = new Set([
  "ActiveState",
  "SubState",
  "FreezerState",
  "Job",
  "StateChangeTimestampMonotonic",
  "ConditionTimestampMonotonic",
]);

/** Returns the state in a `PropertiesChanged` signal as text, or `undefined` if the signal has no state. */
function stateOf({ member, body }: BusSignal): string | undefined {
  if (member !== "PropertiesChanged") return undefined;
  const state = (body[1] as Properties)
    .filter(([name]) => stateProperties.has(name)).map(([, [, value]]) => value);
  return state.length > 0 ? JSON.stringify(state) : undefined;
}

/** Returns the name of the unit that a signal refers to. */
function unitOf({ path, member, body }: BusSignal): string | undefined {
  if (member === "UnitNew" || member === "UnitRemoved") {
    return typeof body[0] === "string" ? body[0] : undefined;
  }
  if (member !== "PropertiesChanged" || !path.startsWith(unitPathPrefix)) return undefined;
  return unescapeUnitPath(path.slice(unitPathPrefix.length));
}

/**
 * Returns the unit's name from the last part of its object path: `khutulun_2eshop_2eweb_2d0_2eservice` is
 * `khutulun.shop.web-0.service` (systemd's `bus_label_unescape`).
 */
export function unescapeUnitPath(label: string): string {
  try {
    return decodeURIComponent(label.replaceAll("_", "%"));
  } catch {
    return label; // systemd escapes no unit name in this way
  }
}
