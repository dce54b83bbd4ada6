import assert from "node:assert/strict";
import { runInMemory } from "../../../tests/support/cli/fake_environment.ts";
import type { RoutingTarget } from "../parser/command.ts";
import { findTarget, subcommandsOf } from "../parser/command_tree.ts";
import { loadRoutes } from "../routes.ts";
import {
  commandGroups,
  type HelpGroup,
  optionGroupsOf,
  ownOptions,
  sharedOptionGroups,
} from "./groups.ts";

const routes = await loadRoutes();

function targetOf(command: string): RoutingTarget {
  const target = findTarget(routes, command.match(/\S+/g) ?? []);
  assert.ok(target, `groups.ts names "${command}", which is not a command`);
  return target;
}

function optionsOf(command: string): string[] {
  const target = targetOf(command);
  assert.ok("parameters" in target, `"${command}" has no options`);
  return Object.keys(target.parameters.flags ?? {});
}

function namesIn(groups: readonly HelpGroup[]): string[] {
  return groups.flatMap(({ names }) => names);
}

function assertGroupedOnce(
  command: string,
  names: readonly string[],
  groups: readonly HelpGroup[],
): void {
  for (const name of names) {
    const count = namesIn(groups).filter((each) => each === name).length;
    assert.equal(
      count,
      1,
      `"${name}" of "khutulun ${command}" needs exactly one group in core/cli/help/groups.ts`,
    );
  }
}

async function helpOf(line: string, columns: number = 80): Promise<string> {
  return (await runInMemory(line.split(" "), { env: { COLUMNS: String(columns) } })).stdout;
}

function headingsIn(help: string): string[] {
  return help.match(/^[A-Z ]+$/gm) ?? [];
}

Deno.test("every command of a grouped list has one group, and the groups name only commands", () => {
  for (const [command, groups] of commandGroups) {
    assertGroupedOnce(command, subcommandsOf(targetOf(command)).map(({ name }) => name), groups);
    for (const name of namesIn(groups)) targetOf(`${command} ${name}`);
  }
});

Deno.test("every option of a grouped command has one group, and the groups name only options", () => {
  for (const [command, own] of ownOptions) {
    const options = optionsOf(command);
    assertGroupedOnce(command, options, optionGroupsOf(command));
    assert.deepEqual(own.filter((name) => !options.includes(name)), [], command);
  }
  const used = [...ownOptions.keys()].flatMap(optionsOf);
  assert.deepEqual(namesIn(sharedOptionGroups).filter((name) => !used.includes(name)), []);
});

Deno.test("the top-level help starts with the daily commands, names every command and fits a screen", async () => {
  const help = await helpOf("--help");
  assert.match(help, /\n\nDEPLOY AND RUN\n {2}service deploy {2}/);
  assert.match(help, /\n {2}Set up a cluster: +seed, join, /);
  for (const { name } of subcommandsOf(routes)) {
    assert.match(help, new RegExp(`(^ {2}|: +|, )${name}( {2}|,|$)`, "m"));
  }
  for (const text of [help, await helpOf("service --help")]) {
    assert.ok(text.trimEnd().split("\n").length <= 50, text);
  }
});

Deno.test("--help-all and -H print the summary of every command", async () => {
  for (const option of ["--help-all", "-H"]) {
    const help = (await helpOf(option, 100)).replaceAll(/\s+/g, " ");
    for (const { name, target } of subcommandsOf(routes)) {
      assert.ok(help.includes(` ${name} ${target.brief} `), name);
    }
  }
});

Deno.test("a command shows only the option groups that it uses, and a short list stays flat", async () => {
  const [, , ...deploy] = headingsIn(await helpOf("service deploy --help"));
  assert.deepEqual(deploy, sharedOptionGroups.map(({ title }) => title.toUpperCase()));
  const rollback = await helpOf("service rollback --help");
  assert.deepEqual(headingsIn(rollback).slice(2), [
    "EVERYDAY OPTIONS",
    "WAITING AND PROGRESS",
    "GENERAL OPTIONS",
  ]);
  assert.match(
    rollback,
    /\nEVERYDAY OPTIONS\n +--to REQUEST [^]+\n {2}-h, --help +Print this help\n$/,
  );
  assert.deepEqual(headingsIn(await helpOf("service list --help")), ["USAGE", "OPTIONS"]);
  assert.deepEqual(headingsIn(await helpOf("secret --help")), ["USAGE", "COMMANDS", "OPTIONS"]);
});
