import { type Benchmark, timeMs } from "./runner/benchmark.ts";
import { BenchAgent, sleepersTemplate, untilMarked } from "./support/agent.ts";
import { Nomad, whyNoNomad } from "./support/nomad.ts";
import { sleep } from "./support/process_stats.ts";

/** Lets the cleanup of the previous sample finish. */
const pauseMs = 500;

/** Both commands read a file and start the same process, without systemd unless this machine has it. */
export const rows: readonly Benchmark[] = [{
  name: "nomad: one process, from the start of the command until it runs",
  unit: "ms",
  rounds: 9,
  floor: "Nomad",
  skipReason: whyNoNomad,
  async prepare() {
    const [agent, nomad] = [await BenchAgent.start(), await Nomad.start()];
    const template = `${agent.directory}/sleeper.yaml`;
    await Deno.writeTextFile(template, sleepersTemplate(1));
    let count = 0;
    return {
      async sample() {
        const [name, marks] = [`s${count++}`, await agent.newMarks()];
        const args = ["service", "deploy", name, template, `--input=mark=${marks}`, "--no-wait"];
        const ms = await timeStart(marks, () => agent.command(...args));
        await agent.remove(name);
        return ms;
      },
      async floor() {
        const [name, marks] = [`s${count++}`, await agent.newMarks()];
        const job = await nomad.writeJob(name, marks);
        const ms = await timeStart(marks, () => nomad.command("job", "run", "-detach", job));
        await nomad.command("job", "stop", "-detach", "-purge", name);
        return ms;
      },
      close: async () => void await Promise.all([agent.close(), nomad.close()]),
    };
  },
}];

async function timeStart(marks: string, command: () => Promise<unknown>): Promise<number> {
  await sleep(pauseMs);
  const [ms] = await Promise.all([timeMs(() => untilMarked(marks, 1)), command()]);
  return ms;
}
