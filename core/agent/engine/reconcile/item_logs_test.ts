import { deepEqual } from "node:assert/strict";
import { VirtualClock } from "../../../sim/mod.ts";
import { ItemLogs } from "./item_logs.ts";

Deno.test("lastLines() shows the error of a failed start, although systemd has killed many processes since", async () => {
  const cause = ["Error: runc create failed", "web-0.service: Main process exited, code=exited"];
  const kills = Array.from(
    { length: 12 },
    (_, at) => `web-0.service: Killing process ${1000 + at} (podman) with signal SIGKILL.`,
  );
  const clock = new VirtualClock();
  const logs = new ItemLogs({
    clock,
    planner: {
      host: { systemd: "system" },
      ask: (_action, _resolver, _items, { own }) => ({
        responses: new Map(own ? [] : [["web-0", { command: { argv: ["journalctl"] } }]]),
      }),
    },
    processes: { run: () => ({ code: 0, stdout: [...cause, ...kills].join("\n"), stderr: "" }) },
    redactors: { of: () => ({ text: (text) => text }) },
  });
  const { lines } = await clock.run(logs.lastLines({ item: { id: "web-0" } }));
  deepEqual(lines.map(({ text }) => text), cause);
});
