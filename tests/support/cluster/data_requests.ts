/** Random user requests about service data during the fault phase: move, start empty, restore and purge. */
import type { ApiHandlers } from "../../../core/agent/mod.ts";
import { hasErrors } from "../../../core/base/mod.ts";
import type { SimulatedCluster } from "../../../core/sim/cluster/mod.ts";
import type { SeededRandom } from "../../../core/sim/mod.ts";
import { refOf } from "./cluster_service.ts";
import type { DataHistory } from "./data_history.ts";
import type { StateWitness } from "./state_witness.ts";

/** A user's data request to an agent. */
export interface DataRequest {
  readonly what: string;
  /** Sends the request, and returns a description of the outcome. */
  ask(handlers: ApiHandlers): Promise<string>;
}

export class DataRequests {
  readonly #cluster: SimulatedCluster;
  readonly #witness: StateWitness;
  readonly #history: DataHistory;

  constructor(cluster: SimulatedCluster, witness: StateWitness, history: DataHistory) {
    this.#cluster = cluster;
    this.#witness = witness;
    this.#history = history;
  }

  /** Picks a random data request for a service. Returns `undefined` if the service has no instance. */
  choose(service: string, random: SeededRandom): DataRequest | undefined {
    const instances = this.#witness.current(service)?.graphs.at(-1)?.instances ?? [];
    const running = instances.filter(({ want, vertex }) => want === "running" && vertex === "web");
    if (running.length === 0) return undefined;
    const { id, index } = random.pick(
      running.map((each) => ({ ...each, index: indexOf(each.id) })),
    );
    const to = random.pick(this.#cluster.hosts).name;
    const drawn = random.next();
    if (drawn < 0.6) return this.#move(service, id, to);
    if (drawn < 0.75) {
      // Starting empty while a disk is unmounted would give two directories for one path once the disk is remounted.
      const isAnyMissing = this.#cluster.hosts.some(({ machine }) => !machine.dataDisk!.isMounted);
      return isAnyMissing ? undefined : this.#beginEmpty(service, `data-${index}`, to);
    }
    return drawn < 0.9 ? this.#restore(service, random) : this.#purge(service);
  }

  #move(service: string, instance: string, to: string): DataRequest {
    return {
      what: `to move ${service}/${instance} to ${to}`,
      ask: async (handlers) => {
        const { changed, problems } = await handlers.services.move(refOf(service), {
          instance,
          to,
        });
        return hasErrors(problems) ? `is refused: ${problems[0].what}` : `changes ${changed}`;
      },
    };
  }

  #beginEmpty(service: string, directory: string, to: string): DataRequest {
    return {
      what: `to begin ${directory} of ${service} without data on ${to}`,
      ask: (handlers) =>
        this.#chosen(
          service,
          directory,
          () => handlers.data.restore(refOf(service), { directory, empty: true, to }),
        ),
    };
  }

  /** Lists the data first, as a user would, then restores one of the listed directories. */
  #restore(service: string, random: SeededRandom): DataRequest {
    return {
      what: `to restore data of ${service}`,
      ask: async (handlers) => {
        const copies = (await handlers.data.list({ service })).filter(({ state }) =>
          state === "aside"
        );
        if (copies.length === 0) return "is not done: nothing is set aside";
        const { directory, copy, host } = random.pick(copies);
        const answer = await this.#chosen(
          service,
          directory,
          () => handlers.data.restore(refOf(service), { directory, copy }),
        );
        return `(${directory} from copy ${copy} on ${host}) ${answer}`;
      },
    };
  }

  #purge(service: string): DataRequest {
    return {
      what: `to purge the set-aside data of ${service}`,
      ask: async (handlers) => {
        const end = this.#history.recordPurge(service);
        const { purged } = await handlers.data.purge({ service });
        end();
        return `deletes ${purged.length} copies`;
      },
    };
  }

  /** Requests the replacement of an instance's data. A rejected request must change nothing. */
  async #chosen(
    service: string,
    directory: string,
    ask: () => ReturnType<ApiHandlers["data"]["restore"]>,
  ): Promise<string> {
    const takeBack = this.#history.recordReplacement(service, directory);
    const { changed, problems } = await ask();
    if (!hasErrors(problems)) return `changes ${changed}`;
    takeBack();
    return `is refused: ${problems[0].what}`;
  }
}

function indexOf(instance: string): string {
  return instance.slice(instance.lastIndexOf("-") + 1);
}
