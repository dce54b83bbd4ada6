/** Parsers for Compose's scalar types. Each returns `undefined` if the text is invalid. */
import { Float, parseIp } from "../../../base/mod.ts";

const int64Max = 2n ** 63n - 1n;

export function parseBoolean(text: string): boolean | undefined {
  if (/^(true|yes|y|on)$/i.test(text)) return true;
  return /^(false|no|n|off)$/i.test(text) ? false : undefined;
}

export function parseInteger(text: string): bigint | undefined {
  if (!/^[-+]?\d{1,40}$/.test(text)) return undefined;
  const value = BigInt(text);
  return value >= -int64Max - 1n && value <= int64Max ? value : undefined;
}

/** Compose stores fractions with single precision. Returns the shortest decimal number for the stored value. */
export function parseSingle(text: string): Float | undefined {
  const single = Math.fround(parseFloating(text)?.value ?? NaN);
  if (!Number.isFinite(single)) return undefined;
  let digits = 1;
  while (Math.fround(Number(single.toPrecision(digits))) !== single) digits++;
  return new Float(Number(single.toPrecision(digits)));
}

function parseFloating(text: string): Float | undefined {
  const isNumber = /^[-+]?(\d+(\.\d*)?|\.\d+)(e[-+]?\d+)?$/i.test(text);
  return isNumber && Number.isFinite(Number(text)) ? new Float(Number(text)) : undefined;
}

/** Converts a size such as `1.5g` or `512 MiB` to a number of bytes. All units are powers of 1024. */
export function parseSize(text: string): bigint | undefined {
  const integer = parseInteger(text);
  if (integer !== undefined) return integer;
  const [, number = "", unit] = /^(\S*[\d.]) ?(?:([kmgtp])(?:i?b)?|b)?$/i.exec(text) ?? [];
  const size = parseFloating(number)?.value;
  if (size === undefined || size < 0) return undefined;
  const bytes = size * 1024 ** (unit ? "kmgtp".indexOf(unit.toLowerCase()) + 1 : 0);
  return bytes < int64Max ? BigInt(Math.trunc(bytes)) : undefined;
}

const second = 1_000_000_000n;
const nanoseconds: Readonly<Record<string, bigint>> = {
  ...{ ns: 1n, us: 1000n, "\u00b5s": 1000n, "\u03bcs": 1000n, ms: 1_000_000n, s: second },
  ...{ m: 60n * second, h: 3600n * second, d: 86_400n * second, w: 604_800n * second },
};

/** Rewrites a duration in the form that Compose prints: `90s` becomes `1m30s`, and `1d` becomes `24h0m0s`. */
export function normalizeDuration(text: string): string | undefined {
  const unsigned = text.replace(/^[-+]/, "");
  if (unsigned === "0") return "0s";
  const parts = [...unsigned.matchAll(/(?=\.?\d)(\d*)(\.\d*)?([nu\u00b5\u03bcm]?s|[mhdw])/gy)];
  if (parts.length === 0 || parts.map(([whole]) => whole).join("") !== unsigned) return undefined;
  let total = 0n;
  for (const [, whole, fraction = ".", unit] of parts) {
    const digits = fraction.slice(1, 19);
    const scale = Number(nanoseconds[unit]) / 10 ** digits.length;
    total += BigInt(whole) * nanoseconds[unit] + BigInt(Math.trunc(Number(digits) * scale));
  }
  if (total > int64Max) return undefined;
  return (text[0] === "-" && total > 0n ? "-" : "") + formatDuration(total);
}

function formatDuration(total: bigint): string {
  if (total === 0n) return "0s";
  if (total < 1000n) return `${total}ns`;
  if (total < 1_000_000n) return `${decimal(total, 3)}\u00b5s`;
  if (total < second) return `${decimal(total, 6)}ms`;
  const minutes = total / nanoseconds.m;
  const hours = minutes >= 60n ? `${minutes / 60n}h` : "";
  return `${hours}${minutes > 0n ? `${minutes % 60n}m` : ""}${decimal(total % nanoseconds.m, 9)}s`;
}

/** Formats `value / 10^places` without trailing zeros. */
function decimal(value: bigint, places: number): string {
  const digits = String(value).padStart(places + 1, "0");
  return `${digits.slice(0, -places)}.${digits.slice(-places)}`.replace(/\.?0*$/, "");
}

const timestamp =
  /^(\d{4})-(\d\d?)-(\d\d?)(?:([Tt]| +)(\d\d?):(\d\d?):(\d\d?)(\.\d+)?(Z|[-+]\d\d:\d\d)?)?$/;

/** Rewrites an unquoted YAML date as Compose passes it to a container: `2024-01-02 00:00:00 +0000 UTC`. */
export function formatDate(text: string): string | undefined {
  const [, year, month, day, separator = " ", hour, minute, second, fraction = "", zone] =
    timestamp.exec(text) ?? [];
  if (!year || separator.startsWith(" ") === (zone !== undefined)) return undefined;
  const pad = (digits = "0"): string => digits.padStart(2, "0");
  const date = `${year}-${pad(month)}-${pad(day)}`;
  const time = [hour, minute, second].map(pad).join(":");
  if (!new Date(`${date}T${time}Z`).toJSON()?.startsWith(`${date}T${time}`)) return undefined;
  const offset = /[1-9]/.test(zone ?? "") ? zone.replace(":", "") : undefined;
  const digits = fraction.slice(0, 10).replace(/\.?0*$/, "");
  return `${date} ${time}${digits} ${offset ?? "+0000"} ${offset ?? "UTC"}`;
}

export function isIpAddress(text: string): boolean {
  return !text.includes("%") && parseIp(text).length > 0;
}
