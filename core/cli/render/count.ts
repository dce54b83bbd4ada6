const irregularPlurals: Readonly<Record<string, string>> = {
  directory: "directories",
  process: "processes",
};

/** Formats a number with the singular or plural of a noun: `1 day`, `2 days`. */
export function formatCount(count: number, noun: string): string {
  return `${count} ${count === 1 ? noun : irregularPlurals[noun] ?? `${noun}s`}`;
}
