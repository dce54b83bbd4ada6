/**
 * Converts Compose variables to template inputs. A variable becomes an input only if setting the input has the same
 * effect as setting the variable. A trial conversion records which uses reach a place that accepts an input;
 * `chooseInputs()` then selects the variables for the real conversion.
 */
import type { Writable, YamlNode } from "../../yaml/mod.ts";
import { type Draft, type InputDraft, literal } from "../draft/mod.ts";
import { usesOf, type VariableUse } from "./load/mod.ts";
import type { Passwords } from "./passwords.ts";
import type { Setting } from "./settings.ts";
import { textOf } from "./tree.ts";
import { isMissing, soleUse, valueOf } from "./variable_uses.ts";

/** The variables that become inputs, with the inputs' types. */
export type InputTypes = ReadonlyMap<string, InputDraft["type"]>;

export class Inputs {
  /** The uses that reached a place that accepts an input, by node. */
  readonly #placed = new Map<YamlNode, ReadonlySet<VariableUse>>();
  readonly #integers = new Set<string>();
  /** Compose defines `COMPOSE_PROJECT_NAME` itself, as the name of the project. */
  readonly #excluded = new Set(["COMPOSE_PROJECT_NAME"]);

  /** `types` is `undefined` in a trial conversion. */
  constructor(readonly draft: Draft, readonly types: InputTypes | undefined) {}

  /** Converts a scalar to a literal, a `$get_input`, or a `$concat` of both. `accepts` restricts the uses. */
  text(node: YamlNode, accepts = (_: VariableUse) => true, prefix = ""): Writable {
    const text = textOf(node) ?? "";
    const uses = usesOf(node).filter(accepts);
    this.#placed.set(node, new Set(uses));
    const parts: Writable[] = [];
    let [end, before] = [0, prefix];
    for (const use of uses.filter(({ name }) => this.types?.has(name))) {
      before += text.slice(end, use.start);
      if (before !== "") parts.push(literal(before));
      const input = this.#input(use, node);
      parts.push(this.types?.get(use.name) === "integer" ? { $text: [input] } : input);
      [end, before] = [use.end, ""];
    }
    before += text.slice(end);
    if (before !== "" || parts.length === 0) parts.push(literal(before));
    return parts.length === 1 ? parts[0] : { $concat: parts };
  }

  /** Converts a scalar to an integer or an integer input. Returns `undefined` if it is neither. */
  integer(node: YamlNode): Writable | undefined {
    const text = textOf(node) ?? "";
    const use = soleUse(node);
    if (use && (/^(0|[1-9]\d*)$/.test(text) || isMissing(use))) {
      this.#placed.set(node, new Set([use]));
      this.#integers.add(use.name);
      if (this.types?.has(use.name)) return this.#input(use, node);
      // A trial continues as if a required variable had a value.
      if (!this.types && isMissing(use)) return 1;
    }
    return /^\d+$/.test(text) ? Number(text) : undefined;
  }

  /** Prevents an input for a name that has another effect too. */
  exclude(name: string): void {
    this.#excluded.add(name);
  }

  /** After a trial conversion, returns the variables whose uses all accept an input and have the same value. */
  chooseInputs(
    settings: readonly Setting[],
    references: ReadonlyMap<string, number>,
    passwords: Passwords,
  ): InputTypes {
    const counts = new Map<string, number>();
    const values = new Map<string, string>();
    const rejected = new Set(this.#excluded);
    for (const { node, isForeign } of settings) {
      for (const use of usesOf(node)) {
        counts.set(use.name, (counts.get(use.name) ?? 0) + 1);
        if (isForeign) continue;
        const value = valueOf(use, node);
        const isExact = this.#placed.get(node)?.has(use) && !use.isPartial &&
          !use.operator?.endsWith("+") && value === (values.get(use.name) ?? value);
        const isSubstituted = passwords.isFromEnvFile(node) || passwords.usesIn(node).includes(use);
        if (!isExact || isSubstituted) rejected.add(use.name);
        values.set(use.name, value);
      }
    }
    // A variable has more references than uses if it also occurs in a file name or in another variable's value.
    const names = [...values.keys()].filter((name) =>
      !rejected.has(name) && counts.get(name)! >= (references.get(name) ?? 0)
    );
    return new Map(names.map((name) => [name, this.#integers.has(name) ? "integer" : "string"]));
  }

  #input(use: VariableUse, node: YamlNode): Writable {
    const { name, message } = use;
    const type = this.types!.get(name)!;
    const value = valueOf(use, node);
    const input: InputDraft = { type, ...this.draft.inputs.get(name) };
    if (value !== "" || (type === "string" && !this.draft.inputs.has(name))) {
      input.default = type === "integer" ? Number(value) : literal(value);
    }
    if (isMissing(use)) delete input.default;
    if (message) input.description = message;
    this.draft.inputs.set(name, input);
    return { $get_input: name };
  }
}
