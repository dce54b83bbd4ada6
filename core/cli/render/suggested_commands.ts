/**
 * Makes suggested commands safe to paste: each gets the context, root and namespace of the command that prints it. Only the CLI
 * can do this, because an agent does not know how the CLI has reached it.
 */
import {
  type Message,
  message,
  messageOf,
  type MessagePart,
  partsOf,
  renderFields,
  shellLine,
  type SuggestedCommand,
  type SuggestionTarget,
  type WithParts,
  withParts,
} from "../../base/mod.ts";
import type { CommandScope } from "../environment.ts";
import { findScopedCommand } from "../scoped_commands.ts";

/** The part of `CliEnvironment` that this file needs. */
interface Scoped {
  readonly scope?: CommandScope;
}

/** Adds the options that a suggested command accepts and lacks. `command` and the result omit the program's name. */
export function withScope(
  { scope = {} }: Scoped,
  command: string,
  target?: SuggestionTarget,
): string {
  const { name, before, after } = missingOptions(scope, { command, target });
  const start = [shellLine(before), name, shellLine(after)].filter(Boolean).join(" ");
  return start + command.slice(name.length);
}

/** Renders the messages of a problem or view for the running command. A second call changes nothing. */
export function renderSuggestions<View extends WithParts>({ scope }: Scoped, view: View): View {
  if (scope === undefined) return view;
  const render = (part: Exclude<MessagePart, string>): MessagePart =>
    "command" in part
      ? { ...part, command: withScope({ scope }, part.command, part.target) }
      : part;
  return withScopeNote(scope, renderFields(view, render));
}

function missingOptions(
  { context, root, namespace }: CommandScope,
  { command, target }: SuggestedCommand,
): { readonly name: string; readonly before: string[]; readonly after: string[] } {
  const [ownArguments] = command.split(" -- ");
  const words = ownArguments.split(/\s+/);
  const hasContext = words[0] === "--context";
  const found = findScopedCommand(words.slice(hasContext ? 2 : 0));
  if (found === undefined) return { name: "", before: [], after: [] };
  const nameLength = (hasContext ? 2 : 0) + found.name.split(" ").length;
  const has = (option: string): boolean => words.some((each) => each.split("=")[0] === option);
  const addsContext = context && !hasContext && !found.actsOnHost && target !== "host" &&
    target !== "administrator";
  const addsRoot = root && !context && !hasContext && !has("--root") && target !== "host";
  const hasNamespace = has("-n") || has("--namespace") || /^[\w-]+\//.test(words[nameLength] ?? "");
  const addsNamespace = namespace && found.options.includes("namespace") && !hasNamespace &&
    target !== "defaultNamespace";
  return {
    name: words.slice(0, nameLength).join(" "),
    before: addsContext ? ["--context", context] : [],
    after: [
      ...addsRoot ? ["--root", root] : [],
      ...addsNamespace ? ["--namespace", namespace] : [],
    ],
  };
}

/** The fields of problems and views that hold a message, in the order in which they are shown. */
const messageFields = ["what", "title", "message", "reason", "why", "fix"] as const;

type Messages = WithParts & Partial<Record<typeof messageFields[number] | "lines", unknown>>;

/** The program's name before a command. A path or a unit name that ends with the name is no command. */
const programName = /(?<![\w./-])khutulun (?=[a-z])/;

/**
 * Plugins, older agents and stored events suggest commands as plain text, without a target. That text stays unchanged, and a
 * separate line names the options that the commands omit.
 */
function withScopeNote<View extends Messages>(scope: CommandScope, view: View): View {
  const fields = messageFields.filter((name) => typeof view[name] === "string");
  const messages = fields.map((name) => messageOf(view, name) as Message);
  const lines = Array.isArray(view.lines) ? view.lines.map(String) : [];
  const omitted = [...messages, ...lines].map((each) =>
    partsOf(each).flatMap((part) => typeof part === "string" ? omittedOptions(scope, part) : [])
  );
  const options = [...new Set(omitted.flat())].sort().join(" ");
  if (options === "") return view;
  const note = `Note: you used ${options}, which the suggested command omits`;
  if ([...messages, ...lines].some((each) => String(each).endsWith(note))) return view;
  const last = omitted.slice(0, fields.length).findLastIndex((each) => each.length > 0);
  return last < 0
    ? { ...view, lines: [...lines, note] }
    : withParts({ ...view, [fields[last]]: message(messages[last], `\n${note}`) }) as View;
}

function omittedOptions(scope: CommandScope, text: string): string[] {
  return text.split(programName).slice(1).flatMap((rest) => {
    const command = rest.split(/[,;.)"](?:\s|$)|\n/)[0];
    const { before, after } = missingOptions(scope, { command });
    return [before, after.slice(0, 2), after.slice(2)].map(shellLine).filter(Boolean);
  });
}
