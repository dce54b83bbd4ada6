/** Formats a duration for a unit file, such as `90s` or `1500ms`. */
export function timeSpan(milliseconds: i64): string {
  return milliseconds % 1000 == 0 ? `${milliseconds / 1000}s` : `${milliseconds}ms`;
}

/**
 * Parses a directive that `timeSpan` formatted, in milliseconds. Returns `otherwise` if the unit lacks the directive.
 */
export function timeIn(text: string, directive: string, otherwise: i64): i64 {
  const lines = text.split("\n");
  for (let i = 0; i < lines.length; i++) {
    if (!lines[i].startsWith(`${directive}=`)) continue;
    const value = lines[i].substring(directive.length + 1);
    if (value.endsWith("ms")) return I64.parseInt(value.substring(0, value.length - 2));
    if (value.endsWith("s")) return I64.parseInt(value.substring(0, value.length - 1)) * 1000;
  }
  return otherwise;
}
