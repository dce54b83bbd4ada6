/** Cases as a fast-check arbitrary, which shrinks a case by removing its parts. */
import * as fc from "fast-check";
import { type AnyCase, smallerAnyCases } from "./families.ts";

/** An arbitrary that generates only the given case. */
export class Shrinking extends fc.Arbitrary<AnyCase> {
  /** The parts whose removal was tried. A part that the failure needs is not tried again after another removal. */
  readonly #tried = new Set<string>();

  constructor(readonly first: AnyCase) {
    super();
  }

  generate(): fc.Value<AnyCase> {
    return new fc.Value(this.first, undefined);
  }

  canShrinkWithoutContext(_value: unknown): _value is AnyCase {
    return false;
  }

  shrink(value: AnyCase): IteratorObject<fc.Value<AnyCase>> {
    return smallerAnyCases(value)
      .filter(([part]) => !this.#tried.has(part) && Boolean(this.#tried.add(part)))
      .map(([, smaller]) => new fc.Value(smaller, undefined));
  }
}
