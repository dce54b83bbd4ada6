/** Records the results of the release tier for one commit, so that an interrupted run can resume. */
import { dirname } from "node:path";

export interface PartResult {
  /** A test file or a lab scenario. */
  readonly part: string;
  readonly hasPassed: boolean;
  readonly seconds: number;
}

export interface PartStatus {
  readonly part: string;
  readonly state: "passed" | "failed" | "not run";
  /** The duration of the latest attempt. */
  readonly seconds?: number;
  /** A part that has passed after a failure is flaky, and the report shows that. */
  readonly failures: number;
}

/** A file with one JSON line per attempt. */
export class Ledger {
  constructor(readonly path: string) {}

  record(result: PartResult): void {
    Deno.mkdirSync(dirname(this.path), { recursive: true });
    // The leading newline separates this line from a line that a crash has truncated.
    Deno.writeTextFileSync(this.path, `\n${JSON.stringify(result)}`, { append: true });
  }

  statusOf(parts: readonly string[]): PartStatus[] {
    const results = Map.groupBy(this.#read(), ({ part }) => part);
    return parts.map((part) => {
      const attempts = results.get(part) ?? [];
      const latest = attempts.at(-1);
      const failures = attempts.filter(({ hasPassed }) => !hasPassed).length;
      if (!latest) return { part, state: "not run", failures };
      const state = latest.hasPassed ? "passed" : "failed";
      return { part, state, seconds: latest.seconds, failures };
    });
  }

  #read(): PartResult[] {
    try {
      const lines = Deno.readTextFileSync(this.path).split("\n");
      return lines.filter((line) => line.endsWith("}")).map((line) => JSON.parse(line));
    } catch (error) {
      if (error instanceof Deno.errors.NotFound) return [];
      throw error;
    }
  }
}
