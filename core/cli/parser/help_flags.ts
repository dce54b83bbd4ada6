/** `--help` and `--help-all`. They replace the parser's own options, which cannot load the help code on demand. */
import type { ApplicationFlagFunction, ApplicationText, StricliIntegration } from "@stricli/core";
import type { CliContext } from "./command.ts";

export function helpFlags(
  { briefs }: ApplicationText,
): Record<string, StricliIntegration<CliContext>> {
  const flag = { global: true, run: printPage };
  return {
    help: { flag: { ...flag, brief: briefs.help, aliases: ["h"], defaultForRouteMap: true } },
    helpAll: { flag: { ...flag, brief: briefs.helpAll, aliases: ["H"], hidden: true } },
  };
}

const printPage: ApplicationFlagFunction<CliContext> = async function (_application, { result }) {
  const { formatHelp, helpPage, wrapHelp } = await import("../help/help_page.ts");
  const { env } = this as CliContext;
  env.stdout.write(wrapHelp(env, formatHelp(helpPage(result.target, result.prefix.slice(1)))));
};
