import type { YamlNode } from "../../yaml/mod.ts";

/** The category of a candidate, which determines its icon in the editor. */
export type CandidateKind =
  | "keyname"
  | "type"
  | "property"
  | "attribute"
  | "capability"
  | "requirement"
  | "interface"
  | "node"
  | "input"
  | "group"
  | "artifact"
  | "function"
  | "profile"
  | "value";

/** A word that is valid at a cursor position. Completion, hover and go-to-definition all use candidates. */
export interface Candidate {
  readonly name: string;
  readonly kind: CandidateKind;
  /** A short annotation next to the name, such as `string, required`. */
  readonly detail?: string;
  /** Whether the enclosing element must have this key. */
  readonly isRequired?: boolean;
  /** Computes the documentation, in Markdown. */
  readonly description?: () => string | undefined;
  /** The definition: a YAML node, or an offset in the edited document. */
  readonly at?: YamlNode | number;
  /** The text to insert, if it differs from the name, such as a quoted string. */
  readonly written?: string;
  /** For a key, whether its value is usually a multi-line block or a single word. */
  readonly holds?: "lines" | "word";
}
