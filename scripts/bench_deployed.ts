import { type BenchAgent, untilMarked } from "./bench_agent.ts";
import type { Workload } from "./bench_life.ts";

/** A workload that an agent deploys from its registered template `sleepers`. */
export class AgentWorkload implements Workload {
  readonly #agent: BenchAgent;
  readonly #service: string;
  readonly #count: number;
  #generation = 0;

  constructor(agent: BenchAgent, service: string, count: number) {
    this.#agent = agent;
    this.#service = service;
    this.#count = count;
  }

  async create(marks: string): Promise<void> {
    const deploying = this.#agent.deploy(this.#service, "sleepers", { mark: marks });
    await Promise.all([untilMarked(marks, this.#count), deploying]);
    this.#generation = await deploying;
  }

  async settle(): Promise<void> {
    await this.#agent.settled(this.#service, this.#generation);
  }

  async update(marks: string): Promise<void> {
    await this.create(marks);
  }

  async delete(): Promise<void> {
    await this.#agent.remove(this.#service);
  }
}
