/**
 * Converts a page of the manual into scenario entries (`lab> follow PAGE`), so that the lab runs the page as printed.
 *
 * A `console` block contains commands (`h1# …`), each followed by its expected output, which may include blank lines.
 * HTML comments describe the reader's other actions:
 *
 *     <!-- lab: save app/main.py on h1 -->    the next block is a file, relative to root's home directory
 *     <!-- lab: within 60s -->                the commands of the next block are retried
 *     <!-- lab: exit 1 -->                    the commands of the next block exit with this code
 *     <!-- lab: figures vary -->              the next block's output may have other hosts, times and sizes, and progress lines
 *     <!-- lab: kill h2 -->                   any action of a `lab>` line
 *
 * A block that is neither `console` nor a saved file is an error, so that no part of the page stays untested.
 */
import { dirname } from "node:path";
import { type CommandEntry, type Entry, labEntry } from "./transcript.ts";

/** A prompt that the lab does not support, such as `$ ` or `nas# `. */
const otherPrompt = /^(\w*\$|\w+#) /;

const figure = /\bh[1-5]\b|\b[\d.]+(m?s| [kM]B| bytes)\b/g;

/** The settings that comments have made for the next block. */
interface BlockOptions {
  file?: { readonly path: string; readonly host: string };
  withinMs?: number;
  exit?: number;
  figuresVary?: boolean;
}

/** `page` is the page's path, for error messages. A syntax error names its line number. */
export function parsePage(page: string, text: string): Entry[] {
  const lines = text.split("\n");
  const entries: Entry[] = [];
  let options: BlockOptions = {};
  for (let at = 0; at < lines.length; at++) {
    const line = at + 1;
    const comment = lines[at].match(/^ *<!-- lab: (.*) -->$/)?.[1];
    if (comment) {
      const [, action, host] = comment.match(/^(\w+) (h[1-5])$/) ?? [];
      if (action) entries.push(labEntry(line, action, host));
      else Object.assign(options, readOption(line, comment));
    }
    const [, indent, language] = lines[at].match(/^( *)```(.*)$/) ?? [];
    if (language === undefined) continue;
    const end = lines.indexOf(`${indent}\`\`\``, at + 1);
    if (end < 0) throw new Error(`Line ${line}: the block is not closed`);
    const block = lines.slice(at + 1, end).map((each) => each.slice(indent.length));
    if (options.file) entries.push(saveEntry(line, options.file, block));
    else if (language === "console") entries.push(...readCommands(line + 1, block, options));
    else {throw new Error(
        `Line ${line}: expected "<!-- lab: save PATH on HOST -->" before the block`,
      );}
    options = {};
    at = end;
  }
  return entries.map((entry) => ({ ...entry, page }));
}

/**
 * Imitates copy and paste: replaces an abbreviated word in a command, such as `kht1_…`, with the last word in `output`
 * that has the same prefix.
 */
export function pasteFromOutput(command: string, output: string): string {
  return command.replace(/(?<= )(\w+)…(?= |$)/g, (word, prefix: string) => {
    const found = output.split(/\s+/).findLast((each) => each.startsWith(prefix));
    if (!found) throw new Error(`No earlier command has printed a word that matches "${word}"`);
    return found;
  });
}

function readOption(line: number, comment: string): BlockOptions {
  const [, path, host] = comment.match(/^save ([\w./-]+) on (h[1-5])$/) ?? [];
  if (path) return { file: { path, host } };
  if (comment === "figures vary") return { figuresVary: true };
  const seconds = comment.match(/^within (\d+)s$/)?.[1];
  if (seconds) return { withinMs: Number(seconds) * 1000 };
  const exit = comment.match(/^exit (\d+)$/)?.[1];
  if (exit) return { exit: Number(exit) };
  throw new Error(`Line ${line}: unknown comment "lab: ${comment}"`);
}

function saveEntry(
  line: number,
  { path, host }: NonNullable<BlockOptions["file"]>,
  block: readonly string[],
): CommandEntry {
  const command = [`mkdir -p ${dirname(path)} && cat > ${path} <<'=end='`, ...block, "=end="];
  const expected = { exit: 0 };
  return { kind: "typed", line, host, account: "root", command: command.join("\n"), expected };
}

function readCommands(
  firstLine: number,
  block: readonly string[],
  { withinMs, exit = 0, figuresVary }: BlockOptions,
): CommandEntry[] {
  const commands: { line: number; host: string; command: string; output: string[] }[] = [];
  for (const [index, text] of block.entries()) {
    const line = firstLine + index;
    const [, host, command] = text.match(/^(h[1-5])# (.*)$/) ?? [];
    if (host) commands.push({ line, host, command, output: [] });
    else if (commands.length > 0 && !otherPrompt.test(text)) commands.at(-1)!.output.push(text);
    else throw new Error(`Line ${line}: expected a prompt such as "h1# "`);
  }
  return commands.map(({ output, ...typed }) => {
    const lines = output.slice(0, output.findLastIndex((each) => each !== "") + 1).flatMap((each) =>
      figuresVary ? ["…", each.replace(figure, "…")] : each
    );
    const expected = { exit, lines: lines.length > 0 ? lines : undefined };
    return { kind: "typed", account: "root", ...typed, withinMs, expected };
  });
}
