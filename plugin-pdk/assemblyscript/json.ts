import { panic } from "./panic";

/** The type of a JSON value. */
export enum JsonKind {
  Null,
  Boolean,
  Number,
  Text,
  List,
  Object,
}

/** Scalars share these arrays and never read them. A plugin's memory is not reused, so each allocation costs time. */
const noValues: Json[] = [];
const noNames: string[] = [];

/**
 * A JSON value with strict accessors. A wrong type or a missing key aborts the plugin with the value's path in the
 * message, instead of silently returning a default.
 */
export class Json {
  /** The list or object from which this value was last read, and the value's position there. */
  private parent: Json | null = null;
  private position: i32 = 0;
  private rootPath: string = "";
  private flag: bool = false;
  private number: f64 = 0;
  private text: string = "";

  private constructor(
    readonly kind: JsonKind,
    private readonly list: Json[] = noValues,
    private readonly names: string[] = noNames,
  ) {}

  /** The value's path for error messages, such as `items[0].properties.command`. */
  get path(): string {
    const parent = this.parent;
    if (parent === null) return this.rootPath;
    const above = parent.path;
    if (parent.kind == JsonKind.List) return `${above}[${this.position}]`;
    return above.length > 0
      ? `${above}.${parent.names[this.position]}`
      : parent.names[this.position];
  }

  set path(path: string) {
    this.parent = null;
    this.rootPath = path;
  }

  static null(): Json {
    return new Json(JsonKind.Null);
  }

  static boolean(value: bool): Json {
    const json = new Json(JsonKind.Boolean);
    json.flag = value;
    return json;
  }

  static number(value: f64): Json {
    const json = new Json(JsonKind.Number);
    json.number = value;
    return json;
  }

  /** Returns a number that is serialized with its original text, because parsing may change the last digit. */
  static writtenNumber(value: f64, text: string): Json {
    const json = Json.number(value);
    json.text = text;
    return json;
  }

  static text(value: string): Json {
    const json = new Json(JsonKind.Text);
    json.text = value;
    return json;
  }

  static list(values: Json[] = []): Json {
    return new Json(JsonKind.List, values);
  }

  static texts(values: string[]): Json {
    const json = Json.list();
    for (let i = 0; i < values.length; i++) json.list.push(Json.text(values[i]));
    return json;
  }

  static object(): Json {
    return new Json(JsonKind.Object, [], []);
  }

  /** Appends a value to this list, and returns the list. */
  push(value: Json): Json {
    this.list.push(value);
    return this;
  }

  /** Sets a key of this object, and returns the object. Keys keep their insertion order. */
  set(name: string, value: Json): Json {
    const at = this.names.indexOf(name);
    if (at < 0) {
      this.names.push(name);
      this.list.push(value);
    } else this.list[at] = value;
    return this;
  }

  setText(name: string, value: string): Json {
    return this.set(name, Json.text(value));
  }

  get isNull(): bool {
    return this.kind == JsonKind.Null;
  }

  /** Whether an object has the key, with a value that is not null. */
  has(name: string): bool {
    return this.find(name) !== null;
  }

  /** Returns the value of a key, or `null` if the key is missing or its value is null. */
  find(name: string): Json | null {
    this.expectKind(JsonKind.Object);
    const at = this.names.indexOf(name);
    if (at < 0 || this.list[at].kind == JsonKind.Null) return null;
    return this.child(at);
  }

  /** Returns the value of a key, and panics if the key is missing. */
  at(name: string): Json {
    const found = this.find(name);
    if (found === null) panic(`${this.path.length > 0 ? this.path + "." : ""}${name} is missing`);
    return found!;
  }

  /** Returns the object's keys in insertion order. */
  keys(): string[] {
    this.expectKind(JsonKind.Object);
    return this.names;
  }

  asBoolean(): bool {
    this.expectKind(JsonKind.Boolean);
    return this.flag;
  }

  asNumber(): f64 {
    this.expectKind(JsonKind.Number);
    return this.number;
  }

  asInteger(): i64 {
    this.expectKind(JsonKind.Number);
    if (this.number != Math.floor(this.number)) panic(`${this.path} must be an integer`);
    return this.number as i64;
  }

  asText(): string {
    this.expectKind(JsonKind.Text);
    return this.text;
  }

  asList(): Json[] {
    this.expectKind(JsonKind.List);
    for (let i = 0; i < this.list.length; i++) this.child(i);
    return this.list;
  }

  /** Returns the elements of a list of strings. */
  asTexts(): string[] {
    const elements = this.asList();
    const texts: string[] = [];
    for (let i = 0; i < elements.length; i++) texts.push(elements[i].asText());
    return texts;
  }

  /** Returns the string value of a key, or `otherwise` if the key is missing. */
  textOr(name: string, otherwise: string): string {
    const found = this.find(name);
    return found === null ? otherwise : found.asText();
  }

  booleanOr(name: string, otherwise: bool): bool {
    const found = this.find(name);
    return found === null ? otherwise : found.asBoolean();
  }

  integerOr(name: string, otherwise: i64): i64 {
    const found = this.find(name);
    return found === null ? otherwise : found.asInteger();
  }

  textsOr(name: string, otherwise: string[]): string[] {
    const found = this.find(name);
    return found === null ? otherwise : found.asTexts();
  }

  /** Returns the object value of a key, or an empty object if the key is missing. */
  objectOr(name: string): Json {
    const found = this.find(name);
    if (found === null) return Json.object();
    found.expectKind(JsonKind.Object);
    return found;
  }

  /** Serializes the value as JSON. */
  toString(): string {
    const parts: string[] = [];
    this.write(parts);
    return parts.join("");
  }

  private child(position: i32): Json {
    const child = this.list[position];
    child.parent = this;
    child.position = position;
    return child;
  }

  private write(parts: string[]): void {
    switch (this.kind) {
      case JsonKind.Boolean:
        parts.push(this.flag ? "true" : "false");
        break;
      case JsonKind.Number:
        parts.push(this.text.length > 0 ? this.text : formatNumber(this.number));
        break;
      case JsonKind.Text:
        writeQuoted(this.text, parts);
        break;
      case JsonKind.List:
      case JsonKind.Object:
        this.writeElements(parts);
        break;
      default:
        parts.push("null");
    }
  }

  private writeElements(parts: string[]): void {
    const isObject = this.kind == JsonKind.Object;
    parts.push(isObject ? "{" : "[");
    for (let i = 0; i < this.list.length; i++) {
      if (i > 0) parts.push(",");
      if (isObject) {
        writeQuoted(this.names[i], parts);
        parts.push(":");
      }
      this.list[i].write(parts);
    }
    parts.push(isObject ? "}" : "]");
  }

  private expectKind(kind: JsonKind): void {
    if (this.kind == kind) return;
    const where = this.path.length > 0 ? this.path : "the value";
    panic(`${where} must be ${nameOf(kind)}, found ${nameOf(this.kind)}`);
  }
}

function nameOf(kind: JsonKind): string {
  switch (kind) {
    case JsonKind.Null:
      return "nothing";
    case JsonKind.Boolean:
      return "a boolean";
    case JsonKind.Number:
      return "a number";
    case JsonKind.Text:
      return "a text";
    case JsonKind.List:
      return "a list";
    default:
      return "a map";
  }
}

function formatNumber(value: f64): string {
  const isInteger = value == Math.floor(value) && Math.abs(value) < 9007199254740992.0;
  return isInteger ? (value as i64).toString() : value.toString();
}

/** Appends a quoted and escaped JSON string. */
function writeQuoted(text: string, parts: string[]): void {
  parts.push('"');
  let start = 0;
  for (let i = 0; i < text.length; i++) {
    const code = text.charCodeAt(i);
    if (code >= 0x20 && code != 0x22 && code != 0x5c) continue;
    parts.push(text.substring(start, i));
    parts.push(escapeOf(code));
    start = i + 1;
  }
  parts.push(text.substring(start));
  parts.push('"');
}

function escapeOf(code: i32): string {
  if (code == 0x22) return '\\"';
  if (code == 0x5c) return "\\\\";
  if (code == 0x0a) return "\\n";
  return "\\u" + code.toString(16).padStart(4, "0");
}
