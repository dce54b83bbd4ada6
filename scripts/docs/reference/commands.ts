/** The reference of commands, made from the same data as `--help`. */
import {
  exitCodeMeanings,
  type HelpPage,
  helpPage,
  loadRoutes,
  type RoutingTarget,
  subcommandsOf,
} from "../../../core/cli/help/mod.ts";
import { type Block, code, heading, type Page, paragraphs, terms } from "./page.ts";

const routes = await loadRoutes();

/** Returns the page that lists all top-level commands and the exit codes. */
export function commandIndex(): Page {
  const { brief, details, usages, groups } = helpPage(routes, []);
  return {
    path: "commands/index",
    title: "Commands",
    blocks: [
      ...paragraphs(`${brief}.`),
      usageBlock(usages),
      ...paragraphs(details),
      ...groups.flatMap(({ title, rows }) => [
        heading(title),
        ...terms("Command", rows.map(([name, text]) => [name, text, linkTo(name)])),
      ]),
      heading("Exit codes"),
      ...terms("Code", exitCodeMeanings.map(([code, meaning]) => [String(code), meaning])),
    ],
  };
}

/** Returns the link to a top-level command's page, or to a subcommand's heading on that page. */
function linkTo(command: string): string {
  const words = command.split(" ");
  return `${words[0]}.md${words.length > 1 ? `#${words.join("-")}` : ""}`;
}

/** The page of a top-level command, or of a group with all its commands. */
export interface CommandPage extends Page {
  readonly name: string;
  readonly brief: string;
}

export function commandPages(): CommandPage[] {
  return subcommandsOf(routes).map(({ name, target }) => ({
    name,
    brief: target.brief,
    path: `commands/${name}`,
    title: `khutulun ${name}`,
    blocks: commandBlocks(target, [name]),
  }));
}

function commandBlocks(target: RoutingTarget, words: readonly string[]): Block[] {
  const help = helpPage(target, words);
  const intro = paragraphs(`${help.brief}.`);
  if (help.commands.length === 0) {
    return [
      ...intro,
      usageBlock(help.usages),
      ...paragraphs(help.details),
      ...terms("Argument", help.arguments),
      ...groupedBlocks(help, help.options, (rows) => terms("Option", rows)),
    ];
  }
  const anchorOf = (name: string) => `#${[...words, name].join("-")}`;
  return [
    ...intro,
    ...paragraphs(help.details),
    ...groupedBlocks(
      help,
      help.commands,
      (rows) => terms("Command", rows.map(([name, text]) => [name, text, anchorOf(name)])),
    ),
    ...subcommandsOf(target).flatMap(({ name, target }) => [
      heading([...words, name].join(" "), words.length === 1 ? 2 : 3),
      ...commandBlocks(target, [...words, name]),
    ]),
  ];
}

type Rows = HelpPage["options"];

/** Returns a labelled list for each group of the page, or one list of `all` rows if the page is flat. */
function groupedBlocks({ groups }: HelpPage, all: Rows, toList: (rows: Rows) => Block[]): Block[] {
  if (groups.length === 0) return toList(all);
  return groups.flatMap(({ title, rows }) => [...paragraphs(`${title}:`), ...toList(rows)]);
}

function usageBlock(usages: readonly string[]): Block {
  return code("text", usages.map((each) => `khutulun ${each}`).join("\n"));
}
