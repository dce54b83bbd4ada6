/**
 * Lowercases the first letter of a sentence so that the sentence can follow a colon. Acronyms such as `NFS` are
 * unchanged.
 */
export function lowerFirst(text: string): string {
  return /^[A-Z][a-z]* /.test(text) ? text[0].toLowerCase() + text.slice(1) : text;
}

/** Turns a clause into the start of a sentence. */
export function upperFirst(text: string): string {
  return text.charAt(0).toUpperCase() + text.slice(1);
}
