import {
  type BaseArgs,
  buildCommand,
  buildRouteMap,
  type Command,
  type CommandContext,
  type RouteMap,
  type TypedCommandParameters,
} from "@stricli/core";
import { exitCodeOf, toProblems } from "../../api/mod.ts";
import { contextNamespace } from "../client/context_namespace.ts";
import { Interrupted } from "../client/with_agent.ts";
import { exitCodes } from "../exit_codes.ts";
import { printProblems } from "../render/problems.ts";
import type { CliEnvironment } from "../environment.ts";
import { usageOf, type UsageParameters } from "./usage.ts";

/** The context that the argument parser passes to a command. */
export interface CliContext extends CommandContext {
  readonly env: CliEnvironment;
  /** During shell completion: the words before the word being completed. */
  readonly typed?: readonly string[];
  /** Returns the environment in which suggested commands keep the scope of this command. */
  readonly scoped?: (flags: ScopeFlags) => CliEnvironment;
  /** Set when the command has finished. */
  exitCode?: number;
}

export interface ScopeFlags {
  readonly root?: string;
  readonly namespace?: string;
}

export type CommandGroup = RouteMap<CliContext>;
export type RoutingTarget = Command<CliContext> | CommandGroup;

/** A command's implementation. It returns the exit code, which defaults to 0. Thrown problems are printed. */
export type Action<Flags, Args extends BaseArgs> = (
  env: CliEnvironment,
  flags: Flags,
  ...args: Args
) => Promise<number | void>;

/**
 * Declares a command. `load` imports the implementation only when the command runs, which keeps start-up fast. `usage`
 * is derived from the parameters by default.
 */
export function command<
  Flags extends Readonly<Partial<Record<keyof Flags, unknown>>>,
  Args extends BaseArgs,
>(parts: {
  readonly brief: string;
  readonly details?: string;
  readonly usage?: readonly string[];
  readonly load: () => Promise<Action<Flags, Args>>;
  readonly parameters: TypedCommandParameters<Flags, Args, CliContext>;
}): Command<CliContext> {
  const usage = parts.usage ?? [usageOf(parts.parameters as UsageParameters)];
  const built = buildCommand<Flags, Args, CliContext>({
    docs: { brief: parts.brief, fullDescription: parts.details },
    parameters: parts.parameters,
    loader: async () => {
      const action = await parts.load();
      return async function (this: CliContext, flags: Flags, ...args: Args) {
        let { env } = this;
        try {
          const declared = (parts.parameters as { flags?: object }).flags ?? {};
          if (this.scoped && "root" in declared) env = this.scoped(flags as ScopeFlags);
          const all = await withContextNamespace(env, parts.parameters, flags as object, args);
          this.exitCode = await action(env, all as Flags, ...args) ?? 0;
        } catch (error) {
          if (error instanceof Interrupted) {
            env.stderr.write(`${error.message}\n`);
            this.exitCode = exitCodes.interrupted;
            return;
          }
          const problems = toProblems(error, "run the command");
          await printProblems(env, problems);
          this.exitCode = exitCodeOf(problems);
        }
      };
    },
  });
  return {
    ...built,
    formatUsageLine: ({ prefix }) =>
      usage.map((line) => [...prefix, line].join(" ").trimEnd()).join("\n"),
  };
}

/** Declares a group of subcommands. `hidden` subcommands are meant for scripts and are left out of the help. */
export function group<const Routes extends Record<string, RoutingTarget>>(parts: {
  readonly brief: string;
  readonly details?: string;
  readonly routes: Routes;
  readonly hidden?: Partial<Record<keyof Routes & string, boolean>>;
}): CommandGroup {
  const { brief, details, routes, hidden } = parts;
  const built = buildRouteMap<keyof Routes & string, CliContext>({
    docs: { brief, fullDescription: details, hideRoute: hidden },
    routes,
  });
  return { ...built, formatUsageLine: ({ prefix }) => `${prefix.join(" ")} COMMAND` };
}

/** Gives `--namespace` the default of the context in use, unless the first argument has the form `NAMESPACE/NAME`. */
async function withContextNamespace(
  env: CliEnvironment,
  parameters: object,
  flags: { readonly root?: string; readonly namespace?: string },
  [first]: BaseArgs,
): Promise<object> {
  const declared = (parameters as { flags?: { namespace?: { hasContextDefault?: boolean } } }).flags
    ?.namespace;
  const isQualified = typeof first === "string" && /^[a-z0-9-]+\//.test(first);
  if (!declared?.hasContextDefault || flags.namespace !== undefined || isQualified) return flags;
  const namespace = await contextNamespace(env, flags);
  return namespace === undefined ? flags : { ...flags, namespace };
}
