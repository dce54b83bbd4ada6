/** An error in a Jinja file. */
export interface TemplateFault {
  readonly why: string;
  /** The line and column start at 1, and are absent if unknown. */
  readonly line?: number;
  readonly column?: number;
}

/**
 * Matches the caret line under the error position in minijinja's report. Source lines cannot match, because they have
 * line numbers.
 */
const marked = /^ {5}i ( *)(\^+)/m;

/** Condenses minijinja's multi-line error report to one sentence, with the position and the failing expression. */
export function readFault(message: string, text: string): TemplateFault {
  const [, summary, number] = /^(.*?)(?: \(in <string>:(\d+)\))?$/m.exec(message)!;
  if (number === undefined) return { why: summary };
  const line = Number(number);
  const [, before, under] = marked.exec(message) ?? [];
  if (before === undefined) return { why: sentence(summary), line };
  const source = text.split("\n")[line - 1] ?? "";
  const start = startOfExpression(source, before.length);
  const expression = source.slice(start, before.length + under.length);
  return { why: sentence(summary, expression), line, column: start + 1 };
}

/** Extends the marked range to the start of the expression: for `each.address`, minijinja marks only the last part. */
function startOfExpression(source: string, at: number): number {
  return at - /[\w.\]['"]*$/.exec(source.slice(0, at))![0].length;
}

function sentence(summary: string, expression = ""): string {
  if (summary === "undefined value") return `"${expression}" is undefined`;
  if (/^engine ran out of fuel/.test(summary)) {
    return "It takes too many steps: a loop runs too often";
  }
  const isComplete = summary.includes(":") || expression === "";
  const text = isComplete ? summary : `${summary} "${expression}"`;
  return text.charAt(0).toUpperCase() + text.slice(1);
}
