/** Injects random mistakes into valid templates and checks the automatic fixes that the processor offers. */
import { deepEqual, equal } from "node:assert/strict";
import * as fc from "fast-check";
import { formatProblem, hasErrors, nearest, type Problem } from "../../core/base/mod.ts";
import { writeClout } from "../../core/clout/mod.ts";
import { compile, validate } from "../../core/tosca/mod.ts";
import { parseData } from "../../core/yaml/mod.ts";
import { offsetOf, withFix, withFixes } from "./fixes.ts";
import { type MutatedFile, mutations } from "./mutations.ts";
import { requestOf, type SourceService } from "./source_services.ts";

/** Identifies a problem independently of its position. */
const nameOf = ({ code, what }: Problem) => `${code}: ${what}`;

/** A service with one injected mistake in its main file. */
class Trial {
  constructor(readonly service: SourceService, readonly slipped: MutatedFile) {}

  /** Applies each automatic fix and checks the result. Returns the number of automatic fixes. */
  async run(): Promise<number> {
    const known = await this.#problemsOf(this.slipped.meant);
    if (hasErrors(known)) return 0; // The substituted string may itself be invalid.
    const found = await this.#problemsOf(this.slipped.text);
    const offers = this.#offersAmong(found);
    for (const each of offers) if (this.#isAtMistake(each)) await this.#checkFix(each, known);
    const others = offers.filter((each) => !this.#isAtMistake(each));
    // Skip shadowed profile types: after a typo in the shadowing definition, references silently resolve to the
    // profile's type.
    const isShadowing = this.service.files.has("added.yaml");
    if (others.length > 0 && !isShadowing) await this.#checkOthers(others, known);
    return offers.length;
  }

  /** Checks that the fix at the mistake's position restores the intended template. */
  async #checkFix(it: Problem, known: readonly Problem[]): Promise<void> {
    const { text, meant, names: [right, wrong] = [] } = this.slipped;
    const details = `${this.service.title}:\n${formatProblem(it)}`;
    const offered = right === undefined ? right : parseData(it.replacement!);
    if (right !== undefined && offered !== right) {
      equal(nearest(wrong!, [String(offered), right]), offered, `${details}\n"${right}" is nearer`);
      return;
    }
    const fixed = withFix(text, it);
    deepEqual((await this.#problemsOf(fixed)).map(nameOf), known.map(nameOf), details);
    equal(await this.#graphOf(fixed), await this.#graphOf(meant), details);
  }

  /**
   * Checks the fixes for a typo in a definition, which is reported at each reference. Applying them all must leave no
   * new problems.
   */
  async #checkOthers(offers: readonly Problem[], known: readonly Problem[]): Promise<void> {
    const details = `${this.service.title}:\n${offers.map(formatProblem).join("\n")}`;
    const [right = "", wrong = ""] = this.slipped.names ?? [];
    const before = known.map((each) => nameOf(each).replaceAll(right, wrong));
    let { text } = this.slipped;
    let found: readonly Problem[] = offers;
    // Fixing one problem may reveal another problem with the same cause.
    for (let round = 0; round < 5 && this.#offersAmong(found).length > 0; round++) {
      text = withFixes(text, this.#offersAmong(found));
      found = await this.#problemsOf(text);
    }
    const left = found.filter((each) => !before.includes(nameOf(each).replaceAll(right, wrong)));
    deepEqual(left.map(formatProblem), [], details);
  }

  #offersAmong(problems: readonly Problem[]): Problem[] {
    return problems.filter(({ where, replacement }) =>
      replacement !== undefined && where!.position!.file === this.service.entry
    );
  }

  #isAtMistake({ where }: Problem): boolean {
    const { line, column } = where!.position!;
    return offsetOf(this.slipped.text, line, column) === this.slipped.start;
  }

  async #problemsOf(text: string): Promise<readonly Problem[]> {
    return (await validate(requestOf(this.service, text))).problems;
  }

  /** Compiles a text and removes the source columns from the result, because a fix may add or remove quotes. */
  async #graphOf(text: string): Promise<string | undefined> {
    const { value } = await compile(requestOf(this.service, text));
    return value && writeClout(value).replaceAll(/"(column|endColumn)": \d+/g, "");
  }
}

const trials = fc.record({
  service: fc.nat(),
  slip: fc.constantFrom(...Object.keys(mutations)),
  draw: fc.nat(),
});

/** Runs trials with random mistakes. Returns the total number of automatic fixes. */
export async function tryAll(services: readonly SourceService[], numRuns: number): Promise<number> {
  let offered = 0;
  await fc.assert(
    fc.property(trials, async ({ service: at, slip, draw }) => {
      const service = services[at % services.length];
      const slipped = mutations[slip](service.files.get(service.entry)!, draw);
      if (slipped) offered += await new Trial(service, slipped).run();
    }),
    { numRuns },
  );
  return offered;
}
