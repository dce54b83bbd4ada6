import { fail, formatBytes } from "../../base/mod.ts";
import type { Draft } from "./draft.ts";
import type { CommentedFile } from "./place_comments.ts";
import { secretLabel, type SecretNames } from "./secrets.ts";

/** Size limits for imported files. Hand-written files are far smaller. */
export const limits = {
  /** Per file. */
  bytesMax: 1024 * 1024,
  /** YAML aliases per file. */
  aliasesMax: 10_000,
  /** YAML values in all files together, after aliases are expanded. */
  valuesMax: 200_000,
  /** Files in total, counting included files. */
  filesMax: 100,
} as const;

/** Read-only file access for an import. Paths are those that the user gave, or are derived from them. */
export interface ImportFiles {
  /** Returns a file's bytes, or `undefined` if the file does not exist. */
  read(path: string): Promise<Uint8Array | undefined>;
  kind(path: string): Promise<"file" | "directory" | undefined>;
  /** Whether only the owner can read a file. */
  isPrivate?(path: string): Promise<boolean>;
  /** Returns the size of a file, so that a large file need not be read. */
  sizeBytes?(path: string): Promise<number>;
  /** Lists a folder. Returns an empty array if the folder does not exist. */
  list(path: string): Promise<readonly string[]>;
  /** Resolves a relative path to an absolute one. */
  absolute(path: string): string;
}

export interface ImportOptions {
  /** The service name, used to name directories and secrets. By default it is derived from the imported files. */
  readonly project?: string;
  /** The absolute path of the template's folder. Artifact paths are written relative to it. */
  readonly folder: string;
  /** The file with variable values. Defaults to `.env` next to the first file. */
  readonly env?: string;
  /** The files with variable values, as with `docker compose --env-file`. They are read after `env`. */
  readonly envFiles?: readonly string[];
  /** The variables of the user's shell, which take precedence over env files. */
  readonly environment?: ReadonlyMap<string, string>;
  /** The Compose profiles to activate. */
  readonly profiles?: readonly string[];
  /** Treat a missing env file as a note, and a required variable without a value as a required input. */
  readonly allowMissing?: boolean;
  /** Called with the name of each variable that a compose project looks up. */
  readonly onVariable?: (name: string) => void;
  /** Leave out comments and notes, so that the template does not depend on them or on the working directory. */
  readonly omitComments?: boolean;
  /** Maps variable names to the secrets that hold their values. */
  readonly secrets: ReadonlyMap<string, string>;
  /** Returns the name of the folder below `/srv` and `/mnt`. Called only if a path needs it. The default is the project's name. */
  readonly dataFolder?: () => string;
  /** Returns the writable mounts of the deployed service. Called only if the conversion of a mount depends on them. */
  readonly deployedMounts?: () => Promise<readonly DeployedMount[]>;
  /** Choose the settings that a confined namespace allows. */
  readonly isConfined?: boolean;
  /** Keep data directories at their current paths instead of moving them to `/srv`. */
  readonly inPlace: boolean;
}

/** A writable mount of a directory in a deployed service. */
export interface DeployedMount {
  /** The node of the directory, and its host path. A volume has no path. */
  readonly directory: string;
  readonly path?: string;
  /** The node of the container, and the mount point. */
  readonly container: string;
  readonly inside: string;
  /** The template's files below the mount point. `name` is relative to `inside`, and `source` is an artifact's file. */
  readonly files: readonly { readonly name: string; readonly source?: string }[];
}

/** The result of a format's importer, before the template is written. */
export interface DraftResult {
  readonly project: string;
  readonly draft: Draft;
  readonly texts: readonly CommentedFile[];
  readonly secrets: SecretNames;
  /** Set for a Procfile. `envFiles` are the files from which a deploy can read the values of the secrets. */
  readonly procfile?: { readonly envFiles: readonly string[] };
}

/** Derives a valid service name from text such as a folder name. */
export function projectName(text: string): string {
  return secretLabel(text) || "service";
}

/** Whether bytes look like text, which has no zero byte. */
function isTextFile(bytes: Uint8Array): boolean {
  return !bytes.includes(0);
}

/** Reads a required text file, normalising line endings and removing any byte order mark. */
export async function readText(
  files: ImportFiles,
  path: string,
  { allowEmpty = false } = {},
): Promise<string> {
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
      why: `It has ${formatBytes(bytes.length)}, but the limit is ${formatBytes(limits.bytesMax)}`,
      fix: "Check that it is the right file, or split it",
    });
  }
  const text = textOf(bytes, what);
  if (!allowEmpty && text.trim() === "") {
    fail("IMPORT_FILE", { what, why: "It is empty", fix: "Check that it was saved" });
  }
  return text;
}

const importable = /^(docker-)?compose[\w.-]*\.ya?ml$|\.(container|pod|service|timer)$/;

/** Returns the encoding that a byte order mark announces, or else UTF-8. */
export function encodingOf([first, second]: Uint8Array): string {
  if (first === 0xff && second === 0xfe) return "utf-16le";
  return first === 0xfe && second === 0xff ? "utf-16be" : "utf-8";
}

function textOf(bytes: Uint8Array, what: string): string {
  const encoding = encodingOf(bytes);
  if (!isTextFile(bytes) && encoding === "utf-8") {
    fail("IMPORT_FILE", {
      what,
      why: "It is not a text file: it contains NUL bytes",
      fix: "Name a compose file, a quadlet or a unit",
    });
  }
  let text: string;
  try {
    text = new TextDecoder(encoding, { fatal: true }).decode(bytes);
  } catch {
    fail("IMPORT_FILE", { what, why: "It is not in UTF-8", fix: "Save it as UTF-8" });
  }
  return text.replaceAll(/\r\n?/g, "\n");
}
