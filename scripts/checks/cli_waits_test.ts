import { deepEqual } from "node:assert/strict";
import { walkFiles } from "../lib/walk_files.ts";

const root = new URL("../..", import.meta.url).pathname;

const timer = /\b(setTimeout|setInterval|sleep|poll)\(|client\/poll\.ts|"\.\/poll\.ts"/;

/** The files of the CLI that may sleep or set a timer, with the reason. */
const allowed = {
  "client/poll.ts": "implements the pause",
  "client/wait.ts": "implements the wait",
  "client/reconnect.ts": "retries a connection",
  "client/with_agent.ts": "waits for systemd to start the agent",
  "commands/agent/install.ts": "waits for the agent that it has installed",
  "client/show_rows.ts": "--watch runs until Ctrl-C",
  "commands/apply/apply.ts": "--watch runs until Ctrl-C",
  "commands/top/refresh_scheduler.ts": "top runs until Ctrl-C",
  "completion/live_names.ts": "limits one request",
  "render/terminal/planning_progress.ts": "redraws a line",
};

Deno.test("no command sleeps in a loop of its own, instead of using core/cli/client/wait.ts", () => {
  const found = [...walkFiles(root, ["core/cli"], ".ts")].filter((path) =>
    !path.endsWith("_test.ts") && timer.test(Deno.readTextFileSync(root + path))
  );
  deepEqual(found.sort(), Object.keys(allowed).map((path) => `core/cli/${path}`).sort());
});
