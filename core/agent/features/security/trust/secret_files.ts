import { type Problem, problem, ProblemError } from "../../../../base/mod.ts";
import type { Item } from "../../../../plugin/mod.ts";
import { FileError, type Files, type Processes } from "../../../../ports/mod.ts";
import type { Redactors } from "../../../runtime/context/redactors.ts";
import { secretArgumentsOf } from "../../../services/state/argument_secrets.ts";
import {
  readProvidedValues,
  replacedValuesPath,
  withReplacedValue,
} from "../../../services/state/redaction.ts";
import {
  argumentTextOf,
  literalValuesFile,
  literalValuesText,
  type SecretVariable,
  valuesFile,
  valuesText,
} from "../../../services/state/secret_values.ts";
import {
  secretNamesOf,
  secretPath,
  secretReaderOf,
  secretsDirectory,
  type SecretValue,
  secretValuesOf,
  sourceSecretsOf,
} from "../../../services/state/secrets_read.ts";
import { ReaderFiles } from "./reader_files.ts";

export interface SecretFilesOptions {
  readonly files: Files;
  readonly processes: Processes;
  readonly runtime: string;
  readonly redactors?: Redactors;
  readonly open: (ref: { namespace: string; name: string }) => Promise<Uint8Array>;
}

/**
 * Provides secrets to workloads as private files in the runtime directory, which is cleared at boot. Units and
 * plans have only the paths. The host reads the files at each start for variables and arguments.
 */
export class SecretFiles {
  readonly #options: SecretFilesOptions;
  readonly #files: ReaderFiles;

  constructor(options: SecretFilesOptions) {
    this.#options = options;
    this.#files = new ReaderFiles(options);
  }

  /** Writes or removes the secret files of the items. Returns the problems by item id. */
  async provide(items: readonly Item[]): Promise<ReadonlyMap<string, Problem>> {
    const problems = new Map<string, Problem>();
    const used = new Set(items.filter(({ want }) => want !== "absent").map(({ name }) => name));
    for (const item of items) {
      try {
        if (item.want !== "absent") await this.#provideTo(item);
        else if (!used.has(item.name)) await this.remove(item.name);
      } catch (error) {
        if (!(error instanceof ProblemError) && !(error instanceof FileError)) throw error;
        problems.set(item.id, problemOf(item, error));
      }
    }
    return problems;
  }

  /** Removes an item's secret files, if it has any. */
  async remove(item: string): Promise<void> {
    const { files, runtime } = this.#options;
    const directory = secretsDirectory(runtime, item);
    if (!await files.stat(directory)) return;
    const replaced = replacedValuesPath(runtime, item);
    if (await files.stat(replaced)) await files.remove(replaced);
    for (const name of await files.list(directory)) await files.remove(`${directory}/${name}`);
    await files.removeDirectory(directory);
  }

  async #provideTo(item: Item): Promise<void> {
    const ofProgram = secretNamesOf(item);
    const wanted = [...new Set([...ofProgram, ...sourceSecretsOf(item)])];
    const { open, runtime } = this.#options;
    if (wanted.length === 0) return;
    const reader = secretReaderOf(item);
    const owner = await this.#files.ownerOf(reader);
    const directory = secretsDirectory(runtime, item.name);
    const uid = await this.#files.prepare(directory, {
      root: runtime,
      above: `${runtime}/secrets`,
      mode: owner ? 0o711 : 0o700,
    });
    const values = new Map<string, Uint8Array>();
    for (const name of wanted) {
      const value = await open({ namespace: item.namespace, name });
      if (secretArgumentsOf(item)?.names.includes(name)) argumentTextOf(name, value);
      values.set(name, value);
      await this.#keepReplaced(item.name, { name, value, uid });
      // A build gets copies of its secrets, so its program needs no access.
      const access = { uid, mode: reader.mode, ...(ofProgram.includes(name) && { owner }) };
      await this.#files.put(`${directory}/${name}`, value, access);
    }
    const { files, redactors } = this.#options;
    const ref = { namespace: item.namespace, service: item.service };
    redactors?.set(ref, item.name, await readProvidedValues(files, runtime, item.name));
    const split = secretValuesOf(item);
    const variablesOf = (list: readonly SecretValue[]): SecretVariable[] =>
      list.map(([name, secret, ...around]) => ({
        name,
        secret,
        value: values.get(secret)!,
        around,
      }));
    // The service manager and the container engine read these files, so they belong to the agent's user.
    const put = (name: string, text: string): Promise<unknown> =>
      this.#files.put(`${directory}/${name}`, new TextEncoder().encode(text), { uid, mode: 0o400 });
    if (split.values.length + split.literalValues.length === 0) return;
    await put(valuesFile, valuesText(variablesOf(split.values)));
    if (split.literalValues.length > 0) {
      await put(literalValuesFile, literalValuesText(variablesOf(split.literalValues)));
    }
  }

  /** Keeps the old value of a secret for redaction, because the running program may still print it. */
  async #keepReplaced(
    item: string,
    { name: secret, value, uid }: {
      readonly name: string;
      readonly value: Uint8Array;
      readonly uid: number;
    },
  ): Promise<void> {
    const { files, runtime } = this.#options;
    const path = secretPath(runtime, item, secret);
    const old = (await files.stat(path))?.kind === "file" ? await files.readBytes(path) : undefined;
    if (old !== undefined && old.toBase64() !== value.toBase64()) {
      const text = await withReplacedValue(files, { runtime, item, secret }, old);
      const bytes = new TextEncoder().encode(text);
      await this.#files.put(replacedValuesPath(runtime, item), bytes, { uid, mode: 0o400 });
    }
  }
}

function problemOf(item: Item, error: ProblemError | FileError): Problem {
  if (error instanceof ProblemError) {
    return { ...error.problem, where: { ...error.problem.where, subject: item.id } };
  }
  return problem("TRUST_SECRET_INVALID", {
    what: `Cannot give "${item.id}" its secrets`,
    where: { subject: item.id },
    why: error.message,
    fix: "Check the host's runtime directory",
  });
}
