import { parseCalendar } from "./calendar.ts";

const weekdays = ["Sun", "Mon", "Tue", "Wed", "Thu", "Fri", "Sat", "Sun"];

const macros: Readonly<Record<string, string>> = {
  "@hourly": "hourly",
  "@daily": "daily",
  "@midnight": "daily",
  "@weekly": "weekly",
  "@monthly": "monthly",
  "@yearly": "yearly",
  "@annually": "yearly",
};

/**
 * Converts a crontab schedule (`30 2 * * *`) to a systemd calendar expression. Returns `undefined` if the schedule is
 * invalid or needs more than one expression.
 */
export function fromCrontab(text: string): string | undefined {
  const words = text.trim().split(/\s+/);
  if (words.length === 1) return macros[words[0].toLowerCase()];
  if (words.length !== 5) return undefined;
  const [minute, hour, day, month, weekday] = words;
  // If both day and weekday are given, cron matches either field, but systemd requires both.
  if (day !== "*" && weekday !== "*") return undefined;
  const days = weekday === "*" ? "" : `${weekdaysOf(weekday)} `;
  const date = `*-${fieldOf(month, 1)}-${fieldOf(day, 1)}`;
  const found = `${days}${date} ${fieldOf(hour, 0)}:${fieldOf(minute, 0)}`;
  return parseCalendar(found) && found;
}

/** Converts one crontab field: `*` with a step starts at the smallest value, and ranges use two dots. */
function fieldOf(text: string, min: number): string {
  return text.split(",").map((part) => {
    const [range, step] = part.split("/");
    const each = range === "*" && step ? String(min).padStart(2, "0") : range;
    const padded = each.replaceAll("-", "..").replaceAll(
      /\d+/g,
      (digits) => digits.padStart(2, "0"),
    );
    return step && step !== "1" ? `${padded}/${step}` : range === "*" ? "*" : padded;
  }).join(",");
}

function weekdaysOf(text: string): string {
  const named = text.replaceAll(/[0-7]/g, (digit) => weekdays[Number(digit)]);
  return named.replaceAll("-", "..").replace(/^Sun\.\.(\w+)$/, "Sun,Mon..$1");
}
