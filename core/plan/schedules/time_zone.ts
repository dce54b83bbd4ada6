/** Cached formatters by time zone, because creating a formatter is slow. */
const formats = new Map<string, Intl.DateTimeFormat>();

/** The cache limit, far above the number of zones that a cluster uses. */
const formatsMax = 100;

const aroundMs = 36 * 3_600_000;

/** Converts a timestamp to the local time of a zone, encoded as if the local time were UTC. */
export function toLocal(timeMs: number, zone: string): number {
  if (isUtc(zone)) return timeMs;
  const parts: Record<string, number> = {};
  for (const { type, value } of formatOf(zone).formatToParts(timeMs)) parts[type] = Number(value);
  const { year, month, day, hour, minute, second } = parts;
  const rest = ((timeMs % 1_000) + 1_000) % 1_000;
  return Date.UTC(year, month - 1, day, hour, minute, second) + rest;
}

/**
 * Converts a local time to the earliest matching timestamp. Returns `undefined` if the local time is skipped when
 * daylight saving time begins.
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

/** Returns the host's time zone, which is cached until `setHostZone` reports a change. */
export function hostZone(): string {
  return ownZone ??= new Intl.DateTimeFormat().resolvedOptions().timeZone;
}

export function setHostZone(zone: string): void {
  ownZone = zone;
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
