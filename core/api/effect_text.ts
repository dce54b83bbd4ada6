import type { PlanView } from "../agent/mod.ts";
import { shellLine, shellQuote } from "../base/mod.ts";

type Effect = PlanView["hosts"][number]["steps"][number]["do"];
type WriteEffect = Extract<Effect, { readonly write: unknown }>["write"];

/** Formats a step as equivalent shell commands, or as a sentence if no command exists. File contents are omitted. */
export function effectTexts(effect: Effect): readonly string[] {
  if ("exec" in effect) {
    const { argv, env, cwd } = effect.exec;
    return [`${within(cwd)}${assignments(env)}${shellLine(argv)}`];
  }
  if ("write" in effect) return [writeText(effect.write)];
  if ("remove" in effect) {
    const { path, recursive, aside, brought = [] } = effect.remove;
    if (aside === undefined) return [`rm -${recursive ? "r" : ""}f ${shellQuote(path)}`];
    const [from, to] = [path, aside].map(shellQuote);
    return [
      ...(brought.length > 0 ? [`rm -f ${shellLine(brought)}`] : []),
      `rmdir ${from} 2>/dev/null || mv -T ${from} ${to}`,
    ];
  }
  if ("spawn" in effect) {
    const { argv, env, cwd, logPath } = effect.spawn;
    const command = `${within(cwd)}${assignments(env)}${shellLine(argv)}`;
    return [`${command} >>${shellQuote(logPath)} 2>&1 &`];
  }
  const { pidPath, graceMs } = effect.end;
  return [`kill $(cut -d' ' -f1 ${shellQuote(pidPath)})  # and KILL after ${graceMs / 1_000}s`];
}

function writeText({ path, mode, owner, artifact, secret, check }: WriteEffect): string {
  const file = `write ${path} (${[mode, owner].filter(Boolean).join(" ")})`;
  if (secret) {
    const through = secret.through ? `, through: ${shellLine(secret.through)}` : "";
    return `${file}, the secret "${secret.name}"${through}`;
  }
  const copied = artifact ? `, copied from ${artifact.path}` : "";
  const checked = check ? `, if "${shellLine(check)}" accepts it` : "";
  return `${file}${copied}${checked}`;
}

function within(cwd: string | undefined): string {
  return cwd ? `cd ${shellQuote(cwd)} && ` : "";
}

function assignments(env: Readonly<Record<string, string>> | undefined): string {
  return Object.entries(env ?? {}).map(([name, value]) => `${name}=${shellQuote(value)} `).join("");
}
