#!/usr/bin/env node
// The launcher of the npm package: runs the bundle with the runtime from the npm package "deno".
const { execFileSync, spawn } = require("node:child_process");
const { existsSync } = require("node:fs");
const { constants } = require("node:os");
const { dirname, join } = require("node:path");

const home = dirname(require.resolve("deno/package.json"));
const deno = join(home, "deno");
// The "deno" package installs its binary when its own launcher first runs.
if (!existsSync(deno)) {
  execFileSync(process.execPath, [join(home, "bin.cjs"), "--version"], { stdio: "ignore" });
}
const flags = [
  "--quiet",
  "-A",
  "--unstable-net",
  "--no-config",
  "--no-lock",
  "--no-remote",
  "--v8-flags=--expose-gc",
];
const main = join(__dirname, "../build/bundle/main.js");
const args = ["run", ...flags, "--no-npm", "--no-prompt", main, ...process.argv.slice(2)];
const child = spawn(deno, args, {
  stdio: "inherit",
  env: { ...process.env, DENO_NO_UPDATE_CHECK: "1" },
});
for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"]) process.on(signal, () => child.kill(signal));
// npx forwards signals only to the intermediate shell, which exits silently. Stop the child when that shell is gone.
if (process.env.npm_command === "exec") {
  const shell = process.ppid;
  setInterval(() => process.ppid === shell || child.kill("SIGTERM"), 500).unref();
}
child.on("exit", (code, signal) => process.exit(code ?? 128 + constants.signals[signal]));
