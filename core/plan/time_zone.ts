/** Formats by time zone: each takes a moment to make. */
const formats = new Map<string, Intl.DateTimeFormat>();

/** So many zones are kept: more than a cluster has schedules for. */
const formatsMax = 100;

const aroundMs = 36 * 3_600_000;

/** Returns what clocks of a time zone show at a time, as if they showed UTC. */
export function toLocal(timeMs: number, zone: string): number {
  if (isUtc(zone)) return timeMs;
  const parts: Record<string, number> = {};
  for (const { type, value } of formatOf(zone).formatToParts(timeMs)) parts[type] = Number(value);
  const { year, month, day, hour, minute, second } = parts;
  const rest = ((timeMs % 1_000) + 1_000) % 1_000;
  return Date.UTC(year, month - 1, day, hour, minute, second) + rest;
}

/**
 * Returns the first time at which clocks of a time zone show this; nothing where they pass over it, as an hour before summer time
 * begins.
 */
export function fromLocal(localMs: number, zone: string): number | undefined {
  if (isUtc(zone)) return localMs;
  const offset = (timeMs: number) => toLocal(timeMs, zone) - timeMs;
  const found = [offset(localMs - aroundMs), offset(localMs + aroundMs)]
    .map((each) => localMs - each)
    .filter((each) => toLocal(each, zone) === localMs);
  return found.length === 0 ? undefined : Math.min(...found);
}

function isUtc(zone: string): boolean {
  return /^utc$/i.test(zone);
}

/**
 * Returns a zone's name as the IANA database spells it, or `undefined`. `Intl` also accepts aliases of its own, such as PST, which
 * hosts do not have. `Temporal` accepts only the database's names.
 */
export function databaseZone(name: string): string | undefined {
  const spell = (zone: string) => new Temporal.ZonedDateTime(0n, zone).timeZoneId;
  for (const find of [() => name, () => formatOf(name).resolvedOptions().timeZone]) {
    try {
      return spell(find());
    } catch { /* The name is unknown. */ }
  }
  return undefined;
}

let ownZone: string | undefined;

/** Returns the time zone of this host: a process keeps the one that it began with. */
export function hostZone(): string {
  return ownZone ??= new Intl.DateTimeFormat().resolvedOptions().timeZone;
}

function formatOf(zone: string): Intl.DateTimeFormat {
  let format = formats.get(zone);
  if (format !== undefined) return format;
  if (formats.size >= formatsMax) formats.clear();
  format = new Intl.DateTimeFormat("en", {
    timeZone: zone,
    hourCycle: "h23",
    year: "numeric",
    month: "numeric",
    day: "numeric",
    hour: "numeric",
    minute: "numeric",
    second: "numeric",
  });
  formats.set(zone, format);
  return format;
}
