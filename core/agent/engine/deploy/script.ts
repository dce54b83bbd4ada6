import {
  awaitedNames,
  formatServiceRef,
  parentOf,
  redactedText,
  shellLine,
  shellQuote as quote,
  visibleLine,
} from "../../../base/mod.ts";
import {
  type Effect,
  type HostPlan,
  type SecretSource,
  type Step,
  stepText,
  type WriteEffect,
} from "../../../plan/mod.ts";
import { temporaryOf } from "../execute/effects.ts";
import { foldersNamedIn } from "../../services/items/artifact_names.ts";
import { secretsInEnvironment } from "../../services/state/script_secrets.ts";

/**
 * Renders host plans as a POSIX shell script with the agent's steps in order. Readiness waits become comments, because
 * a script cannot check them.
 *
 * @param hasSecretInputs The steps may have redacted values, with which the script must not run.
 */
export function renderScript(plans: readonly HostPlan[], hasSecretInputs = false): string {
  const isRedacted = hasSecretInputs && JSON.stringify(plans).includes(redactedText);
  const advice =
    `Replace each ${redactedText} with the value of its secret input, then delete this line`;
  const lines = ["#!/bin/sh", ...isRedacted ? [`echo ${quote(advice)} >&2; exit 1`] : []];
  if (plans.some(({ steps }) => steps.some((step) => foldersNamedIn(step.do).length > 0))) {
    const why =
      "This script is only for reading: its steps need a Folder, which only an agent can unpack";
    lines.push(`echo ${quote(why)} >&2; exit 1`);
  }
  for (const plan of plans) {
    lines.push(`# Service "${formatServiceRef(plan.ref)}" on host "${plan.host}"`, "set -eu", "");
    for (const step of plan.steps) lines.push(...renderStep(plan, step), "");
    for (const { item, why } of plan.later) lines.push(comment(`After that: ${item}: ${why}`));
  }
  return `${lines.join("\n").trimEnd()}\n`;
}

function renderStep(plan: HostPlan, step: Step): string[] {
  const waits = plan.waits.filter((wait) => wait.item === step.item && wait.gate === step.gate);
  const awaited = awaitedNames(waits.flatMap((wait) => wait.for));
  const lines = [comment(stepText(step))];
  if (awaited.length > 0) {
    const condition = step.gate === "start" ? "ready" : "stopped";
    lines.push(comment(`(once ${condition}: ${awaited.join(", ")})`));
  }
  const commands = withSecrets(plan.ref.namespace, step.do, renderEffect(step.do));
  // Comment out the removal of a shared resource: only the administrator knows whether it is still in use.
  const isOpen = step.sole === undefined;
  return [...lines, ...isOpen ? commands : commands.join("\n").split("\n").map(comment)];
}

/** Runs a script's command in a subshell that has the script's secrets. The dot preserves a value's final line breaks. */
function withSecrets(namespace: string, effect: Effect, commands: string[]): string[] {
  const secrets = "exec" in effect ? secretsInEnvironment(effect.exec.env) : [];
  const assignments = secrets.flatMap(([variable, name]) => [
    `${variable}=$(${showSecret({ namespace, name })} && echo .)`,
    `export ${variable}="\${${variable}%.}"`,
  ]);
  return secrets.length > 0 ? ["(", ...assignments, ...commands, ")"] : commands;
}

function showSecret({ namespace, name }: SecretSource): string {
  return shellLine(["khutulun", "secret", "show", name, "--namespace", namespace, "--reveal"]);
}

/** Escapes line breaks, which would let names from templates and plugins inject commands. */
function comment(text: string): string {
  return `# ${visibleLine(text)}`;
}

function renderEffect(effect: Effect): string[] {
  if ("exec" in effect) {
    const { argv, env = {}, cwd, stdin, okExit } = effect.exec;
    const words = Object.keys(env).length > 0 ? withEnvironment(env, argv) : argv;
    let command = inDirectory(cwd, shellLine(words));
    const others = (okExit ?? []).filter((code) => code !== 0);
    if (others.length === 1) command += ` || [ $? -eq ${others[0]} ]`;
    if (others.length > 1) command += ` || case $? in ${others.join("|")}) ;; *) exit 1 ;; esac`;
    return stdin === undefined ? [command] : withInput(command, stdin);
  }
  if ("write" in effect) return renderWrite(effect.write);
  if ("remove" in effect) {
    const { path, recursive, aside, brought = [] } = effect.remove;
    if (aside !== undefined) {
      return [
        ...brought.length > 0 ? [shellLine(["rm", "-f", ...brought])] : [],
        `rmdir ${quote(path)} 2>/dev/null || mv -T ${quote(path)} ${quote(aside)}`,
      ];
    }
    return [`rm ${recursive ? "-rf" : "-f"} ${quote(path)}`];
  }
  if ("spawn" in effect) {
    const { argv, env, cwd, logPath, pidPath } = effect.spawn;
    const command = shellLine(["setsid", ...withEnvironment(env, argv)]);
    const line = `${command} </dev/null >>${quote(logPath)} 2>&1 & echo $! >${quote(pidPath)}`;
    const directories = new Set([logPath, pidPath].map(parentOf));
    return [shellLine(["mkdir", "-p", ...directories]), inDirectory(cwd, line)];
  }
  const { pidPath } = effect.end;
  return [`kill "$(cut -d' ' -f1 ${quote(pidPath)})" && rm -f ${quote(pidPath)}`];
}

function withEnvironment(env: Readonly<Record<string, string>>, argv: readonly string[]): string[] {
  return ["env", ...Object.entries(env).map(([name, value]) => `${name}=${value}`), ...argv];
}

function inDirectory(cwd: string | undefined, command: string): string {
  return cwd === undefined ? command : `(cd ${quote(cwd)} && ${command})`;
}

function renderWrite(effect: WriteEffect): string[] {
  if (effect.check !== undefined) return renderChecked(effect, effect.check);
  const [user, group] = (effect.owner ?? "").split(":");
  const owner = [...(user ? ["-o", user] : []), ...(group ? ["-g", group] : [])];
  const install = (source: string) =>
    shellLine(["install", "-D", "-m", effect.mode, ...owner, source, effect.path]);
  if (effect.artifact !== undefined) return [install(effect.artifact.path)];
  if (effect.secret !== undefined) return renderSecret(effect.secret, install("/dev/stdin"));
  return withInput(install("/dev/stdin"), effect.text ?? "");
}

/** Writes a temporary file first, so that a failed check stops the script before the file is replaced. */
function renderChecked({ check: _, ...effect }: WriteEffect, check: readonly string[]): string[] {
  const path = temporaryOf(effect.path);
  const commands = [check.map((word) => word.replaceAll("%s", path)), ["mv", path, effect.path]];
  return [...renderWrite({ ...effect, path }), ...commands.map(shellLine)];
}

/** The first line stops the script if the secret is missing, because `set -e` ignores failures before a pipe. */
function renderSecret(source: SecretSource, install: string): string[] {
  const commands = [showSecret(source), ...source.through ? [shellLine(source.through)] : []];
  return [`${commands[0]} >/dev/null`, [...commands, install].join(" | ")];
}

/** Passes text to a command's stdin. A here-document always ends with a newline, so other text uses `printf`. */
function withInput(command: string, text: string): string[] {
  if (!text.endsWith("\n")) return [`printf %s ${quote(text)} | ${command}`];
  let mark = "END";
  while (text.split("\n").includes(mark)) mark += "_";
  return [`${command} <<'${mark}'`, text.slice(0, -1), mark];
}
