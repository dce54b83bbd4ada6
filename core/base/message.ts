/**
 * Structured messages. A suggested command and a setting depend on the reader, so the creator of a message states them as data:
 *
 *     fix: message("Correct ", theTemplate, ". See: ", suggest(`why ${service}`))
 *
 * In a problem, a view or a stored document, each field is complete plain text, which is all that older versions read. The
 * additional field `parts` has the structure, from which `renderFields` builds the text for a reader.
 */
import { lowerFirst, upperFirst } from "./lower_first.ts";

/**
 * The place of a command that is not meant for the reader's own context, root and namespace:
 *
 * - `host`: a shell on a host of the cluster, other than the reader's shell.
 * - `administrator`: an administrator's context.
 * - `defaultNamespace`: the reader's cluster, but not the namespace that the reader has selected.
 */
export type SuggestionTarget = "host" | "administrator" | "defaultNamespace";

export interface SuggestedCommand {
  /** The arguments of `khutulun`, as they are typed in a shell. */
  readonly command: string;
  readonly target?: SuggestionTarget;
}

/** A setting, or advice about a setting, in the terms of a TOSCA template and of a compose file. */
export interface Setting {
  readonly template: string;
  readonly compose: string;
}

export type MessagePart = string | SuggestedCommand | Setting;

/** An object with message fields. `parts` has an entry for each field that contains a command or a setting. */
export interface WithParts {
  readonly parts?: Readonly<Record<string, readonly MessagePart[]>>;
}

/** Converts to plain text if it is used as a string, or written to a log. */
export class StructuredMessage {
  constructor(readonly parts: readonly MessagePart[]) {}

  toString(): string {
    return this.parts.map(formatPart).join("");
  }

  toJSON(): string {
    return this.toString();
  }
}

export type Message = string | StructuredMessage;

export function suggest(command: string, target?: SuggestionTarget): Message {
  return new StructuredMessage([{ command, ...(target && { target }) }]);
}

export function setting(template: string, compose: string): Message {
  return new StructuredMessage([{ template, compose }]);
}

/** Concatenates messages. The result is a string if it contains no command and no setting. */
export function message(...pieces: readonly Message[]): Message {
  return fromParts(pieces.flatMap(partsOf));
}

export function joinMessages(pieces: readonly Message[], separator: string): Message {
  return message(...pieces.flatMap((each, at) => at === 0 ? [each] : [separator, each]));
}

/** Removes repeated messages. A `Set` cannot, because structured messages are objects. */
export function distinctMessages(all: readonly Message[]): Message[] {
  return [...new Map(all.map((each) => [String(each), each])).values()];
}

/** Like `upperFirst`. */
export function asSentence(clause: Message): Message {
  return changeStart(clause, upperFirst);
}

/** Like `lowerFirst`. */
export function asClause(sentence: Message): Message {
  return changeStart(sentence, lowerFirst);
}

function changeStart(whole: Message, change: (text: string) => string): Message {
  const [first = "", ...rest] = partsOf(whole);
  const start = typeof first === "string"
    ? change(first)
    : "compose" in first
    ? { template: change(first.template), compose: change(first.compose) }
    : first;
  return fromParts([start, ...rest]);
}

type AsText<Value> = Value extends StructuredMessage ? string : Value;

/** Converts the structured messages among an object's fields to plain text, and records their structure in `parts`. */
export function withParts<const Fields extends object>(
  fields: Fields,
): { [Key in keyof Fields]: AsText<Fields[Key]> } & WithParts {
  const { parts: _earlier, ...plain } = fields as Record<string, unknown>;
  const parts: Record<string, readonly MessagePart[]> = {};
  for (const [name, value] of Object.entries(plain)) {
    const found = typeof value === "string" ? textWithParts(value, name, fields) : value;
    if (!(found instanceof StructuredMessage)) continue;
    plain[name] = String(found);
    parts[name] = found.parts;
  }
  return (Object.keys(parts).length > 0 ? { ...plain, parts } : plain) as never;
}

/** The inverse of `withParts` for one field. Use it to copy a message, or to include it in another message. */
export function messageOf<Holder extends WithParts, Name extends keyof Holder & string>(
  holder: Holder,
  name: Name,
): Holder[Name] | StructuredMessage {
  const value = holder[name];
  return typeof value === "string" ? textWithParts(value, name, holder) as never : value;
}

export type PartRenderer = (part: Exclude<MessagePart, string>) => MessagePart;

export function renderMessage(shown: Message, render: PartRenderer): Message {
  return fromParts(partsOf(shown).map((each) => typeof each === "string" ? each : render(each)));
}

/** Builds each structured field of an object from its rendered parts. */
export function renderFields<Holder extends WithParts>(
  holder: Holder,
  render: PartRenderer,
): Holder {
  const rendered = Object.keys(holder.parts ?? {}).flatMap((name) => {
    const found = messageOf(holder, name as keyof Holder & string);
    return found instanceof StructuredMessage ? [[name, renderMessage(found, render)]] : [];
  });
  return withParts({ ...holder, ...Object.fromEntries(rendered) }) as Holder;
}

/** Ignores parts that do not produce the text, because code of any version may have replaced the text and kept `parts`. */
function textWithParts(text: string, name: string, { parts }: WithParts): Message {
  const found = parts?.[name] && new StructuredMessage(parts[name]);
  return found && String(found) === text ? found : text;
}

export function partsOf(piece: Message): readonly MessagePart[] {
  return typeof piece === "string" ? [piece] : piece.parts;
}

/** Merges adjacent strings, so that redaction finds a secret that was split between them. */
function fromParts(all: readonly MessagePart[]): Message {
  const parts: MessagePart[] = [];
  for (const each of all) {
    const last = parts.at(-1);
    if (typeof each === "string" && typeof last === "string") parts[parts.length - 1] = last + each;
    else if (each !== "") parts.push(each);
  }
  return parts.every((each) => typeof each === "string")
    ? parts.join("")
    : new StructuredMessage(parts);
}

function formatPart(part: MessagePart): string {
  if (typeof part === "string") return part;
  return "command" in part ? `khutulun ${part.command}` : part.template;
}
