import { fail } from "../../base/mod.ts";
import type { OutputFlags } from "../parser/flags.ts";
import { printData } from "../render/output.ts";
import type { CliEnvironment } from "../environment.ts";

export interface VersionFlags extends OutputFlags {
  readonly licences?: boolean;
}

/**
 * Prints the version and build details. Scripts can rely on the first line and on `-o name`, whose version is the same text
 * as in `host list`.
 */
export async function printVersion(
  env: CliEnvironment,
  { output, licences }: VersionFlags,
): Promise<void> {
  if (licences) return await printLicences(env, output);
  const { version } = env;
  if (output === "name") return env.stdout.write(`${version}\n`);
  const { kind, architecture, runtime, plugins } = await env.build();
  if (output === "json" || output === "yaml") {
    return await printData(env, output, { version, build: kind, architecture, runtime, plugins });
  }
  env.stdout.write(
    `khutulun ${version}\n` +
      `build    ${kind}, ${architecture}\n` +
      `runtime  ${runtime}\n` +
      `plugins  ${plugins.join(", ") || "none"}\n`,
  );
}

async function printLicences(env: CliEnvironment, output: OutputFlags["output"]): Promise<void> {
  const what = "Cannot print the licences";
  if (output !== "table") {
    fail("CLI_USAGE", {
      what,
      why: "The licences are only available as plain text",
      fix: "Leave out --output",
    });
  }
  const text = await env.licences();
  if (text === undefined) {
    fail("CLI_USAGE", {
      what,
      why: "This checkout was not built",
      fix: "Build it: deno task build",
    });
  }
  env.stdout.write(text);
}
