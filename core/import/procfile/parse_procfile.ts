/** Parses a Procfile, in which each line is `NAME: COMMAND`, a comment or empty. */
import { fail } from "../../base/mod.ts";
import type { Comment } from "../../yaml/mod.ts";
import type { SourceLine } from "../draft/mod.ts";
import { type Command, convertCommand } from "./shell_command.ts";

export interface ProcessType {
  /** In lower case. */
  readonly name: string;
  readonly command: Command;
  readonly at: SourceLine;
}

export interface Procfile {
  readonly processes: readonly ProcessType[];
  readonly comments: readonly Comment[];
}

const example = "Write NAME: COMMAND on one line, such as web: gunicorn app:app";

/** Throws a `ProblemError` for the first invalid line. */
export function parseProcfile(file: string, text: string): Procfile {
  const processes = new Map<string, ProcessType>();
  const comments: Comment[] = [];
  for (const [index, row] of text.split("\n").map((row) => row.trim()).entries()) {
    const at = { file, line: index + 1 };
    if (/^(#|\/\/|$)/.test(row)) {
      const text = row.replace(/^(#+|\/\/)\s*/, "");
      if (text !== "") comments.push({ line: at.line, text, isAlone: true });
      continue;
    }
    const [, given, line] = /^([\p{L}\p{N}_.-]+)\s*:\s*(.*)$/su.exec(row) ??
      reject(at, "The line does not start with a process name and a colon", example);
    const name = given.toLowerCase();
    const earlier = processes.get(name);
    if (earlier) {
      const why = `The process "${name}" is already defined in line ${earlier.at.line}`;
      reject(at, why, "Rename or remove one of the two lines");
    }
    const command = convertCommand(line);
    if ("error" in command) reject(at, `The command of "${name}" ${command.error}`, example);
    processes.set(name, { name, command, at });
  }
  if (processes.size === 0) reject({ file, line: 1 }, "It defines no process", example);
  return { processes: [...processes.values()], comments };
}

function reject(at: SourceLine, why: string, fix: string): never {
  fail("IMPORT_FORM", {
    what: `Cannot import "${at.file}"`,
    where: { position: { ...at, column: 1 } },
    why,
    fix,
  });
}
