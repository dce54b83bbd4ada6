import { type Application, type ApplicationText, buildApplication } from "@stricli/core";
import type { CliContext } from "./command.ts";
import { routes } from "./routes.ts";

/** Builds the argument parser for all commands. `text` replaces the parser's built-in messages. */
export function buildKhutulun(text?: ApplicationText): Application<CliContext> {
  return buildApplication<CliContext>(routes, {
    name: "khutulun",
    scanner: { caseStyle: "allow-kebab-for-camel", allowArgumentEscapeSequence: true },
    documentation: { onlyRequiredInUsageLine: true, disableAnsiColor: true },
    ...(text && { localization: { text } }),
  });
}
