import { compareStrings, type Problem, problem, type ProblemCode } from "../../base/mod.ts";
import { lookalikeSpaceOf, positionOf, stringOf, type YamlNode } from "../../yaml/mod.ts";
import { type Fix, replacementFor, sentenceFor } from "./suggestions.ts";

/** The text of a problem, as supplied by a check. */
export interface Finding {
  readonly what: string;
  readonly why?: string;
  readonly fix?: Fix;
  /**
   * A deduplication key. Findings with the same code, position and topic are reported once, even if their wording
   * differs.
   */
  readonly topic?: string;
}

/** The location of a reported error. */
interface Site {
  readonly file: string;
  readonly start: number;
}

/** A problem with the data needed to deduplicate it. */
interface RecordedProblem {
  readonly problem: Problem;
  /** The deduplication key; `undefined` if the problem is never deduplicated. */
  readonly key?: string;
  readonly site?: Site;
}

/** The problems of one processing step. They can be cached and replayed in a later run. */
export type Findings = readonly RecordedProblem[];

/** The problems recorded so far in a run or in a `collect` call. */
class ProblemLog {
  readonly recorded: RecordedProblem[] = [];
  readonly seen = new Set<string>();
  readonly sites: Site[] = [];
  errorCount = 0;

  /** Records a problem. The caller must have checked that the problem's key is not a duplicate. */
  record(result: RecordedProblem): void {
    this.recorded.push(result);
    if (result.key !== undefined) this.seen.add(result.key);
    if (result.problem.severity === "error") this.errorCount++;
    if (result.site) this.sites.push(result.site);
  }
}

/**
 * Collects the problems of one compilation.
 *
 * Each error is reported once, at its cause: code that receives `undefined` from a failed step reports nothing further.
 * Identical findings at the same position are deduplicated.
 */
export class Report {
  #log = new ProblemLog();
  /** Errors found by checking a file on its own. Only these errors suppress follow-up errors inside `collect`. */
  readonly #ownFileErrorSites: Site[] = [];
  #isCollecting = false;
  readonly #roots = new Map<string, YamlNode>();
  readonly #fileOrder = new Map<string, number>();
  #isMuted = false;

  /** Registers a file's YAML tree, which is used to compute the element path of each problem. */
  addFile(file: string, root: YamlNode | undefined): void {
    if (!this.#fileOrder.has(file)) this.#fileOrder.set(file, this.#fileOrder.size);
    if (root) this.#roots.set(file, root);
  }

  /** Runs `run` and discards the problems that it reports. Used for trial evaluations that are allowed to fail. */
  quietly<T>(run: () => T): T {
    return this.#withMute(true, run);
  }

  /** Runs `run` and records its problems, even inside `quietly`. */
  unmuted<T>(run: () => T): T {
    return this.#withMute(false, run);
  }

  #withMute<T>(isMuted: boolean, run: () => T): T {
    const before = this.#isMuted;
    this.#isMuted = isMuted;
    try {
      return run();
    } finally {
      this.#isMuted = before;
    }
  }

  error(code: ProblemCode, at: YamlNode, finding: Finding): void {
    this.#add(code, "error", at, finding);
  }

  warn(code: ProblemCode, at: YamlNode, finding: Finding): void {
    this.#add(code, "warning", at, finding);
  }

  add(found: Problem): void {
    this.#log.record({ problem: found });
  }

  /**
   * Runs `run` and returns its problems instead of recording them. Earlier problems are invisible to `run`, except
   * errors that were found in a file on its own, so the result can be cached.
   */
  collect(run: () => void): Findings {
    const outer = this.#log;
    const wasCollecting = this.#isCollecting;
    this.#log = new ProblemLog();
    this.#isCollecting = true;
    try {
      run();
      return this.#log.recorded;
    } finally {
      this.#log = outer;
      this.#isCollecting = wasCollecting;
    }
  }

  /**
   * Records collected findings, skipping duplicates. `isOwnFile` identifies the files that were checked to produce
   * them.
   */
  include(findings: Findings, isOwnFile: (file: string) => boolean): void {
    for (const each of findings) {
      if (each.site && isOwnFile(each.site.file)) this.#ownFileErrorSites.push(each.site);
      if (each.key === undefined || !this.#log.seen.has(each.key)) this.#log.record(each);
    }
  }

  /** Whether an error was already reported within a YAML node. Callers use this to suppress follow-up errors. */
  hasErrorIn(node: YamlNode): boolean {
    // An empty value has a position but zero length, so treat it as one character long.
    const isInside = ({ file, start }: Site) =>
      file === node.source.file && start >= node.start &&
      start < Math.max(node.end, node.start + 1);
    return this.#log.sites.some(isInside) ||
      this.#isCollecting && this.#ownFileErrorSites.some(isInside);
  }

  get errorCount(): number {
    return this.#log.errorCount;
  }

  /** Returns all problems, sorted by the order in which files were loaded, then by line and column. */
  sorted(): Problem[] {
    const order = (each: Problem) =>
      this.#fileOrder.get(each.where?.position?.file ?? "") ?? this.#fileOrder.size;
    return this.#log.recorded.map((each) => each.problem).sort((a, b) => {
      const [p, q] = [a.where?.position, b.where?.position];
      return order(a) - order(b) || (p?.line ?? 0) - (q?.line ?? 0) ||
        (p?.column ?? 0) - (q?.column ?? 0) || compareStrings(a.what, b.what);
    });
  }

  #add(code: ProblemCode, severity: "error" | "warning", at: YamlNode, finding: Finding): void {
    if (this.#isMuted) return;
    // Deduplicate, because the same template value is checked once for every node of the template.
    const key = `${code}\n${at.source.file}\n${at.start}\n${
      oncePerPlace.has(code) ? "" : finding.topic ?? finding.what
    }`;
    if (this.#log.seen.has(key)) return;
    const root = this.#roots.get(at.source.file);
    const path = root && pathTo(root, at);
    const blank = severity === "error" ? lookalikeSpaceOf(at) : undefined;
    const reason = blank
      ? `The value contains ${blank.label}, which YAML treats as text, not as whitespace`
      : finding.why;
    const why = at.alias
      ? `${reason ? `${reason}; ` : ""}the value comes from the alias "*${at.alias.name}" at ${
        placeOf(at.alias)
      }`
      : reason;
    const fix = blank ? "Replace it with a normal space" : finding.fix ?? defaultFixes[code];
    const replacement = replacementFor(at, fix);
    const result = problem(code, {
      severity,
      what: finding.what,
      where: { position: positionOf(at), ...(path ? { path } : {}) },
      ...(why ? { why } : {}),
      ...(fix ? { fix: sentenceFor(at, fix) } : {}),
      ...(replacement === undefined ? {} : { replacement }),
    });
    const site = { file: at.source.file, start: at.start };
    this.#log.record({ problem: result, key, ...(severity === "error" ? { site } : {}) });
  }
}

/** The fallback fix for each problem code, used if a check supplies no fix. */
const defaultFixes: Partial<Record<ProblemCode, string>> = {
  TOSCA_ARGUMENTS: "Pass a value of the required type; values are not converted",
  TOSCA_COPY: "Name another template, or remove the keyname",
  TOSCA_DIRECTIVE: "Use a valid directive, or remove it",
  TOSCA_EVALUATION: "Change the arguments so that the function can compute a result",
  TOSCA_INPUT: "Change the value or the definition of the input",
  TOSCA_PATH: "Change the path to refer to an existing element",
  TOSCA_SCALAR_TYPE: "Change the keynames of the data type so that they are consistent",
  TOSCA_SUBSTITUTION: "Map it to an existing, compatible element, or remove the mapping",
  TOSCA_TARGET: "Name a compatible target, or change the requirement definition",
  TOSCA_WORKFLOW: "Use an existing name, or remove the reference",
};

/** Codes that are reported at most once per position, because repeats differ only in which entity uses the value. */
const oncePerPlace: ReadonlySet<ProblemCode> = new Set([
  "TOSCA_VALUE_TYPE",
  "TOSCA_VALIDATION",
  "TOSCA_UNDEFINED",
  "TOSCA_TYPE_UNKNOWN",
  "TOSCA_ARGUMENTS",
  // Content shared through merge keys and aliases is read once per use.
  "TOSCA_KEYNAME_UNKNOWN",
  "TOSCA_KEYNAME_DRAFT",
  "TOSCA_KIND",
]);

/** Formats a node's position as `file:line:column`, for use in messages. */
export function placeOf(node: Pick<YamlNode, "source" | "start" | "end">): string {
  const { file, line, column } = node.source.position(node.start, node.end);
  return `${file}:${line}:${column}`;
}

/** Returns the path of an element inside its file: `node_templates.web.requirements[0].host`. */
function pathTo(root: YamlNode, target: YamlNode): string | undefined {
  let path = "";
  let node = root;
  for (;;) {
    if (node.kind === "scalar") return path;
    const next = step(node, target);
    if (!next) return path;
    path += path === "" ? next.text.replace(/^\./, "") : next.text;
    node = next.node;
  }
}

function step(node: YamlNode, target: YamlNode): { text: string; node: YamlNode } | undefined {
  const holds = (each: YamlNode) =>
    each.source === target.source && each.start <= target.start && target.start < each.end;
  if (node.kind === "list") {
    const index = node.items.findIndex(holds);
    return index < 0 ? undefined : { text: `[${index}]`, node: node.items[index] };
  }
  if (node.kind !== "map") return undefined;
  for (const { key, value } of node.entries) {
    const text = `.${stringOf(key) ?? "?"}`;
    if (holds(key)) return { text, node: key };
    if (holds(value)) return { text, node: value };
  }
}
