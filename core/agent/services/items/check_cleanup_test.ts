import { deepEqual, equal, match, notEqual } from "node:assert/strict";
import { eventually } from "../../../../tests/support/eventually.ts";
import { VirtualClock } from "../../../sim/mod.ts";
import { CheckCleanup, killScript } from "./check_cleanup.ts";
import { ContainerChecks } from "./container_checks.ts";

/** Runs a check through `podman exec`. The check ends after `lastsMs`, or when `killsNeeded` kill commands have run. */
async function check({ lastsMs = 600_000, killsNeeded = 1, mode = "system", pid = 1 }) {
  const clock = new VirtualClock();
  const commands = [];
  const killed = Promise.withResolvers();
  const run = ({ argv, timeoutMs }) => {
    commands.push(argv.join(" ").replace(killScript, "KILL"));
    if (argv.includes(killScript)) {
      if (--killsNeeded === 0) killed.resolve({ exit: 0 });
      return Promise.resolve({ exit: 0 });
    }
    const result = lastsMs < timeoutMs ? { exit: 0 } : { failure: "timeout" };
    return Promise.race([
      killed.promise,
      clock.sleep(Math.min(lastsMs, timeoutMs)).then(() => result),
    ]);
  };
  const checks = new ContainerChecks({ run }, {}, new CheckCleanup(clock, { run }, mode));
  const enter = ["podman", "exec", "web"];
  const result = await clock.run(checks.run({ enter, pid }, ["ping"], 1_000));
  const [variable] = /KHUTULUN_CHECK=\w+/.exec(commands[0]) ?? [];
  return { result, variable, commands: commands.map((each) => each.replace(variable, "MARK")) };
}

const entered = "podman exec --env=MARK web ping";

Deno.test("a check that times out in a container has its processes killed, and fails even if it then exits with 0", async () => {
  const { commands, result } = await check({});
  deepEqual([commands, result], [[entered, "sh -c KILL MARK"], { failure: "timeout" }]);
  match((await check({ mode: "user" })).commands[1], /^podman unshare sh/);
});

Deno.test("a check that starts only after its timeout is killed too", async () => {
  equal((await check({ killsNeeded: 2 })).commands.length, 3);
});

Deno.test("a check that ends in time starts no other command, and another container has another variable", async () => {
  const { commands, result, variable } = await check({ lastsMs: 900 });
  deepEqual([commands, result], [[entered], { exit: 0 }]);
  notEqual((await check({ pid: 2 })).variable, variable);
});

Deno.test("the script kills the marked processes and no others, and a parent reaps its child", async () => {
  const id = crypto.randomUUID();
  const start = (mark) =>
    new Deno.Command("sh", {
      args: ["-c", "sleep 600; echo $?"],
      env: { KHUTULUN_CHECK: mark },
      stdout: "piped",
      stderr: "null",
    }).spawn();
  const kill = (mark) =>
    new Deno.Command("sh", { args: ["-c", killScript, `KHUTULUN_CHECK=${mark}`] }).output();
  const childrenOf = ({ pid }) => Deno.readTextFileSync(`/proc/${pid}/task/${pid}/children`);
  const [marked, other] = [start(id), start(`${id}0`)];
  try {
    await eventually(() => childrenOf(marked) !== "" && childrenOf(other) !== "");
    const child = childrenOf(marked).trim();
    await kill(id);
    await marked.status;
    equal(await Deno.stat(`/proc/${child}`).catch(() => "reaped"), "reaped");
    notEqual(childrenOf(other), "");
  } finally {
    await Promise.all([kill(id), kill(`${id}0`)]);
    await Promise.all([marked.output(), other.output()]);
  }
});
