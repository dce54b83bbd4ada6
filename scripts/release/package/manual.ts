/** Generates the manual page khutulun(1) from `docs/cli.md`. */

/** Converts Markdown to man(7) format. `date` is printed in the footer. */
export function manualPage(
  markdown: string,
  { version, date }: { readonly version: string; readonly date: string },
): string {
  const lines = [
    `.TH KHUTULUN 1 ${date} "khutulun ${version}"`,
    ".SH NAME",
    String.raw`khutulun \- run services of containers and processes on a cluster of machines`,
    ".SH SYNOPSIS",
    String.raw`\fBkhutulun\fR [\fB\-\-context\fR \fINAME\fR] \fINOUN VERB\fR [\fIARGUMENT\fR...]`,
    ".SH DESCRIPTION",
  ];
  const blocks = markdown.trim().split(/\n{2,}/).filter((each) => !each.startsWith("# "));
  for (const block of blocks) lines.push(...blockLines(block));
  return `${lines.join("\n")}\n`;
}

function blockLines(block: string): string[] {
  const heading = block.match(/^(##+) (.*)$/);
  if (heading?.[1] === "##") return [`.SH ${escape(heading[2].toUpperCase())}`];
  if (heading) return [`.SS ${inline(heading[2])}`];
  if (block.startsWith("|")) return tableLines(block);
  if (block.startsWith("```")) return exampleLines(block.split("\n").slice(1, -1));
  if (block.startsWith("    ")) {
    return exampleLines(block.split("\n").map((line) => line.slice(4)));
  }
  if (block.startsWith("- ")) {
    return block.split(/\n(?=- )/).flatMap((item) => [
      String.raw`.IP \(bu 2`,
      text(item.slice(2)),
    ]);
  }
  return [".PP", text(block)];
}

/**
 * Converts each table row to a paragraph tagged with the first cell, because a terminal is too narrow for columns of
 * prose.
 */
function tableLines(block: string): string[] {
  const [header, , ...rows] = block.split("\n").map((row) =>
    row.split(/(?<!\\)\|/).slice(1, -1).map((cell) => cell.trim().replaceAll("\\|", "|"))
  );
  return rows.flatMap(([first, ...others]) => [
    ".TP",
    text(first),
    ...others.flatMap((cell, at) => {
      if (cell === "") return [];
      return at === 0 ? [text(cell)] : [".br", text(`${header[at + 1]}: ${cell}`)];
    }),
  ]);
}

function exampleLines(lines: readonly string[]): string[] {
  return [".PP", ".RS 4", ".nf", ...lines.map((line) => guard(escape(line))), ".fi", ".RE"];
}

function text(markdown: string): string {
  return guard(inline(markdown.replaceAll(/\s*\n\s*/g, " ")));
}

/** Converts inline Markdown: code and strong text become bold, emphasis becomes italic, and a link becomes its text. */
function inline(markdown: string): string {
  return markdown.split(/(`[^`]+`)/).map((part) => {
    if (part.startsWith("`")) return String.raw`\fB${escape(part.slice(1, -1))}\fR`;
    return escape(part.replaceAll(/\[([^\]]*)\]\([^)]*\)/g, "$1"))
      .replaceAll(/\*\*(.+?)\*\*/g, String.raw`\fB$1\fR`)
      .replaceAll(/(?<!\w)_(.+?)_(?!\w)/g, String.raw`\fI$1\fR`);
  }).join("");
}

function escape(words: string): string {
  return words.replaceAll("\\", String.raw`\e`).replaceAll("-", String.raw`\-`);
}

/** Escapes a leading `.` or `'`, which roff would interpret as a request. */
function guard(line: string): string {
  return /^[.']/.test(line) ? String.raw`\&${line}` : line;
}
