/**
 * Builds the plugins, and plays the demo from this checkout.
 *
 *     deno task demo [--keep]
 *
 * `--keep` leaves the cluster running, and says where it is and what to try next.
 */
import { buildDashboard } from "./build_dashboard.ts";
import { buildPlugins } from "./build_plugins.ts";
import { playDemo } from "../core/demo/play_demo.ts";
import { say } from "../core/demo/say.ts";
import { checkoutProgram } from "../core/demo/session.ts";
import { readArguments } from "./read_arguments.ts";

if (import.meta.main) {
  const { values: { keep } } = readArguments({
    task: "deno task demo",
    about: "Builds the plugins, and plays a session with a cluster of one from this checkout.",
    options: { keep: { about: "leaves the cluster running, and says what to try next" } },
  });
  const prepare = () => build(keep === true);
  Deno.exit(await playDemo({ program: checkoutProgram, keep, prepare }));
}

/** What is left running can be tried in a browser too. */
async function build(isLeft: boolean): Promise<void> {
  say("Building the plugins");
  for (const { name, isCompiled, wasmBytes } of await buildPlugins()) {
    const how = isCompiled ? "compiled" : "there already";
    console.log(`  ${name.padEnd(10)} ${how}, ${Math.ceil(wasmBytes / 1024)} KiB`);
  }
  if (isLeft) await buildDashboard();
}
