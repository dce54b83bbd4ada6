/** Tests the fence guard, the watchdog script for exclusive instances, with a real shell and real processes. */
import assert from "node:assert/strict";
import { guardScript } from "../../../core/agent/runtime/fencing/fence.ts";
import { eventually } from "../../support/eventually.ts";

async function startTicks(pid: number): Promise<string> {
  const stat = await Deno.readTextFile(`/proc/${pid}/stat`);
  return stat.slice(stat.lastIndexOf(")") + 2).split(" ")[19];
}

function startProgram(): Deno.ChildProcess {
  return new Deno.Command("setsid", { args: ["sleep", "1000"], stdin: "null" }).spawn();
}

Deno.test("the fence guard leaves processes running while it is fed, and stops only the listed processes when feeding stops", async () => {
  const directory = await Deno.makeTempDir({ prefix: "khutulun-test-" });
  const [listed, reused, other] = [startProgram(), startProgram(), startProgram()];
  const all = [listed, reused, other];
  try {
    const isSleep = ({ pid }: Deno.ChildProcess) =>
      Deno.readTextFileSync(`/proc/${pid}/comm`).trim() === "sleep";
    await eventually(() => all.every(isSleep));
    const pidFile = async (name: string, pid: number, ticks: string) => {
      await Deno.writeTextFile(`${directory}/${name}.pid`, `${pid} ${ticks} note\n`);
      return `shop ${name} ${directory}/${name}.pid\n`;
    };
    const list = [
      await pidFile("db-0", listed.pid, await startTicks(listed.pid)),
      // Pid reuse: the start time does not match, so the pid belongs to another process.
      await pidFile("db-1", reused.pid, "1"),
      `shop db-2 ${directory}/missing.pid\n`,
      "shop db-3 \n",
    ];
    await Deno.writeTextFile(`${directory}/list`, list.join(""));
    await Deno.writeTextFile(`${directory}/feed`, "0\n");
    // This `sleep` reports each pause of the guard, and returns when the test writes a line or closes the input.
    await Deno.writeTextFile(`${directory}/sleep`, "#!/bin/sh\nprintf .\nread -r _\n", {
      mode: 0o755,
    });
    const guard = new Deno.Command("/bin/sh", {
      args: ["-c", guardScript, "fence", `${directory}/feed`, `${directory}/list`, "1", "5"],
      env: { PATH: `${directory}:${Deno.env.get("PATH")}` },
      stdin: "piped",
      stdout: "piped",
      stderr: "null",
    }).spawn();
    all.push(guard);
    const [pauses, input] = [guard.stdout.getReader(), guard.stdin.getWriter()];
    const resume = () => input.write(new TextEncoder().encode("\n"));
    for (let feeds = 1; feeds <= 15; feeds++) {
      await pauses.read();
      await Deno.writeTextFile(`${directory}/feed`, `${feeds}\n`);
      await resume();
    }
    await pauses.read();
    assert.ok(isSleep(listed));
    await resume();
    assert.equal((await listed.status).signal, "SIGTERM");
    await input.close();
    await guard.status;
    assert.ok(isSleep(reused) && isSleep(other));
  } finally {
    for (const child of all) {
      try {
        child.kill("SIGKILL");
      } catch { /* The process has already exited. */ }
      await child.status;
    }
    await Deno.remove(directory, { recursive: true });
  }
});
