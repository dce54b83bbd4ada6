/** Plays cases in the simulator, on a thread of their own. */
import type { CaseResult } from "../checks/play_case.ts";
import type { AnyCase } from "../families.ts";
import type { Player } from "../run_cases.ts";

/** A thread caches the results of plugin calls, so it is replaced after this many cases. */
const casesPerWorkerMax = 150;

/** In real time. A case takes a few seconds. */
const hangMs = 300_000;

export class SimPlayer implements Player {
  #worker?: Worker;
  #count = 0;

  async play(generated: AnyCase): Promise<CaseResult> {
    if (++this.#count % casesPerWorkerMax === 0) await this.close();
    const worker = this.#worker ??= new Worker(new URL("./sim_worker.ts", import.meta.url), {
      type: "module",
    });
    const { promise, resolve, reject } = Promise.withResolvers<CaseResult>();
    const fail = (why: string): Promise<void> => this.close().then(() => reject(new Error(why)));
    const timer = setTimeout(() => fail("The simulation hangs"), hangMs);
    worker.onmessage = ({ data }: MessageEvent<CaseResult>) => resolve(data);
    worker.onerror = (event) => {
      event.preventDefault();
      void fail(event.message);
    };
    worker.postMessage(generated);
    return await promise.finally(() => clearTimeout(timer));
  }

  close(): Promise<void> {
    this.#worker?.terminate();
    this.#worker = undefined;
    return Promise.resolve();
  }
}
