/**
 * Runs a development cluster in temporary directories, and restarts its agents when a source file changes. Services
 * keep running during a restart. Ctrl-C removes the cluster.
 *
 *     deno task dev
 *     deno task dev --hosts 3
 *
 * Each agent has its own directory, loopback address and host name. Shared storage is in the first agent's directory.
 */
import { buildDashboard } from "../build/dashboard.ts";
import { buildPlugins } from "../build/plugins.ts";
import { Session } from "../../core/demo/session.ts";
import { readArguments } from "../lib/read_arguments.ts";

const root = new URL("../..", import.meta.url).pathname;
const watched = [
  ...["main.ts", "core", "dashboard"],
  ...["profiles", "library", "plugins-wasm", "plugin-pdk"],
];
const names = ["alpha", "bravo", "charlie", "delta", "echo", "foxtrot", "golf", "hotel"];
const settleMs = 200;

const { values: { hosts = 1 } } = readArguments({
  task: "deno task dev",
  about:
    "Runs a development cluster on this machine until Ctrl-C, and restarts its agents when a source file changes.",
  options: { hosts: { value: "N", about: "the number of agents (1)", range: [1, names.length] } },
});
const sessions: Session[] = [];
for (const name of names.slice(0, hosts)) {
  sessions.push(await Session.open(`dev-${name}`, undefined, name));
}
const state = `${sessions[0].directory}/state`;
const watcher = Deno.watchFs(watched.map((path) => `${root}${path}`));
Deno.addSignalListener("SIGINT", () => watcher.close());
Deno.addSignalListener("SIGTERM", () => watcher.close());
try {
  await start();
  let timer: ReturnType<typeof setTimeout> | undefined;
  let starting: Promise<void> = Promise.resolve();
  for await (const { kind, paths } of watcher) {
    if (kind === "access" || paths.every((path) => !/\.(css|html|svg|tsx?|ya?ml)$/.test(path))) {
      continue;
    }
    clearTimeout(timer); // Debounce, because editors save a file in several writes.
    timer = setTimeout(() => {
      console.log(`\n# Changed: ${paths.map((path) => path.slice(root.length)).join(", ")}`);
      starting = starting.then(start);
    }, settleMs);
  }
  clearTimeout(timer);
  await starting;
} finally {
  console.log("\n# Removing the cluster");
  for (const session of [...sessions].reverse()) await session.close();
}

/** Rebuilds and restarts the agents. If the build fails, the agents stay stopped until the next change. */
async function start(): Promise<void> {
  for (const session of sessions) await session.stopAgent();
  try {
    await buildPlugins();
    await buildDashboard();
    const [first, ...others] = sessions;
    await startOne(first, 0);
    const token = others.length > 0 ? await first.read("cluster", "token", "create") : "";
    for (const [index, session] of others.entries()) {
      await startOne(session, index + 1, token.trim());
    }
    if (others.length > 0) await first.show("cluster", "status");
  } catch (error) {
    console.error(`\n# ${(error as Error).message}`);
    for (const { agentLog } of sessions) {
      console.error(await Deno.readTextFile(agentLog).catch(() => ""));
    }
  }
}

/** Starts an agent. A new agent joins the cluster with `token`, if a token is given. */
async function startOne(session: Session, index: number, token?: string): Promise<void> {
  console.log(`\n$ export KHUTULUN_ROOT=${session.directory}`);
  const at = ["--address", `127.0.0.${index + 1}`, "--state", state];
  const isNew = await Deno.stat(`${session.directory}/etc/agent.yaml`).then(
    () => false,
    () => true,
  );
  if (token !== undefined && isNew) await session.joinAgent(token, at);
  else await session.startAgent(["--name", "dev", ...at]);
}
