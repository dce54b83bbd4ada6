import { fail } from "../../base/mod.ts";
import { exitCodeMeanings } from "../exit_codes.ts";
import type { OutputFlags } from "../flags.ts";
import { printData } from "../render/output.ts";
import type { Surroundings } from "../surroundings.ts";

export interface VersionFlags extends OutputFlags {
  readonly licences?: boolean;
}

/**
 * Prints the version and build details. Scripts can rely on the first line and on `-o name`, which have no build
 * details.
 */
export async function printVersion(
  it: Surroundings,
  { output, licences }: VersionFlags,
): Promise<void> {
  if (licences) return await printLicences(it, output);
  const { version } = it;
  if (output === "name") return it.stdout.write(`${version}\n`);
  const { kind, architecture, runtime, plugins } = await it.build();
  if (output === "json" || output === "yaml") {
    return await printData(it, output, { version, build: kind, architecture, runtime, plugins });
  }
  it.stdout.write(
    `khutulun ${version}\n` +
      `build    ${kind}, ${architecture}\n` +
      `runtime  ${runtime}\n` +
      `plugins  ${plugins.join(", ") || "none"}\n`,
  );
}

async function printLicences(it: Surroundings, output: OutputFlags["output"]): Promise<void> {
  const what = "Cannot print the licences";
  if (output !== "table") {
    fail("CLI_USAGE", { what, why: "They are text", fix: "Leave out --output" });
  }
  const text = await it.licences();
  if (text === undefined) {
    fail("CLI_USAGE", {
      what,
      why: "This checkout was not built",
      fix: "Build it: deno task build",
    });
  }
  it.stdout.write(text);
}

export function helpExitCodes(it: Surroundings): Promise<void> {
  it.stdout.write(
    exitCodeMeanings.map(([code, meaning]) => `${String(code).padStart(3)}  ${meaning}\n`).join(""),
  );
  return Promise.resolve();
}
