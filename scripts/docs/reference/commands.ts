/** The reference of commands, made from the same data as `--help`. */
import {
  exitCodeMeanings,
  helpPage,
  loadRoutes,
  type RoutingTarget,
  subcommandsOf,
} from "../../../core/cli/help/mod.ts";
import { type Block, code, heading, type Page, paragraphs, terms } from "./page.ts";

const routes = await loadRoutes();

/** Returns the page that lists all top-level commands and the exit codes. */
export function commandIndex(): Page {
  const { brief, details, usages, commands } = helpPage(routes, []);
  return {
    path: "commands/index",
    title: "Commands",
    blocks: [
      ...paragraphs(`${brief}.`),
      usageBlock(usages),
      ...paragraphs(details),
      heading("All commands"),
      ...terms("Command", commands.map(([name, text]) => [name, text, `${name}.md`])),
      heading("Exit codes"),
      ...terms("Code", exitCodeMeanings.map(([code, meaning]) => [String(code), meaning])),
    ],
  };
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
      ...terms("Option", help.options),
    ];
  }
  const anchorOf = (name: string) => `#${[...words, name].join("-")}`;
  return [
    ...intro,
    ...paragraphs(help.details),
    ...terms("Command", help.commands.map(([name, text]) => [name, text, anchorOf(name)])),
    ...subcommandsOf(target).flatMap(({ name, target }) => [
      heading([...words, name].join(" "), words.length === 1 ? 2 : 3),
      ...commandBlocks(target, [...words, name]),
    ]),
  ];
}

function usageBlock(usages: readonly string[]): Block {
  return code("text", usages.map((each) => `khutulun ${each}`).join("\n"));
}
