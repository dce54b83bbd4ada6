/** SIGKILL for a real agent. The simulator covers every fault point, including those before the graph is stored, and the lab covers systemd. */
import assert from "node:assert/strict";
import { SeededRandom } from "../../../core/sim/mod.ts";
import { eventually } from "../../support/eventually.ts";
import { RealAgent } from "../../support/system/real_agent.ts";
import { killIfRunning } from "../../support/system/sandbox.ts";
import { testSize } from "../../support/test_size.ts";

const template = new URL("../../../examples/hello-world", import.meta.url).pathname;
const deploy = ["service", "deploy", "hello", template];
const remove = ["service", "delete", "hello"];
const rounds = testSize({ sample: 1, full: 3 });

Deno.test("kill -9 of the agent leaves workloads running, and the restarted agent does not restart or change them", () =>
  RealAgent.withRunning(async (agent) => {
    await agent.must(...deploy);
    const pids = () => agent.workloads().map(({ pid }) => pid);
    const pidFiles = () =>
      agent.serviceFiles().filter((path) => path.endsWith(".pid"))
        .map((path) => Deno.readTextFileSync(path));
    const before = { pids: pids(), pidFiles: pidFiles() };
    assert.deepEqual([before.pids.length, before.pidFiles.length], [2, 2]);
    await agent.stop("SIGKILL");
    assert.deepEqual(pids(), before.pids);
    await agent.start();
    assert.match(await agent.must(...deploy), /No changes/);
    assert.deepEqual({ pids: pids(), pidFiles: pidFiles() }, before);
  }));

Deno.test("kill -9 during deploys, updates and deletes duplicates no workload and leaves no files behind", () =>
  RealAgent.withRunning(async (agent) => {
    const random = new SeededRandom("real kill");
    /** Stages of every operation: the graph is stored, steps begin, a process starts or stops. */
    const stages = [
      () => agent.state().filter((path) => /\/clout\.\d+$/.test(path)).join(),
      () => String(agent.log.match(/Running a plan of/g)?.length),
      () => agent.workloads().map(({ pid }) => pid).join(),
    ];
    const operations = [deploy, [...deploy, "--input", "greeting=changed"], remove];
    const firstStage = random.integer(0, stages.length - 1);
    for (let round = 0; round < rounds; round++) {
      for (const [index, operation] of operations.entries()) {
        // After three rounds, each operation has been interrupted at each stage.
        const observe = stages[(firstStage + round + index) % stages.length];
        const killsCommand = random.next() < 0.3;
        const before = observe();
        await agent.run(operation, {
          async during(command) {
            await eventually(() => observe() !== before, undefined, 5);
            if (killsCommand) killIfRunning(command.pid, "SIGKILL");
            await agent.stop("SIGKILL");
            await agent.start();
          },
        });
        // The graph was stored before the kill, so the restarted agent completes the operation without a new request.
        const expected = operation === remove ? [] : ["ready"];
        await eventually(async () => {
          const running = agent.workloads().map(({ command }) => command);
          assert(running.length <= 2, running.join("\n"));
          const services: { phase: string }[] = await agent.ask("service", "list");
          return services.map(({ phase }) => phase).join() === expected.join();
        });
        assert.equal(agent.workloads().length, expected.length * 2);
      }
      assert.deepEqual(agent.serviceFiles(), []);
    }
  }));
