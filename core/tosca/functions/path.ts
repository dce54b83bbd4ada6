import type { YamlNode } from "../../yaml/mod.ts";

/** One step of a TOSCA Path (TOSCA 2.0, section 10.3), which moves between nodes, relationships and capabilities. */
export type PathStep =
  | { readonly kind: "self" }
  | { readonly kind: "template"; readonly name: string; readonly index: PathIndex }
  | { readonly kind: "requirement"; readonly name: string; readonly index: PathIndex }
  | { readonly kind: "capability"; readonly name: string }
  | { readonly kind: "incoming"; readonly index: PathIndex }
  | { readonly kind: "source" }
  | { readonly kind: "target" }
  | { readonly kind: "relationship capability" };

/** The index of a node or relationship in a path; `unknown` if the index is computed and not yet evaluated. */
export type PathIndex = bigint | "ALL" | "unknown";

/** An argument of a graph query function. */
export interface PathArgument {
  /** `undefined` if the argument is computed and not yet evaluated. */
  readonly content: string | bigint | undefined;
  readonly at: YamlNode | undefined;
}

export interface ParsedPath {
  readonly steps: readonly PathStep[];
  /** For each step, the index of the argument that produced the step. */
  readonly sites: readonly number[];
  /** The number of arguments in the path. The remaining arguments are a name and nested keys. */
  readonly length: number;
  /** The kind of entity at the end of the path. */
  readonly end: "node" | "relationship" | "capability";
}

/** A syntax error in a TOSCA Path, with the index of the offending argument. */
export interface PathError {
  readonly argument: number;
  readonly why: string;
  readonly fix?: string;
}

/**
 * Parses the TOSCA Path at the start of a graph function's arguments. `self` is the kind of entity that `SELF` refers
 * to.
 */
export function parsePath(
  args: readonly PathArgument[],
  self: "node" | "relationship" | undefined,
): ParsedPath | PathError {
  const parser = new PathParser(args);
  return parser.parse(self);
}

class PathParser {
  readonly #steps: PathStep[] = [];
  readonly #sites: number[] = [];
  #at = 0;
  #end: ParsedPath["end"] = "node";

  constructor(readonly args: readonly PathArgument[]) {}

  parse(self: "node" | "relationship" | undefined): ParsedPath | PathError {
    const fault = this.#start(self);
    if (fault) return fault;
    for (;;) {
      const next = this.args[this.#at]?.content;
      const moved = this.#end === "node"
        ? this.#fromNode(next)
        : this.#end === "relationship"
        ? this.#fromRelationship(next)
        : this.#fromCapability(next);
      if (moved === false) break;
      if (moved !== true) return moved;
    }
    return { steps: this.#steps, sites: this.#sites, length: this.#at, end: this.#end };
  }

  #start(self: "node" | "relationship" | undefined): PathError | undefined {
    const first = this.args[0]?.content;
    if (typeof first !== "string") {
      return { argument: 0, why: "A path begins with SELF or the name of a node template" };
    }
    if (first === "SELF") {
      if (!self) {
        return {
          argument: 0,
          why:
            "SELF is not available here: the expression does not belong to a node or relationship",
        };
      }
      this.#end = self;
      this.#push({ kind: "self" });
      return undefined;
    }
    if (first === "SOURCE" || first === "TARGET" || first === "HOST") {
      return {
        argument: 0,
        why: `A path does not begin with ${first} in TOSCA 2.0`,
        fix: first === "HOST"
          ? "Write [ SELF, RELATIONSHIP, host, TARGET, … ]"
          : `Write [ SELF, ${first}, … ]`,
      };
    }
    this.#push({ kind: "template", name: first, index: 0n });
    const index = this.#index();
    if (index !== undefined) this.#steps[0] = { kind: "template", name: first, index };
    return undefined;
  }

  #fromNode(next: PathArgument["content"]): boolean | PathError {
    if (next === "RELATIONSHIP") {
      const name = this.args[this.#at + 1]?.content;
      if (typeof name !== "string") {
        return {
          argument: this.#at,
          why: "After a node, RELATIONSHIP is followed by a requirement's name",
        };
      }
      this.#at++;
      this.#push({ kind: "requirement", name, index: 0n });
      const index = this.#index();
      if (index !== undefined) {
        this.#steps[this.#steps.length - 1] = { kind: "requirement", name, index };
      }
      this.#end = "relationship";
      return true;
    }
    if (next === "CAPABILITY") {
      const name = this.args[this.#at + 1]?.content;
      if (typeof name !== "string") {
        return {
          argument: this.#at,
          why: "After a node, CAPABILITY is followed by a capability's name",
        };
      }
      this.#at++;
      this.#push({ kind: "capability", name });
      this.#end = "capability";
      return true;
    }
    if (next === "SOURCE" || next === "TARGET") {
      return {
        argument: this.#at,
        why: `${next} must follow a relationship, but here it follows a node`,
        fix: `Write RELATIONSHIP, REQUIREMENT, ${next}`,
      };
    }
    return false;
  }

  #fromRelationship(next: PathArgument["content"]): boolean | PathError {
    if (next === "SOURCE" || next === "TARGET") {
      this.#push({ kind: next === "SOURCE" ? "source" : "target" });
      this.#end = "node";
      return true;
    }
    if (next === "CAPABILITY") {
      this.#push({ kind: "relationship capability" });
      this.#end = "capability";
      return true;
    }
    if (next === "RELATIONSHIP") {
      return {
        argument: this.#at,
        why: "RELATIONSHIP must follow a node or a capability, but here it follows a relationship",
        fix: "Write TARGET or SOURCE before it",
      };
    }
    return false;
  }

  #fromCapability(next: PathArgument["content"]): boolean | PathError {
    if (next === "RELATIONSHIP") {
      this.#push({ kind: "incoming", index: 0n });
      const index = this.#index();
      if (index !== undefined) this.#steps[this.#steps.length - 1] = { kind: "incoming", index };
      this.#end = "relationship";
      return true;
    }
    if (next === "SOURCE" || next === "TARGET" || next === "CAPABILITY") {
      return {
        argument: this.#at,
        why: `${next} cannot follow a capability`,
        fix: "Write RELATIONSHIP before it",
      };
    }
    return false;
  }

  #push(step: PathStep): void {
    this.#steps.push(step);
    this.#sites.push(this.#at);
    this.#at++;
  }

  /** Consumes the next argument if it is an index: an integer, ALL, or a call. */
  #index(): PathIndex | undefined {
    const argument = this.args[this.#at];
    if (!argument || this.#at === this.args.length - 1 && argument.content === undefined) {
      return undefined;
    }
    const { content } = argument;
    if (content !== undefined && content !== "ALL" && typeof content !== "bigint") return undefined;
    this.#at++;
    return content === undefined ? "unknown" : content as PathIndex;
  }
}
