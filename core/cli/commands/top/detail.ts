import { type ServiceRef, visibleLine } from "../../../base/mod.ts";
import { type CauseView, type Client, toProblems } from "../../../api/mod.ts";
import { fetchExplanation, formatExplanation } from "../status/why.ts";
import { hangingIndent, wrapText } from "../../render/terminal/wrap.ts";
import type { TopRow } from "./rows.ts";
import { usageLines } from "./usage.ts";

/** Returns the detail view of a row: a service's usage and the output of `why`, or the problem's own text if it concerns no instance. */
export async function fetchDetail(
  client: Client,
  row: TopRow,
  columns: number,
): Promise<readonly string[]> {
  const [usage, lines] = await Promise.all([
    "service" in row ? usageLines(client, row.service.ref, columns) : [],
    linesOf(client, row),
  ]);
  return [...usage, ...lines].flatMap((line) => wrapText(visibleLine(line), columns).split("\n"));
}

async function linesOf(client: Client, row: TopRow): Promise<readonly string[]> {
  const subject = subjectOf(row);
  if (subject === undefined) return "cause" in row ? formatCause(row.cause) : [];
  try {
    const { name, ref: { namespace } } = subject;
    return formatExplanation(
      await fetchExplanation(client, namespace, name),
      (_style, text) => text,
    );
  } catch (error) {
    const [{ code, fix, what, why }] = toProblems(error, "explain it");
    if (code.startsWith("API_")) throw error;
    return [what, why, fix].filter((each) => each !== undefined);
  }
}

function subjectOf(
  row: TopRow,
): { readonly ref: ServiceRef; readonly name: string } | undefined {
  if ("service" in row) return { ref: row.service.ref, name: row.service.ref.service };
  const [first] = row.cause.kind === "host" ? [] : row.cause.failed;
  return first && { ref: first.ref, name: `${first.ref.service}/${first.id}` };
}

function formatCause({ command, fix, reason, title }: CauseView): string[] {
  return [
    title,
    `  ${reason}`,
    ...(fix === undefined ? [] : `fix: ${hangingIndent(fix, 5)}`.split("\n")),
    ...(command === undefined ? [] : [`See: ${command}`]),
  ];
}
