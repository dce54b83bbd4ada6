import { shellQuote } from "../../../core/base/mod.ts";

/** Formats a list as `api, web and queue`. Items after the first `most` are replaced by a count. */
export function formatList(words: readonly string[], most = 3): string {
  if (words.length > most) {
    return `${words.slice(0, most).join(", ")} and ${words.length - most} more`;
  }
  return words.length < 2 ? words.join("") : `${words.slice(0, -1).join(", ")} and ${words.at(-1)}`;
}

/**
 * Adds a missing full stop to a message, unless the message contains a command, with which the full stop would be
 * copied.
 */
export function sentence(text: string): string {
  const trimmed = text.trim();
  const isEnded = trimmed === "" || ".!?:…".includes(trimmed.at(-1)!);
  return isEnded || trimmed.includes("khutulun ") ? trimmed : `${trimmed}.`;
}

export function capitalize(text: string): string {
  return text.slice(0, 1).toUpperCase() + text.slice(1);
}

/**
 * Formats the author of a change as a suffix, such as " by laptop", or " on alpha" if only the host is known. Returns
 * an empty string for the local administrator.
 */
export function formatAuthor(by: string | undefined): string {
  if (!by || by === "admin:local") return "";
  const [role, ...name] = by.split(":");
  return name.length === 0 ? ` on ${by}` : ` by ${role === "admin" ? name.join(":") : by}`;
}

/** Returns a `khutulun` command line, quoted for a shell. */
export function command(...words: readonly string[]): string {
  return ["khutulun", ...words].map(shellQuote).join(" ");
}
