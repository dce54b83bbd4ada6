/** Formats numbers in the browser's locale, but with Latin digits to match the rest of the page. */
const plain = new Intl.NumberFormat(undefined, { numberingSystem: "latn" });

const first = ["No", "One", "Two", "Three", "Four", "Five", "Six", "Seven", "Eight", "Nine"];

/** Formats a number with thousands separators: `6,912`. */
export function formatNumber(value: number): string {
  return plain.format(value);
}

/** Spells out a number below ten for the start of a sentence: `One`, `Nine`, `10`. */
export function spellNumber(value: number): string {
  return first[value] ?? formatNumber(value);
}

/** Formats a count with a singular or plural noun: `1 host`, `300 hosts`. */
export function formatCount(value: number, one: string, many = `${one}s`): string {
  return `${formatNumber(value)} ${value === 1 ? one : many}`;
}

/** Formats a fraction as a percentage: `91 %`. */
export function formatPercent(part: number): string {
  return `${Math.round(part * 100)}\u202f%`;
}

/** Formats a process count: `7 of 9 processes running`, or `9 processes running` if all are ready. */
export function formatProcessCount(ready: number, wanted: number): string {
  const many = formatCount(wanted, "process", "processes");
  if (ready < wanted) return `${formatNumber(ready)} of ${many} running`;
  return `${many} running`;
}
