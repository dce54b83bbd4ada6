/**
 * Checks formatting, lint, types and imports, and runs the fast test tier. Stops at the first step that fails.
 *
 *     deno task ok
 */
import { readArguments } from "../lib/read_arguments.ts";

const checks = [
  ["fmt", "--check"],
  ["lint"],
  ["task", "check"],
  ["task", "arrows"],
  ["task", "test"],
];

readArguments({
  task: "deno task ok",
  about:
    "Checks formatting, lint, types and imports, and runs the fast test tier. Run it before each commit.",
});
for (const args of checks) {
  const cwd = new URL("../..", import.meta.url).pathname;
  const { code } = await new Deno.Command(Deno.execPath(), { args, cwd }).spawn().status;
  if (code !== 0) Deno.exit(code);
}
