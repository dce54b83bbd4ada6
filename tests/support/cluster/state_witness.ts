/**
 * Observes the shared disk, and records every generation that is written and every service removal. It depends only on
 * file names and contents, not on the code that writes them.
 */
import type { JsonObject } from "../../../core/base/mod.ts";
import type { NameChange, WatchedDisk } from "../../../core/sim/cluster/mod.ts";
import { parseData } from "../../../core/yaml/mod.ts";
import type { DesiredService } from "./cluster_service.ts";

export interface SeenInstance {
  readonly id: string;
  readonly host: string;
  readonly epoch: number;
  readonly want: string;
  readonly vertex: string;
  readonly claims: readonly { readonly kind: string; readonly key: string }[];
  /** The instance is removed once its replacement of the same name is usable. */
  readonly handsOver?: true;
  /** The data to restore into the instance's directory. */
  readonly restores?: string;
}

/** One generation of a service's graph. */
export interface SeenGraph {
  readonly generation: number;
  readonly serviceGeneration: number;
  readonly instances: readonly SeenInstance[];
  readonly text: string;
  readonly atMs: number;
}

/** One generation of a service's desired state. */
export interface SeenDesiredState {
  readonly generation: number;
  readonly wish: DesiredService;
  /** Whether this generation is an automatic rollback of a failed change. */
  readonly isRollback: boolean;
  /** For the automatic rollback of an update, the generation of the graph that failed. */
  readonly failedGraph?: number;
  /** Whether a program, rather than a user, requested this generation. */
  readonly isProposed: boolean;
  /** The requester: a program, or the host that handled a user's request. */
  readonly by: string;
  readonly atMs: number;
}

/** One incarnation of a service, from its first document to its removal. */
export interface ServiceIncarnation {
  readonly service: string;
  readonly asked: SeenDesiredState[];
  readonly graphs: SeenGraph[];
}

const servicesPath = "/namespaces/default/service";
const document = new RegExp(`^${servicesPath}/([^/.]+)/(service|clout)\\.(\\d+)$`);
const directory = new RegExp(`^${servicesPath}/([^/.]+)$`);
const observed = new RegExp(`^${servicesPath}/[^/.]+/observed/[^/.]+\\.yaml$`);

export class StateWitness {
  readonly findings: string[] = [];
  /** The incarnations of each service, oldest first. */
  readonly #lives = new Map<string, ServiceIncarnation[]>();
  readonly #disk: WatchedDisk;
  readonly #nowMs: () => number;
  /** The incarnations whose directories were moved away for removal, by new path. */
  readonly #aside = new Map<string, ServiceIncarnation>();

  constructor(disk: WatchedDisk, nowMs: () => number) {
    this.#disk = disk;
    this.#nowMs = nowMs;
    disk.onChange = (change) => this.#see(change);
  }

  lives(service: string): readonly ServiceIncarnation[] {
    return this.#lives.get(service) ?? [];
  }

  services(): string[] {
    return [...this.#lives.keys()].sort();
  }

  /** Returns a service's current incarnation, or `undefined` if the service was removed or has no document yet. */
  current(service: string): ServiceIncarnation | undefined {
    const last = this.lives(service).at(-1);
    return last && this.#isAside(last) ? undefined : last;
  }

  /**
   * Whether a requester's change was written to the shared disk. If so, another change may have applied it even though
   * it was finally rejected: a change is reevaluated after a conflict, and a third change may have undone it by then.
   */
  hasWritten(service: string, by: string | undefined, sinceMs: number): boolean {
    return this.lives(service).some(({ asked }) =>
      asked.some((each) => each.by === by && each.atMs >= sinceMs)
    );
  }

  #isAside(life: ServiceIncarnation): boolean {
    return [...this.#aside.values()].includes(life);
  }

  #see({ operation, from, to }: NameChange): void {
    const made = operation === "link" ? to!.match(document) : undefined;
    if (made) this.#document(made[1], made[2], Number(made[3]), this.#disk.text(to!)!);
    if (operation === "remove") return this.#withdrawn(from.match(document));
    if (operation !== "rename") return;
    if (observed.test(to!)) return this.#checkStatus(to!);
    const moved = from.match(directory);
    const back = this.#aside.get(from);
    if (moved) return this.#movedAside(moved[1], to!);
    if (!back) return;
    this.#aside.delete(from);
    // A delayed removal may have moved away a recreated service's directory, which is then moved back.
    if (directory.test(to!)) this.#lives.get(back.service)!.push(back);
    else {
      this.#aside.set(to!, back);
      this.#checkRemoval(back);
    }
  }

  #document(service: string, kind: string, generation: number, text: string): void {
    const spec = (parseData(text) as JsonObject).spec as JsonObject;
    const life = this.#lifeOf(service);
    if (kind === "service") {
      const inputs = spec.inputs as JsonObject;
      const wish: DesiredService = {
        version: String(inputs.version),
        count: Number(inputs.count),
        isDeleted: spec.deleting === true,
      };
      const isTakenBack = spec.rolledBack !== undefined;
      const { isProposed = false, by } = spec.asked as unknown as SeenDesiredState;
      life.asked.push({
        generation,
        wish,
        isRollback: isTakenBack,
        ...(isTakenBack && "rollbackTo" in (spec.asked as JsonObject) &&
          { failedGraph: Number((spec.rolledBack as JsonObject).from) }),
        isProposed,
        by,
        atMs: this.#nowMs(),
      });
      return;
    }
    const graph: SeenGraph = {
      generation,
      serviceGeneration: Number(spec.serviceGeneration),
      instances: spec.instances as unknown as readonly SeenInstance[],
      text,
      atMs: this.#nowMs(),
    };
    this.#checkGraph(life, graph);
    life.graphs.push(graph);
  }

  /** Handles a writer that unlinks its generation again before acknowledging it. */
  #withdrawn(found: RegExpMatchArray | null): void {
    if (!found) return;
    const life = this.#lives.get(found[1])?.at(-1);
    const documents = found[2] === "service" ? life?.asked : life?.graphs;
    if (documents?.at(-1)?.generation === Number(found[3])) documents.pop();
  }

  #lifeOf(service: string): ServiceIncarnation {
    const lives = this.#lives.get(service) ?? [];
    this.#lives.set(service, lives);
    const last = lives.at(-1);
    if (last && !this.#isAside(last)) return last;
    const life: ServiceIncarnation = { service, asked: [], graphs: [] };
    lives.push(life);
    return life;
  }

  /** Checks the invariants between consecutive graphs. */
  #checkGraph({ service, graphs }: ServiceIncarnation, graph: SeenGraph): void {
    const before = graphs.at(-1);
    if (graph.generation !== (before?.generation ?? 0) + 1) {
      this.#find(`${service}: generation ${graph.generation} after ${before?.generation ?? 0}`);
    }
    if (before && graph.serviceGeneration < before.serviceGeneration) {
      this.#find(`${service}: graph ${graph.generation} reverts to an older desired state`);
    }
    for (const instance of graph.instances) {
      const earlier = before?.instances.find(({ id, want }) =>
        id === instance.id && want !== "absent"
      );
      if (!earlier || instance.want === "absent") continue;
      if (instance.epoch < earlier.epoch) {
        this.#find(`${service}: the epoch of ${instance.id} falls in graph ${graph.generation}`);
      }
      if (instance.host !== earlier.host && instance.epoch === earlier.epoch) {
        this.#find(
          `${service}: ${instance.id} moves from ${earlier.host} to ${instance.host} in the same epoch`,
        );
      }
    }
  }

  /** The plugins of a simulation are correct, so a pass must never use up its rounds by planning the same steps again. */
  #checkStatus(path: string): void {
    if (this.#disk.text(path)?.includes("AGENT_NEVER_DONE")) {
      this.#find(`${path} reports AGENT_NEVER_DONE`);
    }
  }

  #movedAside(service: string, to: string): void {
    const life = this.#lives.get(service)?.at(-1);
    if (life) this.#aside.set(to, life);
  }

  #checkRemoval({ service, asked: wishes, graphs }: ServiceIncarnation): void {
    const graph = graphs.at(-1);
    const asked = wishes.find(({ generation }) => generation === graph?.serviceGeneration);
    const isEmpty = graph?.serviceGeneration === 0;
    if (graph && !isEmpty && !asked?.wish.isDeleted) {
      this.#find(`${service} is removed though generation ${graph.generation} wants it`);
    }
  }

  #find(finding: string): void {
    if (this.findings.length < 20) {
      this.findings.push(`${Math.round(this.#nowMs())} ms: ${finding}`);
    }
  }
}
