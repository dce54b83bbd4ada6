import type { Files } from "../../../../ports/mod.ts";
import type { AttachCommand } from "../../../runtime/members/attach.ts";

const newline = 0x0a;
const partBytes = 64 * 1024;
/** So much of a file is looked through for its last lines. */
const lookedThroughBytesMax = 64 * 1024 * 1024;

/**
 * Where a log is shown by `tail`, it is a file: then the command begins at a byte that is known, so that places in it are too.
 * That is the place up to which it was read, or else the last `lines` lines.
 */
export async function fromPlaceInFile(
  files: Pick<Files, "readPart" | "stat">,
  command: AttachCommand,
  lines: number,
): Promise<AttachCommand> {
  const { argv, log } = command;
  const path = argv.at(-1)!;
  if (argv[0] !== "tail" || argv.at(-2) !== "--" || command.lines) return command;
  const sizeBytes = (await files.stat(path))?.sizeBytes ?? 0;
  const after = log?.after && "bytes" in log.after ? log.after.bytes : undefined;
  // A file that is shorter now was replaced; of one that was not there, nothing was read.
  const fromBytes = after !== undefined
    ? after > sizeBytes ? 0 : after
    : log?.after
    ? 0
    : await startOfLast(files, path, sizeBytes, lines);
  const follow = argv.includes("-F") ? ["-F"] : [];
  return {
    ...command,
    argv: ["tail", "-c", `+${fromBytes + 1}`, ...follow, "--", path],
    file: { fromBytes, sizeBytes },
  };
}

/** Returns where the last lines of a file begin. */
async function startOfLast(
  files: Pick<Files, "readPart">,
  path: string,
  sizeBytes: number,
  lines: number,
): Promise<number> {
  if (lines === 0) return sizeBytes;
  let left = lines;
  // What ends the last line begins none.
  for (let end = sizeBytes - 1; end > 0;) {
    const from = Math.max(0, end - partBytes);
    const part = await files.readPart(path, from, end - from);
    for (let at = part.length; at > 0;) {
      at = part.lastIndexOf(newline, at - 1);
      if (at >= 0 && --left === 0) return from + at + 1;
    }
    if (sizeBytes - from >= lookedThroughBytesMax) return from;
    end = from;
  }
  return 0;
}
