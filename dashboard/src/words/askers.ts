/**
 * Formats the author of a change as a suffix, such as " by laptop", or " on alpha" if only the host is known. Returns
 * an empty string for the local administrator.
 */
export function formatAuthor(by: string | undefined): string {
  if (!by || by === "admin:local") return "";
  const [role, ...name] = by.split(":");
  return name.length === 0 ? ` on ${by}` : ` by ${role === "admin" ? name.join(":") : by}`;
}
