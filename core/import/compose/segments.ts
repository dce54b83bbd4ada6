/** A variable reference in a string, such as `${NAME:-default}`. */
export interface VariableReference {
  readonly name: string;
  readonly operator?: ":-" | "-" | ":?" | "?" | ":+" | "+";
  /** The text after the operator. */
  readonly rest: string;
}

/** A segment of a string: literal text or a variable reference. */
export type Segment = string | VariableReference;

/** Splits a string into literal text and variable references, as compose does. `$$` is a literal dollar sign. */
export function parseSegments(text: string): readonly Segment[] {
  const pieces: Segment[] = [];
  const add = (piece: Segment) => {
    const last = pieces.at(-1);
    if (typeof piece === "string" && typeof last === "string") {
      pieces[pieces.length - 1] = last + piece;
    } else if (piece !== "") pieces.push(piece);
  };
  for (let at = 0; at < text.length;) {
    const dollar = text.indexOf("$", at);
    if (dollar < 0) {
      add(text.slice(at));
      break;
    }
    add(text.slice(at, dollar));
    const [piece, length] = segmentAt(text, dollar);
    add(piece);
    at = dollar + length;
  }
  return pieces;
}

/** Parses the token at a dollar sign, and returns the token and its length. */
function segmentAt(text: string, at: number): readonly [Segment, number] {
  if (text[at + 1] === "$") return ["$", 2];
  const bare = /^[A-Za-z_]\w*/.exec(text.slice(at + 1));
  if (bare) return [{ name: bare[0], rest: "" }, bare[0].length + 1];
  const end = text[at + 1] === "{" ? closingBrace(text, at + 1) : undefined;
  const inside = end && /^([A-Za-z_]\w*)(?:(:?[-?+])([^]*))?$/.exec(text.slice(at + 2, end));
  if (!inside) return ["$", 1];
  const [, name, operator, rest = ""] = inside;
  return [
    { name, rest, ...(operator && { operator: operator as VariableReference["operator"] }) },
    end! - at + 1,
  ];
}

/** Returns the index of the matching closing brace, or `undefined` if there is none. */
function closingBrace(text: string, at: number): number | undefined {
  let depth = 0;
  for (let next = at; next < text.length; next++) {
    if (text[next] === "{") depth++;
    if (text[next] === "}" && --depth === 0) return next;
  }
  return undefined;
}

/** Splits a string at a character, except inside variable references: `${IP:-::1}:80` has two parts at `:`. */
export function splitOutside(text: string, character: string): readonly string[] {
  const parts = [""];
  let depth = 0;
  for (let at = 0; at < text.length; at++) {
    if (text.startsWith("${", at)) depth++;
    else if (text[at] === "}" && depth > 0) depth--;
    if (text[at] === character && depth === 0) parts.push("");
    else parts[parts.length - 1] += text[at];
  }
  return parts;
}

/** Splits a command line into words as a shell does. Variable references are kept intact. */
export function splitWords(text: string): readonly string[] {
  const words: string[] = [];
  let word: string | undefined;
  let quote = "";
  for (let at = 0; at < text.length; at++) {
    const letter = text[at];
    const end = text.startsWith("${", at) ? closingBrace(text, at + 1) : undefined;
    if (end !== undefined) {
      word = (word ?? "") + text.slice(at, end + 1);
      at = end;
    } else if (letter === "\\" && quote !== "'" && at + 1 < text.length) {
      const next = text[++at];
      const isKept = quote === '"' && !/["\\$`\n]/.test(next);
      word = (word ?? "") + (isKept ? `\\${next}` : next === "\n" ? "" : next);
    } else if (quote !== "" ? letter === quote : /["']/.test(letter)) {
      quote = quote === "" ? letter : "";
      word ??= "";
    } else if (quote === "" && /\s/.test(letter)) {
      if (word !== undefined) words.push(word);
      word = undefined;
    } else word = (word ?? "") + letter;
  }
  return word === undefined ? words : [...words, word];
}
