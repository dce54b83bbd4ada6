/** Determines the context, root and namespace of the running command, for the commands that it suggests. */
import { defaultNamespace } from "../base/mod.ts";
import { qualifiedConnection } from "./client/qualified_connection.ts";
import type { CliEnvironment } from "./environment.ts";
import type { ScopeFlags } from "./parser/command.ts";
import { qualifyCommands, withQualifiedCommands } from "./render/suggested_commands.ts";
import { findScopeOptions } from "./scoped_commands.ts";

/** The commands whose standard output has users' own text, which must stay unchanged. */
const dataCommands =
  /^(service (logs|exec|output|inputs|script|run)|job run|secret show|tosca|import)( |$)/;

/** `words` is the command line, without the program and `--context`. */
export function withCommandScope(
  env: CliEnvironment,
  words: readonly string[],
  flags: ScopeFlags,
): CliEnvironment {
  const namespace = flags.namespace ??
    /^(?:service|data|job) [a-z]+ ([a-z0-9-]+)\/[a-z0-9-]+( |$)/.exec(words.join(" "))?.[1];
  const scope = {
    context: env.context ?? env.selectedContext(flags.root),
    root: flags.root ?? env.variable("KHUTULUN_ROOT"),
    namespace: namespace === defaultNamespace ? undefined : namespace,
  };
  if (!Object.values(scope).some(Boolean)) return env;
  const printsData = flags.output !== "table" && flags.output !== "wide" ||
    dataCommands.test(words.join(" "));
  const scoped = withQualifiedCommands(
    env,
    (text) => qualifyCommands(text, scope, findScopeOptions),
    printsData,
  );
  // The readers of a shared dashboard have their own contexts.
  const hasOwnLayout = words[0] === "top" ||
    words[0] === "dashboard" && !("listen" in flags && flags.listen);
  const connect: CliEnvironment["connect"] = (root) =>
    qualifiedConnection(scoped, env.connect(root));
  return hasOwnLayout ? Object.create(scoped, { connect: { value: connect } }) : scoped;
}
