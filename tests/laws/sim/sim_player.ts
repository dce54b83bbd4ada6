/** Plays cases in the simulator, on a thread of their own. */
import type { Case } from "../cases/model.ts";
import type { CaseResult } from "../checks/play_case.ts";
import type { Player } from "../run_cases.ts";

/** A thread caches the results of plugin calls, so it is replaced after this many cases. */
const casesPerWorkerMax = 150;

export class SimPlayer implements Player {
  #worker?: Worker;
  #count = 0;

  async play(generated: Case): Promise<CaseResult> {
    if (++this.#count % casesPerWorkerMax === 0) await this.close();
    const worker = this.#worker ??= new Worker(new URL("./sim_worker.ts", import.meta.url), {
      type: "module",
    });
    return await new Promise((resolve, reject) => {
      worker.onmessage = ({ data }: MessageEvent<CaseResult>) => resolve(data);
      worker.onerror = (event) => {
        event.preventDefault();
        this.close().then(() => reject(new Error(event.message)));
      };
      worker.postMessage(generated);
    });
  }

  close(): Promise<void> {
    this.#worker?.terminate();
    this.#worker = undefined;
    return Promise.resolve();
  }
}
