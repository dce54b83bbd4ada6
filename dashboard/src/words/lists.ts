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
