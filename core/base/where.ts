/** A position in a text file. Lines and columns start at 1, and columns count UTF-16 code units. */
export interface SourcePosition {
  /** The file name as the user gave it, or the path inside a package. */
  readonly file: string;
  readonly line: number;
  readonly column: number;
  readonly endLine?: number;
  readonly endColumn?: number;
}

/** The location of a problem: a position in a file, an operation on a host, or both. */
export interface Where {
  readonly position?: SourcePosition;
  /** The element's path inside its document: `node_templates.web.requirements[0].host`. */
  readonly path?: string;
  readonly host?: string;
  /** The instance, plugin, file or command that the problem concerns. */
  readonly subject?: string;
  /** All affected instances, if there are several. */
  readonly subjects?: readonly string[];
}

/** Formats a position as `file:line:column`. */
export function formatPosition(position: SourcePosition): string {
  return `${position.file}:${position.line}:${position.column}`;
}

/** Formats the location of a problem, starting with the most precise part. */
export function formatWhere(where: Where): string {
  const parts: string[] = [];
  if (where.position) parts.push(formatPosition(where.position));
  if (where.host) parts.push(`host ${where.host}`);
  if (where.subject) parts.push(where.subject);
  if (parts.length === 0 && where.path) parts.push(where.path);
  return parts.join(": ");
}
