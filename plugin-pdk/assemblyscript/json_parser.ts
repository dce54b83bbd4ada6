import { Json } from "./json";
import { panic } from "./panic";

/** The maximum nesting depth of lists and objects. */
const depthMax: i32 = 128;

/** Parses JSON (RFC 8259), and panics if the text is invalid. */
export function parseJson(text: string): Json {
  const parser = new Parser(text);
  const value = parser.value(0);
  parser.end();
  return value;
}

class Parser {
  private at: i32 = 0;

  constructor(private readonly text: string) {}

  value(depth: i32): Json {
    if (depth > depthMax) this.fail("the value is nested too deeply");
    this.skipSpace();
    const code = this.peek();
    switch (code) {
      case 0x7b: // {
        return this.object(depth);
      case 0x5b: // [
        return this.list(depth);
      case 0x22: // "
        return Json.text(this.string());
      case 0x74: // t
        this.word("true");
        return Json.boolean(true);
      case 0x66: // f
        this.word("false");
        return Json.boolean(false);
      case 0x6e: // n
        this.word("null");
        return Json.null();
      default:
        return this.number();
    }
  }

  end(): void {
    this.skipSpace();
    if (this.at < this.text.length) this.fail("unexpected text after the value");
  }

  private object(depth: i32): Json {
    const object = Json.object();
    this.at++;
    if (this.isNext(0x7d)) return object;
    do {
      this.skipSpace();
      if (this.peek() != 0x22) this.fail("expected a key");
      const name = this.string();
      if (!this.isNext(0x3a)) this.fail('expected ":"');
      object.set(name, this.value(depth + 1));
    } while (this.isNext(0x2c));
    if (!this.isNext(0x7d)) this.fail('expected "}"');
    return object;
  }

  private list(depth: i32): Json {
    const list = Json.list();
    this.at++;
    if (this.isNext(0x5d)) return list;
    do list.push(this.value(depth + 1)); while (this.isNext(0x2c));
    if (!this.isNext(0x5d)) this.fail('expected "]"');
    return list;
  }

  private string(): string {
    this.at++;
    let start = this.at;
    let parts: string[] | null = null;
    while (true) {
      const code = this.peek();
      if (code < 0x20) this.fail("unterminated string");
      if (code != 0x22 && code != 0x5c) {
        this.at++;
        continue;
      }
      const piece = this.text.substring(start, this.at);
      this.at++;
      if (code == 0x22) {
        if (parts === null) return piece;
        parts.push(piece);
        return parts.join("");
      }
      if (parts === null) parts = [];
      parts.push(piece);
      parts.push(this.escape());
      start = this.at;
    }
  }

  private escape(): string {
    const code = this.peek();
    this.at++;
    switch (code) {
      case 0x6e:
        return "\n";
      case 0x74:
        return "\t";
      case 0x72:
        return "\r";
      case 0x62:
        return "\b";
      case 0x66:
        return "\f";
      case 0x75: {
        const digits = this.text.substr(this.at, 4);
        this.at += 4;
        const unit = digits.length == 4 ? parseInt(digits, 16) : NaN;
        if (isNaN(unit)) this.fail("invalid escape sequence");
        return String.fromCharCode(unit as i32);
      }
      case 0x22:
      case 0x5c:
      case 0x2f:
        return String.fromCharCode(code);
      default:
        this.fail("invalid escape sequence");
        return "";
    }
  }

  private number(): Json {
    const start = this.at;
    while (this.at < this.text.length && isNumberPart(this.text.charCodeAt(this.at))) this.at++;
    const text = this.text.substring(start, this.at);
    const value = text.length > 0 ? parseFloat(text) : NaN;
    if (isNaN(value)) this.fail("expected a value");
    return Json.writtenNumber(value, text);
  }

  private word(word: string): void {
    if (this.text.substr(this.at, word.length) != word) this.fail("expected a value");
    this.at += word.length;
  }

  /** Skips whitespace, then consumes the next character if it is `code`. Returns whether it did. */
  private isNext(code: i32): bool {
    this.skipSpace();
    if (this.peek() != code) return false;
    this.at++;
    return true;
  }

  private peek(): i32 {
    return this.at < this.text.length ? this.text.charCodeAt(this.at) : -1;
  }

  private skipSpace(): void {
    while (true) {
      const code = this.peek();
      if (code != 0x20 && code != 0x0a && code != 0x0d && code != 0x09) return;
      this.at++;
    }
  }

  private fail(why: string): void {
    panic(`cannot read JSON: ${why} (at ${this.at} of ${this.text.length})`);
  }
}

/** Whether a character can occur in a number: a digit, a sign, the decimal point or the exponent marker. */
function isNumberPart(code: i32): bool {
  return (code >= 0x30 && code <= 0x39) || code == 0x2d || code == 0x2b || code == 0x2e ||
    code == 0x65 || code == 0x45;
}
