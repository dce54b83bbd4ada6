import { fail, formatBytes } from "../../base/mod.ts";
import type { Draft } from "./draft.ts";
import type { Commented } from "./place_comments.ts";
import { secretLabel, type SecretNames } from "./secrets.ts";

/** Bounds on what is imported: people write kilobytes by hand. */
export const limits = {
  /** Of each file. */
  bytesMax: 1024 * 1024,
  /** Of each file. */
  aliasesMax: 10_000,
  /** Values of all files together, counted again at each alias. */
  valuesMax: 200_000,
  /** Files that are included by others. */
  filesMax: 100,
} as const;

/** The files that an import may look at. Paths are as the user gave them, or beside those. */
export interface ImportFiles {
  /** Returns what a file holds; nothing where there is no such file. */
  read(path: string): Promise<Uint8Array | undefined>;
  kind(path: string): Promise<"file" | "directory" | undefined>;
  /** Whether only its owner can read a file. */
  isPrivate?(path: string): Promise<boolean>;
  /** Returns the names in a folder; none where there is no such folder. */
  list(path: string): Promise<readonly string[]>;
  /** Returns the whole path of a relative one. */
  absolute(path: string): string;
}

/** What is asked of an import. */
export interface ImportOptions {
  /** The service's name, for directories and secrets. The imported files say it where absent. */
  readonly project?: string;
  /** The whole path of the folder that the template will be in: files that come with it are named from there. */
  readonly folder: string;
  /** The file with values of variables; `.env` beside the first file where absent. */
  readonly env?: string;
  /** Names of variables whose values are in secrets, and the names of these. */
  readonly secrets: ReadonlyMap<string, string>;
  /** Whether directories stay where they are, beside the imported file. */
  readonly inPlace: boolean;
}

/** What an import has made. */
export interface Drafted {
  readonly project: string;
  readonly draft: Draft;
  readonly texts: readonly Commented[];
  readonly secrets: SecretNames;
}

/** Returns the name of a service for a text such as the name of a folder. */
export function projectName(text: string): string {
  return secretLabel(text) || "service";
}

/** Whether bytes are text: no text has a zero byte. */
export function isTextFile(bytes: Uint8Array): boolean {
  return !bytes.includes(0);
}

/** Returns the text of a file that has to be there, with line feeds alone and without a byte order mark. */
export async function readText(files: ImportFiles, path: string): Promise<string> {
  const what = `Cannot import "${path}"`;
  const kind = await files.kind(path);
  if (kind === "directory") {
    const inside = (await files.list(path)).filter((name) => importable.test(name));
    fail("IMPORT_FILE", {
      what,
      why: "It is a folder",
      fix: inside.length > 0
        ? `Name a file in it: khutulun import ${path.replace(/\/+$/, "")}/${inside[0]}`
        : "Name a compose file, a quadlet or a unit",
    });
  }
  const bytes = kind && await files.read(path);
  if (!bytes) fail("IMPORT_FILE", { what, why: "There is no such file", fix: "Check the path" });
  if (bytes.length > limits.bytesMax) {
    fail("IMPORT_LIMIT", {
      what,
      why: `It has ${formatBytes(bytes.length)}, and ${formatBytes(limits.bytesMax)} are read`,
      fix: "Check that it is the right file, or split it",
    });
  }
  return textOf(bytes, what);
}

const importable = /^(docker-)?compose[\w.-]*\.ya?ml$|\.(container|pod|service|timer)$/;

function textOf(bytes: Uint8Array, what: string): string {
  const isWide = (bytes[0] === 0xff && bytes[1] === 0xfe) ||
    (bytes[0] === 0xfe && bytes[1] === 0xff);
  if (!isTextFile(bytes) && !isWide) {
    fail("IMPORT_FILE", {
      what,
      why: "It is no text: it has zero bytes",
      fix: "Name a compose file, a quadlet or a unit",
    });
  }
  const encoding = !isWide ? "utf-8" : bytes[0] === 0xff ? "utf-16le" : "utf-16be";
  let text: string;
  try {
    text = new TextDecoder(encoding, { fatal: true }).decode(bytes);
  } catch {
    fail("IMPORT_FILE", { what, why: "It is not in UTF-8", fix: "Save it as UTF-8" });
  }
  if (text.trim() === "") {
    fail("IMPORT_FILE", { what, why: "It is empty", fix: "Check that it was saved" });
  }
  return text.replaceAll(/\r\n?/g, "\n");
}
