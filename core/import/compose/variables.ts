import type { Writable, YamlNode } from "../../yaml/mod.ts";
import { type Draft, type InputDraft, literal, looksSecret } from "../draft/mod.ts";
import { parseSegments, type Segment, splitOutside, type VariableReference } from "./segments.ts";
import { entriesOf, get, itemsOf, textOf } from "./tree.ts";

/** Converts the variables of compose files to template inputs. */
export class Variables {
  /** Variables that are used as a port or replica count, and therefore become integer inputs. */
  readonly #integers = new Set<string>();
  /** Variables that were already reported as possible secrets. */
  readonly reported = new Set<string>();

  constructor(
    readonly draft: Draft,
    /** Variable values from the env file. */
    readonly known: ReadonlyMap<string, string>,
    services: YamlNode | undefined,
  ) {
    for (const { value } of entriesOf(services)) {
      for (const text of integerTexts(value)) {
        const [use, ...more] = parseSegments(text);
        if (more.length > 0 || typeof use !== "object") continue;
        if (/^\d*$/.test(this.#valueOf(use) ?? "")) this.#integers.add(use.name);
      }
    }
  }

  /** Converts a string to a template value: a literal, a `$get_input`, or a `$concat` of both. */
  text(text: string, at: YamlNode): Writable {
    const pieces = parseSegments(text).map((piece) => this.#piece(piece, at));
    const parts = pieces.reduce<Writable[]>((all, piece) => {
      const last = all.at(-1);
      const isJoined = typeof piece === "string" && typeof last === "string";
      return isJoined ? [...all.slice(0, -1), last + piece] : piece === "" ? all : [...all, piece];
    }, []);
    if (parts.length === 0) return "";
    if (parts.length > 1) return { $concat: parts.map(asText) };
    return asText(parts[0]);
  }

  /** Converts a string to an integer or an integer input. Returns `undefined` if it is neither. */
  integer(text: string, at: YamlNode): Writable | undefined {
    const [use, ...more] = parseSegments(text.trim());
    if (typeof use === "object" && more.length === 0 && this.#integers.has(use.name)) {
      const piece = this.#piece(use, at);
      if (typeof piece !== "string") return (piece as { $text: Writable[] }).$text[0];
    }
    const now = this.evaluate(text)?.trim();
    return now !== undefined && /^\d+$/.test(now) ? Number(now) : undefined;
  }

  /** Substitutes the current values of variables into a string. Returns `undefined` if a variable has no value. */
  evaluate(text: string): string | undefined {
    const values = parseSegments(text).map((piece) =>
      typeof piece === "string" ? piece : this.#valueOf(piece)
    );
    return values.includes(undefined) ? undefined : values.join("");
  }

  /**
   * Substitutes variables at import time, for places where the template cannot use an input. Adds a note about the
   * substitution.
   */
  resolve(node: YamlNode | undefined, service: string): string | undefined {
    const text = textOf(node);
    return node && text !== undefined ? this.resolveText(text, node, service) : undefined;
  }

  /** Like `resolve()`, for a string that is only part of the node `at`. */
  resolveText(text: string, at: YamlNode, service: string): string | undefined {
    const value = this.evaluate(text);
    const names = parseSegments(text).flatMap((piece) =>
      typeof piece === "string" ? [] : [piece.name]
    );
    if (names.length > 0 && value !== undefined) {
      this.draft.addNote("differs", {
        at,
        service,
        what: `${names.join(", ")} cannot be an input here, so the value is fixed as "${value}"`,
      });
    }
    return value;
  }

  #piece(piece: Segment, at: YamlNode): Writable {
    if (typeof piece === "string") return piece;
    if (piece.operator?.endsWith("+")) return this.#alternative(piece, at);
    this.#input(piece, at);
    const call = { $get_input: piece.name };
    return this.#integers.has(piece.name) ? { $text: [call] } : call;
  }

  /** Evaluates `${NAME:+text}` at import time, and adds a note that the value is fixed. */
  #alternative(use: VariableReference, at: YamlNode): string {
    const value = this.#valueOf(use) ?? "";
    this.draft.addNote("differs", {
      at,
      what:
        `\${${use.name}${use.operator}…} no longer depends on ${use.name}: the value is fixed as "${value}"`,
    });
    return value;
  }

  #valueOf({ name, operator, rest }: VariableReference): string | undefined {
    const value = this.known.get(name);
    const isThere = value !== undefined && (value !== "" || !operator?.startsWith(":"));
    if (operator?.endsWith("+")) return isThere ? this.evaluate(rest) : "";
    return isThere ? value : operator?.endsWith("-") ? this.evaluate(rest) : undefined;
  }

  #input(use: VariableReference, at: YamlNode): void {
    const { name, operator, rest } = use;
    const value = this.#valueOf(use);
    const before = this.draft.inputs.get(name);
    if (before) return this.#reuse(before, use, value, at);
    const isInteger = this.#integers.has(name);
    const input: InputDraft = { type: isInteger ? "integer" : "string" };
    const isHidden = this.known.has(name) && looksSecret(name, value ?? "");
    if (value !== undefined && !isHidden && !(isInteger && value === "")) {
      input.default = isInteger ? Number(value) : literal(value);
    }
    if (operator?.endsWith("?") && rest !== "") input.description = this.evaluate(rest) ?? rest;
    this.draft.inputs.set(name, input);
    if (isHidden && !this.reported.has(name)) {
      this.draft.addNote("decide", {
        at,
        place: ["inputs", name],
        what: `${name} looks like a secret, so its value was not copied to the template`,
        fix: `Set it with --input ${name}=…, or keep it in a secret`,
      });
    } else if (input.default === undefined && !operator && !this.reported.has(name)) {
      this.draft.addNote("decide", {
        at,
        place: ["inputs", name],
        what: `${name} has no value. Compose would use an empty string`,
        fix: `Set it with --input ${name}=…`,
      });
    }
  }

  /** Handles a repeated variable. Compose allows a different default at each use, but an input has only one. */
  #reuse(input: InputDraft, use: VariableReference, value: string | undefined, at: YamlNode): void {
    if (!use.operator?.endsWith("-") || value === undefined || this.known.has(use.name)) return;
    const given = input.type === "integer" ? Number(value) : literal(value);
    if (input.default === undefined) input.default = given;
    else if (input.default !== given) {
      this.draft.addNote("differs", {
        at,
        what: `${use.name} defaults to "${value}" here but to "${input.default}" above: ` +
          "the template uses the first default for both",
      });
    }
  }
}

function asText(value: Writable): Writable {
  return typeof value === "string" ? literal(value) : value;
}

/** Returns the strings of a service that must be integers in a template: ports and replica counts. */
function integerTexts(service: YamlNode): readonly string[] {
  const ports = itemsOf(get(service, "ports")).flatMap((port) => {
    if (port.kind === "map") return [textOf(port.get("published")), textOf(port.get("target"))];
    const parts = splitOutside(textOf(port) ?? "", ":");
    return parts.slice(-2).map((part) => splitOutside(part, "/")[0]);
  });
  const copies = [get(service, "scale"), get(service, "deploy", "replicas")].map(textOf);
  return [...ports, ...copies].filter((text) => text !== undefined);
}
