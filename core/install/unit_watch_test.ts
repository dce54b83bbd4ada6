import assert from "node:assert/strict";
import type { Problem } from "../base/mod.ts";
import type { Command, CommandResult } from "../ports/mod.ts";
import { isUnitStarting, watchAgentUnit } from "./unit_watch.ts";

interface Seen {
  readonly active?: string;
  readonly restarts?: number;
  /** As in waitid(2): 1 for an exit, 2 for a signal. */
  readonly code?: number;
  readonly status?: number;
  readonly pid?: number;
}

/** Polls once per unit status, and returns the results and the commands that ran. */
async function look(seen: readonly (Seen | "silent")[], mode: "system" | "user" = "system") {
  const lines: string[] = [];
  const left = [...seen];
  const run = ({ argv }: Command): Promise<CommandResult> => {
    lines.push(argv.join(" "));
    if (argv[0] === "journalctl") return answer("GOSSIP_PORT_TAKEN\n  what: Cannot listen\n");
    const it = left.shift()!;
    if (it === "silent") return answer("", 1);
    return answer(
      `ActiveState=${it.active ?? "activating"}\nResult=exit-code\nNRestarts=${
        it.restarts ?? 0
      }\n` +
        `ExecMainCode=${it.code ?? 1}\nExecMainStatus=${it.status ?? 1}\n` +
        `ExecMainPID=${it.pid ?? 42}\n`,
    );
  };
  const trouble = watchAgentUnit({ processes: { run }, host: "h1", mode, environment: {} });
  const problems: (Problem | undefined)[] = [];
  for (const _ of seen) problems.push(await trouble());
  return { problems, lines };
}

function answer(stdout: string, exit = 0): Promise<CommandResult> {
  return Promise.resolve({ exit, stdout, stderr: "", truncated: false });
}

Deno.test("watchAgentUnit() reports no problem while the agent may still start", async () => {
  const { problems, lines } = await look([
    { active: "activating", restarts: 7 }, // restarts from before the installation
    { active: "active", restarts: 8 },
    "silent",
    { active: "activating", restarts: 9 },
  ]);
  assert.deepEqual(problems, [undefined, undefined, undefined, undefined]);
  assert.ok(lines.every((line) => line.startsWith("systemctl show ")));
});

Deno.test("watchAgentUnit() reports a crash-looping agent with its last log lines", async () => {
  const { problems: [, problem], lines } = await look([{ restarts: 1 }, { restarts: 4, pid: 99 }]);
  assert.equal(problem?.code, "AGENT_UNIT_FAILED");
  assert.equal(
    problem.why,
    "It ended 3 times, the last time with exit code 1. Its last log lines:\n" +
      "GOSSIP_PORT_TAKEN\n  what: Cannot listen",
  );
  assert.match(problem.fix ?? "", /systemd keeps restarting it.*journalctl -u khutulun\.service/);
  assert.match(lines.at(-1)!, /^journalctl .* _PID=99$/);
});

Deno.test("watchAgentUnit() reports a failed unit at once", async () => {
  const { problems: [problem], lines } = await look(
    [{ active: "failed", code: 2, status: 9 }],
    "user",
  );
  assert.match(problem?.why ?? "", /^It ended by signal 9\. Its last log lines/);
  assert.match(problem?.fix ?? "", /start it: systemctl --user restart.*journalctl --user -u/);
  assert.match(lines[0], /^systemctl --user show /);
});

Deno.test("watchAgentUnit() reports the previous exit status while the next process runs", async () => {
  const { problems, lines } = await look([
    { restarts: 0, code: 0, pid: 7 },
    { restarts: 3, code: 0, pid: 10 }, // no exit has been observed yet
    { restarts: 3, status: 5, pid: 10 },
    { restarts: 4, code: 0, pid: 11 },
  ]);
  assert.deepEqual(problems.slice(0, 2), [undefined, undefined]);
  assert.match(problems[2]?.why ?? "", /^It ended 3 times, the last time with exit code 5/);
  assert.match(problems[3]?.why ?? "", /^It ended 4 times, the last time with exit code 5/);
  assert.match(lines.at(-1)!, /_PID=10$/);
});

Deno.test("watchAgentUnit() reads no log if no process has run", async () => {
  const { problems: [problem], lines } = await look([{ active: "failed", code: 0, pid: 0 }]);
  assert.equal(problem?.why, "Its unit has stopped (exit-code)");
  assert.equal(lines.length, 1);
});

Deno.test("isUnitStarting() distinguishes a starting agent from a stopped agent", async () => {
  const isStarting = (stdout: string) => {
    const processes = { run: () => answer(stdout) };
    return isUnitStarting({ processes, host: "h1", mode: "system", environment: {} });
  };
  assert.equal(await isStarting("ActiveState=active\nJob=\n"), true);
  assert.equal(await isStarting("ActiveState=activating\nJob=\n"), true); // an automatic restart
  assert.equal(await isStarting("ActiveState=inactive\nJob=212\n"), true); // a boot is in progress
  assert.equal(await isStarting("ActiveState=inactive\nJob=\n"), false);
  assert.equal(await isStarting("ActiveState=failed\nJob=\n"), false);
});
