/** A parsed systemd calendar expression (systemd.time(7), "Calendar events"). */
export interface Calendar {
  /** Days of the week, with Sunday as 0. If absent, every day matches. */
  readonly weekdays?: ReadonlySet<number>;
  readonly years: Field;
  readonly months: Field;
  readonly days: Field;
  /** Days are counted from the end of the month: 1 is the last one. */
  readonly isFromEnd: boolean;
  readonly hours: Field;
  readonly minutes: Field;
  readonly seconds: Field;
  /** If absent, the host's time zone applies. */
  readonly zone?: string;
}

/** The allowed values of one component of a date or time. `undefined` matches any value. */
export type Field = readonly Span[] | undefined;

export interface Span {
  readonly from: number;
  readonly to?: number;
  /** The repetition interval, starting at `from`. */
  readonly step?: number;
}

/** The last year that systemd accepts. */
export const lastYear = 2_199;

const dayNames = ["sun", "mon", "tue", "wed", "thu", "fri", "sat"];
const wholeDayNames = ["sunday", "monday", "tuesday", "wednesday", "thursday", "friday"]
  .concat("saturday");

const shorthands: Readonly<Record<string, string>> = {
  minutely: "*-*-* *:*:00",
  hourly: "*-*-* *:00:00",
  daily: "*-*-* 00:00:00",
  weekly: "Mon *-*-* 00:00:00",
  monthly: "*-*-01 00:00:00",
  quarterly: "*-01,04,07,10-01 00:00:00",
  semiannually: "*-01,07-01 00:00:00",
  yearly: "*-01-01 00:00:00",
  annually: "*-01-01 00:00:00",
};

const zero: Field = [{ from: 0 }];

/**
 * Parses an expression such as `Mon..Fri *-*-* 09:00 Europe/Berlin`. Returns `undefined` if systemd would reject the
 * expression.
 */
export function parseCalendar(text: string): Calendar | undefined {
  const words = text.split(/ +/);
  const last = words.at(-1)!;
  const zone = words.length > 1 && isZone(last) ? last : undefined;
  if (zone) words.pop();
  const isShort = words.length === 1 && Object.hasOwn(shorthands, words[0].toLowerCase());
  const rest = isShort ? shorthands[words[0].toLowerCase()].split(" ") : words;
  const weekdays = /^[a-z]/i.test(rest[0]) ? readWeekdays(rest.shift()!) : "all";
  const date = rest[0]?.includes(":") ? undefined : rest.shift();
  const time = rest.shift();
  if (weekdays === undefined || rest.length > 0) return undefined;
  const [day, hour] = [readDate(date), readTime(time)];
  if (!day || !hour) return undefined;
  return { ...(weekdays !== "all" && { weekdays }), ...day, ...hour, ...(zone && { zone }) };
}

/** Whether a word is a time zone name. The check is case-sensitive, like the host's zone files. */
export function isZone(word: string): boolean {
  const found = zoneNamed(word);
  return found === word || /^utc$/i.test(word);
}

/** Looks up a time zone case-insensitively. Returns `undefined` if the zone does not exist. */
export function zoneNamed(word: string): string | undefined {
  if (!/^[A-Za-z][A-Za-z0-9_+/-]*$/.test(word)) return undefined;
  try {
    const { timeZone } = new Intl.DateTimeFormat("en", { timeZone: word }).resolvedOptions();
    // `Intl` may resolve an old zone name to its successor, so keep the given name in that case.
    return timeZone.toLowerCase() === word.toLowerCase() ? timeZone : word;
  } catch {
    return undefined;
  }
}

function readWeekdays(word: string): ReadonlySet<number> | undefined {
  const found = new Set<number>();
  for (const part of word.split(",")) {
    const [first, last = first, ...more] = part.split(/\.\.|-/).map(weekday);
    if (first === undefined || last === undefined || more.length > 0) return undefined;
    // The week begins on Monday.
    const [from, to] = [(first + 6) % 7, (last + 6) % 7];
    if (from > to) return undefined;
    for (let day = from; day <= to; day++) found.add((day + 1) % 7);
  }
  return found;
}

function weekday(name: string): number | undefined {
  const lower = name.toLowerCase();
  const at = Math.max(dayNames.indexOf(lower), wholeDayNames.indexOf(lower));
  return at < 0 ? undefined : at;
}

type Day = Pick<Calendar, "years" | "months" | "days" | "isFromEnd">;

function readDate(text = "*-*-*"): Day | undefined {
  const [, year = "*", month, mark, day] = /^(?:([^-~]+)-)?([^-~]+)([-~])([^-~]+)$/.exec(text) ??
    [];
  if (month === undefined) return undefined;
  const [years, months] = [readField(year, 0, lastYear), readField(month, 1, 12)];
  const days = readField(day, 1, 31);
  if (years === null || months === null || days === null) return undefined;
  return { years: years?.map(wholeYears), months, days, isFromEnd: mark === "~" };
}

function wholeYears({ from, to, step }: Span): Span {
  const whole = (year: number) => year < 70 ? year + 2_000 : year < 100 ? year + 1_900 : year;
  return { from: whole(from), ...(to !== undefined && { to: whole(to) }), ...(step && { step }) };
}

type Time = Pick<Calendar, "hours" | "minutes" | "seconds">;

function readTime(text = "00:00:00"): Time | undefined {
  const [hour, minute, second, ...more] = text.split(":");
  if (minute === undefined || more.length > 0) return undefined;
  const hours = readField(hour, 0, 23);
  const minutes = readField(minute, 0, 59);
  const seconds = second === undefined ? zero : readField(second, 0, 59.999_999);
  if (hours === null || minutes === null || seconds === null) return undefined;
  return { hours, minutes, seconds };
}

/** Parses `*`, `5`, `1,15`, `9..17` or `0/15`. Returns `null` if the text is invalid. */
function readField(text: string, min: number, max: number): Field | null {
  if (text === "*") return undefined;
  const number = max % 1 === 0 ? "\\d+" : "\\d+(?:\\.\\d{1,6})?";
  const form = new RegExp(`^(${number})(?:\\.\\.(${number}))?(?:/(${number}))?$`);
  const spans: Span[] = [];
  for (const part of text.split(",")) {
    const [, first, last, every] = form.exec(part) ?? [];
    if (first === undefined) return null;
    const from = Number(first);
    const to = last === undefined ? undefined : Number(last);
    const step = every === undefined ? undefined : Number(every);
    if (from < min || from > max) return null;
    if (to !== undefined && (to > max || to < from)) return null;
    // Like systemd, reject a repetition that matches only once. Also reject intervals below one second, the accuracy of
    // the timers.
    if (step !== undefined && (step < 1 || from + step > max)) return null;
    spans.push({ from, ...(to !== undefined && { to }), ...(step !== undefined && { step }) });
  }
  return spans;
}
