import { fail, type ProblemCode } from "../../../base/mod.ts";
import { positionOf, type YamlNode } from "../../../yaml/mod.ts";
import { limits } from "../../draft/mod.ts";
import { forEachNode } from "./nodes.ts";
import type { LoadWarning } from "./project.ts";
import { usesOf } from "./scalars.ts";

/** Limits for variables. Hand-written projects stay far below them. */
export const variableLimits = {
  /** The nesting depth of `${A:-${B:-…}}`. */
  depthMax: 32,
  /** The number of references in one value. */
  referencesMax: 10_000,
  /** The length of one value after interpolation, in UTF-16 code units. */
  valueLengthMax: 1024 * 1024,
  /** The total length of all values, all substituted text and the env files of all services. */
  totalLengthMax: 32 * 1024 * 1024,
} as const;

/** The number of included projects, counting a project each time that it is included. */
const includesMax = 500;

export interface Finding {
  readonly at: YamlNode;
  readonly what: string;
  readonly fix?: string;
  readonly variable?: string;
}

/** Collects the warnings and variable references of one load, and enforces its limits. */
export class Diagnostics {
  readonly #warnings = new Map<string, LoadWarning>();
  /** The variable references that do not appear in the final model. */
  readonly references = new Map<string, number>();
  #values = 0;
  #length = 0;
  #includes = 0;
  #ignoresErrors = false;

  /** @param mentionsIgnoring Whether a warning states that its value is ignored. */
  constructor(readonly allowMissing: boolean, readonly mentionsIgnoring = true) {}

  get warnings(): readonly LoadWarning[] {
    return [...this.#warnings.values()];
  }

  warn(key: LoadWarning["key"], { at, ...finding }: Finding): void {
    const { file, line } = positionOf(at);
    this.#warnings.set(`${file}:${line}:${finding.what}`, { key, at: { file, line }, ...finding });
  }

  /** Reports an error that Compose also reports. With `allowMissing`, records a warning and returns. */
  reject(key: LoadWarning["key"], finding: Finding): undefined {
    if (this.#ignoresErrors && !this.allowMissing) return;
    if (!this.allowMissing) {
      stop(key === "missing-file" ? "IMPORT_FILE" : "IMPORT_COMPOSE", finding);
    }
    const suffix = key === "ignored-value" && this.mentionsIgnoring ? ", so it is ignored" : "";
    this.warn(key, { ...finding, what: finding.what + suffix });
  }

  /** Runs work that Compose does not do, so that a rejected value is skipped instead of stopping the load. */
  async ignoringErrors<Result>(work: () => Promise<Result>): Promise<Result> {
    this.#ignoresErrors = true;
    return await work().finally(() => this.#ignoresErrors = false);
  }

  countReference(name: string, count = 1): void {
    this.references.set(name, (this.references.get(name) ?? 0) + count);
  }

  /** Counts the variable uses in `before` that are missing from `after`. */
  countDropped(before: YamlNode, after?: YamlNode): void {
    const kept = after && countUses(after);
    for (const [name, count] of countUses(before)) {
      const dropped = count - (kept?.get(name) ?? 0);
      if (dropped > 0) this.countReference(name, dropped);
    }
  }

  /** Accounts for new values, because aliases, includes and `extends` can make a small project huge. */
  addValues(count: number, at: YamlNode): void {
    if ((this.#values += count) <= limits.valuesMax) return;
    stop("IMPORT_LIMIT", {
      at,
      what: `Its aliases, includes and ranges expand to more than ${limits.valuesMax} values`,
      fix: "Replace nested aliases with their values",
    });
  }

  addInclude(at: YamlNode): void {
    if (++this.#includes <= includesMax) return;
    const what = `Files are included more than ${includesMax} times`;
    stop("IMPORT_LIMIT", { at, what, fix: "Include each file from one place only" });
  }

  /** Accounts for `added` characters of text in a value that now has `length` characters. */
  addText(added: number, length: number, at: YamlNode): void {
    const { valueLengthMax, totalLengthMax } = variableLimits;
    if (length <= valueLengthMax && (this.#length += added) <= totalLengthMax) return;
    stop("IMPORT_LIMIT", {
      at,
      what: length > valueLengthMax
        ? `A value has more than ${valueLengthMax} characters after its variables are substituted`
        : `Its variables and aliases expand to more than ${totalLengthMax} characters in total`,
      fix: "Check for variables that repeat other variables, such as A=${B}${B}",
    });
  }
}

/** Throws the problem for an error after which loading cannot continue. */
export function stop(code: ProblemCode, { at, what, fix }: Finding): never {
  const position = positionOf(at);
  fail(code, {
    what: `Cannot load "${position.file}"`,
    where: { position },
    why: what,
    ...(fix !== undefined && { fix }),
  });
}

/** Counts the uses of each variable in a tree. */
export function countUses(root: YamlNode): Map<string, number> {
  const counts = new Map<string, number>();
  forEachNode(root, (node) => {
    for (const { name } of usesOf(node)) counts.set(name, (counts.get(name) ?? 0) + 1);
  });
  return counts;
}
