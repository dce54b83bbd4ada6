/**
 * The command-line interface. `runCli()` takes arguments, prints text and returns an exit code.
 *
 * Commands reach the agent only through `api/`, and the operating system only through `CliEnvironment`, so tests can
 * run them in memory. Each topic in `commands/` has declarations (`*routes.ts`), which are loaded if the command
 * line names the topic, and implementations, which are loaded only when their command runs.
 *
 * `parser/` declares commands and flags, `client/` calls the agent, `files/` reads and uploads the user's files,
 * `render/` formats output, and `help/` explains commands and problem codes.
 */
export { type Context, parseContext } from "./context.ts";
export { exitCodeMeanings, exitCodes } from "./exit_codes.ts";
export { runCli } from "./run_cli.ts";
export type {
  BuildView,
  CliEnvironment,
  ContextFiles,
  DashboardOptions,
  DashboardServer,
  InstalledAgent,
  JoinOptions,
  SeedOptions,
  SourceInfo,
  SshSession,
  TextOutput,
  UserFiles,
  UserTerminal,
} from "./environment.ts";
