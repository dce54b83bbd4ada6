import { fail, type Redactor, type ServiceRef, toProblem } from "../../../base/mod.ts";
import type { Step } from "../../../plan/mod.ts";
import type { BackgroundCommand, CommandResult } from "../../../ports/mod.ts";
import type { SecretRef } from "../../../store/mod.ts";
import type { AgentContext } from "../../runtime/context/agent_context.ts";
import { redactOutput } from "../../runtime/context/commands.ts";
import { isRepeatedSetup, sideOfScripts } from "../../services/state/edge_scripts.ts";
import { loadRedactor, scriptSource } from "../../services/state/redaction.ts";
import { appendScriptLog } from "../../services/state/script_logs.ts";
import { secretsInEnvironment } from "../../services/state/script_secrets.ts";
import { variableTextOf } from "../../services/state/secret_values.ts";
import { readServiceState } from "../../services/state/service_state.ts";

/** The kept end of each output stream of one script run. */
const streamCharactersMax = 32 * 1024;
const streamLinesMax = 1_000;

type Environment = Readonly<Record<string, string>>;

/** One run of a script. */
export interface ScriptRun {
  /** The instance or the relationship that the script belongs to. */
  readonly item: string;
  /** The instance whose log gets the output. */
  readonly instance: string;
  /** The prefix of the output's lines, such as `configure` or `add_source web-0`. */
  readonly label: string;
  readonly env: Environment;
}

/** Gives scripts the values of their secrets, and keeps their redacted output. */
export class ScriptCommands {
  readonly #context: AgentContext;
  readonly #open: (secret: SecretRef) => Promise<Uint8Array>;

  constructor(context: AgentContext, open: (secret: SecretRef) => Promise<Uint8Array>) {
    this.#context = context;
    this.#open = open;
  }

  /** Describes a step of the script plugin. Returns `undefined` for any other step. */
  runOf(step: Step): ScriptRun | undefined {
    const { item, key, do: effect } = step;
    if (!("exec" in effect)) return undefined;
    const { argv: [program, operation], env = {} } = effect.exec;
    const { data } = this.#context.options.paths;
    if (!program.startsWith(`${data}/`) || !program.endsWith("/once")) return undefined;
    const side = sideOfScripts(item);
    if (side === undefined) return { item, instance: item, label: operation, env };
    const [instance, other] = side === "source"
      ? [env.SOURCE, env.TARGET]
      : [env.TARGET, env.SOURCE];
    // An item may repeat the scripts of several relationships at once, each with its own secrets to redact.
    const owner = isRepeatedSetup(step) ? key : item;
    return { item: owner, instance, label: `${operation} ${other}`, env };
  }

  /** Returns a script's environment with the values of its secrets, which this host redacts from now on. */
  async environmentOf(ref: ServiceRef, { item, env }: ScriptRun): Promise<Environment> {
    const values = new Map<string, string>();
    for (const [variable, name] of secretsInEnvironment(env)) {
      const value = variableTextOf(variable, await this.#open({ namespace: ref.namespace, name }));
      if (typeof value !== "string") {
        fail("TRUST_SECRET_INVALID", {
          what: `Cannot set variable "${variable}" to secret "${name}": ${value.why}`,
          fix: "Store the secret in base64, and decode it in the script",
        });
      }
      values.set(variable, value);
    }
    if (values.size > 0) this.#context.redactors.set(ref, scriptSource(item), [...values.values()]);
    return { ...env, ...Object.fromEntries(values) };
  }

  /** Appends a script's output to its instance's log, and returns the redacted result. Never throws. */
  async keepOutput(ref: ServiceRef, run: ScriptRun, result: CommandResult): Promise<CommandResult> {
    const context = this.#context;
    let redactor: Redactor = context.redactors.of(ref);
    try {
      const state = await readServiceState(context.store, ref);
      result = redactOutput(result, redactor);
      redactor = await loadRedactor(context, state);
      const lines = [...outputLines(redactOutput(result, redactor)), ...failureLines(result)];
      const labelled = lines.map((line) => `${run.label}: ${line}`);
      await appendScriptLog(context, state, run.instance, labelled);
    } catch (error) {
      const { what, why } = toProblem(error, "keep the output of a script");
      context.logger.log("warning", what, { ...ref, item: run.item, why });
    }
    return redactOutput(result, redactor);
  }
}

/**
 * Omits the output of a script that an earlier agent started with secrets. A secret may have been changed or removed
 * since then, so this agent does not know which values to redact.
 */
export function reattachedScript(
  { env }: ScriptRun,
  command: BackgroundCommand,
): BackgroundCommand {
  if (secretsInEnvironment(env).length === 0) return command;
  const stderr = "[the output is omitted: the script has secrets, and the agent was restarted]\n";
  return {
    note: command.note,
    ageMs: command.ageMs,
    async wait(options): Promise<CommandResult | undefined> {
      const result = await command.wait({ ...options, onLine: () => {} });
      return result && { ...result, stdout: "", stderr, truncated: false };
    },
  };
}

/** Returns the last lines of a script's standard output, followed by the last lines of its standard error. */
export function outputLines({ stdout, stderr, truncated }: CommandResult): string[] {
  return [stdout, stderr].filter((text) => text !== "").flatMap((text) => {
    const all = text.slice(-streamCharactersMax).split("\n");
    // A truncated stream may end in the middle of a secret value, which redaction does not recognise.
    if (all.at(-1) === "" || truncated) all.pop();
    const isCut = text.length > streamCharactersMax || all.length > streamLinesMax;
    return isCut ? ["[some output is omitted]", ...all.slice(-streamLinesMax)] : all;
  });
}

function failureLines({ exit, failure }: CommandResult): string[] {
  return exit === 0 ? [] : [`[failed: ${failure ?? `exit code ${exit}`}]`];
}
