/** `--help` and `--help-all`. They replace the parser's own options, which cannot load the help code on demand. */
import type { ApplicationFlagFunction, ApplicationText, StricliIntegration } from "@stricli/core";
import type { CliContext } from "./command.ts";

export function helpFlags(
  { briefs }: ApplicationText,
): Record<string, StricliIntegration<CliContext>> {
  const short = { global: true, brief: briefs.help, run: printPage({ isComplete: false }) };
  const complete = { global: true, brief: briefs.helpAll, run: printPage({ isComplete: true }) };
  return {
    help: { flag: { ...short, aliases: ["h"], defaultForRouteMap: true } },
    helpAll: { flag: { ...complete, aliases: ["H"], hidden: true } },
  };
}

function printPage(
  { isComplete }: { readonly isComplete: boolean },
): ApplicationFlagFunction<CliContext> {
  return async function (_application, { result }) {
    const { formatHelp, helpPage, wrapHelp } = await import("../help/help_page.ts");
    const { env } = this as CliContext;
    const page = helpPage(result.target, result.prefix.slice(1));
    env.stdout.write(wrapHelp(env, formatHelp(page, isComplete)));
  };
}
