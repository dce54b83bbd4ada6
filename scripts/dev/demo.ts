/**
 * Builds the plugins and runs the demo from this checkout.
 *
 *     deno task demo [--keep]
 *
 * `--keep` leaves the cluster running, and prints its location and commands to try.
 */
import { buildDashboard } from "../build/dashboard.ts";
import { buildPlugins } from "../build/plugins.ts";
import { playDemo } from "../../core/demo/play_demo.ts";
import { say } from "../../core/demo/output.ts";
import { checkoutProgram } from "../../core/demo/session.ts";
import { readArguments } from "../lib/read_arguments.ts";

if (import.meta.main) {
  const { values: { keep } } = readArguments({
    task: "deno task demo",
    about: "Builds the plugins, and runs the demo on a single-host cluster from this checkout.",
    options: { keep: { about: "leaves the cluster running, and prints commands to try" } },
  });
  const prepare = () => build(keep === true);
  Deno.exit(await playDemo({ program: checkoutProgram, keep, prepare }));
}

/** Builds the plugins, and also the dashboard if the cluster is kept running. */
async function build(isKept: boolean): Promise<void> {
  say("Building the plugins");
  for (const { name, isCompiled, wasmBytes } of await buildPlugins()) {
    const how = isCompiled ? "compiled" : "up to date";
    console.log(`  ${name.padEnd(10)} ${how}, ${Math.ceil(wasmBytes / 1024)} KiB`);
  }
  if (isKept) await buildDashboard();
}
