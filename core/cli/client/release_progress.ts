import type { Progress } from "../../api/mod.ts";
import type { ServiceRef } from "../../base/mod.ts";
import type { CliEnvironment } from "../environment.ts";
import { hasEnded, ReleaseView } from "../render/terminal/release_view.ts";
import { JobOutput } from "./job_output.ts";
import type { Attempt } from "./reconnect.ts";

/** Shows the progress events of a release as rows, with the output of its jobs. */
export class ReleaseProgress {
  readonly #view: ReleaseView;
  readonly #jobs: JobOutput;
  /** If the command has changed nothing, the work that has ended in the first event belongs to an earlier command. */
  #skipsEnded: boolean;

  constructor(env: CliEnvironment, ref: ServiceRef, planned: ReadonlySet<string>) {
    this.#skipsEnded = planned.size === 0;
    this.#view = new ReleaseView(env, planned);
    this.#jobs = new JobOutput(ref, (line) => {
      this.#view.print(line);
      this.#view.update([]);
    });
  }

  async show(
    { item, kind, message, rows: all }: Progress,
    { client, signal }: Attempt,
  ): Promise<void> {
    if (kind === "step" && item !== undefined) this.#view.showStep(item, message);
    if (kind === "settled") this.#view.complete();
    if (all === undefined) return;
    const rows = this.#skipsEnded ? all.filter((row) => !hasEnded(row)) : all;
    this.#skipsEnded = false;
    this.#view.update(rows.filter((row) => row.kind === "build"));
    for (const row of rows) await this.#jobs.update(client, row, signal);
    this.#view.update(rows);
  }

  /** Frees the terminal for other output. */
  pause(): void {
    this.#jobs.stop();
    this.#view.clear();
  }
}
