import type {
  BackgroundCommand,
  BackgroundCommands,
  BackgroundCommandSpec,
  BackgroundWaitOptions,
  CommandResult,
} from "../ports/mod.ts";
import type { FakeMachine } from "./fake_machine.ts";
import type { FakeProcesses } from "./fake_processes.ts";
import type { Faults } from "./faults.ts";
import type { FakeBackgroundRun } from "./machine_core.ts";

/** One agent process's access to the background commands of its machine. Uses the command models of `FakeProcesses`. */
export class FakeBackgroundCommands implements BackgroundCommands {
  readonly #machine: FakeMachine;
  readonly #faults: Faults;
  readonly #processes: FakeProcesses;

  constructor(machine: FakeMachine, faults: Faults, processes: FakeProcesses) {
    this.#machine = machine;
    this.#faults = faults;
    this.#processes = processes;
  }

  start(spec: BackgroundCommandSpec): Promise<BackgroundCommand> {
    const subject = spec.argv.join(" ");
    this.#processes.commandLines.push(subject);
    return this.#faults.attempt({
      operation: "run",
      subject,
      isEffect: true,
      perform: () => {
        const stop = new AbortController();
        const output: FakeBackgroundRun["output"] = {};
        const result = this.#processes.perform(spec, stop.signal, (line) => {
          output.line = line;
          output.onLine?.(line);
        });
        const startedMs = this.#machine.clock.monotonicMs();
        const run = { note: spec.note, startedMs, stop, result: Promise.resolve(result), output };
        this.#machine.background.add(run);
        return this.#attach(run);
      },
    });
  }

  list(): Promise<BackgroundCommand[]> {
    return Promise.resolve([...this.#machine.background].map((run) => this.#attach(run)));
  }

  #attach(run: FakeBackgroundRun): BackgroundCommand {
    const ageMs = this.#machine.clock.monotonicMs() - run.startedMs;
    return { note: run.note, ageMs, wait: (options) => this.#wait(run, options) };
  }

  async #wait(
    run: FakeBackgroundRun,
    { onLine, stop, detach }: BackgroundWaitOptions,
  ): Promise<CommandResult | undefined> {
    const isAttached = () => !this.#faults.isStopped && !detach.aborted;
    run.output.onLine = (line) => void (isAttached() && onLine(line));
    if (run.output.line !== undefined) run.output.onLine(run.output.line);
    void whenAborted(stop).then(() => isAttached() && run.stop.abort());
    const result = await Promise.race([run.result, whenAborted(detach)]);
    // A killed agent never collects the command's result.
    if (this.#faults.isStopped) return await new Promise(() => {});
    if (result !== undefined) this.#machine.background.delete(run);
    this.#machine.clock.touch();
    return result;
  }
}

function whenAborted(signal: AbortSignal): Promise<undefined> {
  return new Promise((resolve) => {
    if (signal.aborted) resolve(undefined);
    else signal.addEventListener("abort", () => resolve(undefined), { once: true });
  });
}
