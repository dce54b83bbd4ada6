/** Determines the context, root and namespace of the running command, for the commands that it suggests. */
import { defaultNamespace } from "../base/mod.ts";
import { qualifiedConnection } from "./client/qualified_connection.ts";
import type { CliEnvironment } from "./environment.ts";
import type { ScopeFlags } from "./parser/command.ts";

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
  const scoped: CliEnvironment = Object.create(env, { scope: { value: scope, enumerable: true } });
  // The readers of a shared dashboard have their own contexts.
  if (words[0] === "dashboard" && "listen" in flags && flags.listen) return scoped;
  const connect: CliEnvironment["connect"] = (root) =>
    qualifiedConnection(scope, env.connect(root));
  return Object.create(scoped, { connect: { value: connect, enumerable: true } });
}
