import { type Instance, mayHoldData, mountedType } from "../../../../plan/mod.ts";
import type { DataDirectorySpec } from "../../../../store/mod.ts";
import type { ServiceState } from "../../../services/state/service_state.ts";
import { wire, type Wiring } from "../../../services/state/wiring.ts";
import { usersOf } from "../../../services/data/held_data.ts";

/** What the graph of a service says of its directories on one host: which there are, and which instances use them. */
export class DirectoryUsers {
  readonly #state: ServiceState;
  readonly #host: string;
  #wiring: Wiring | undefined;

  constructor(state: ServiceState, host: string) {
    this.#state = state;
    this.#host = host;
  }

  /** Returns the directories here that hold data of some instances. */
  usedBy(users: ReadonlySet<string>): Instance[] {
    const { graph, instances } = this.#state;
    return instances.filter((each) => {
      const node = graph?.spec.clout.vertexes.get(each.vertex);
      return this.#isOurs(each) && node !== undefined && mayHoldData(node) &&
        this.of(each).some((id) => users.has(id));
    });
  }

  /** Returns the data directories on this host that an instance uses. */
  all(): Instance[] {
    return this.usedBy(new Set(this.#state.instances.map(({ id }) => id)));
  }

  /** Whether an instance should run on this host. */
  isWantedRunning(id: string): boolean {
    return this.#state.instances.some((each) =>
      each.id === id && each.host === this.#host && each.want === "running"
    );
  }

  /** Returns the instances that use a directory. */
  of(directory: Instance): readonly string[] {
    const { clout } = this.#state.graph!.spec;
    this.#wiring ??= wire(clout, this.#state.instances);
    return usersOf(clout, this.#wiring, directory);
  }

  /** Returns the instance of a marked directory, also if it is to be removed. */
  instanceOf({ directory: { id } }: DataDirectorySpec): Instance | undefined {
    return this.#state.instances.find((each) => each.id === id && each.host === this.#host);
  }

  /** Whether a marked directory may stay in place though nothing uses it: its user may come back. */
  mayRest({ directory }: DataDirectorySpec): boolean {
    const node = this.#state.graph?.spec.clout.vertexes.get(directory.vertex);
    return node !== undefined && mayHoldData(node);
  }

  /**
   * Whether the node of a marked directory has a file system mounted on it, or had while it was in the template: its plugin mounts
   * that before its users start.
   */
  isMountPoint({ directory, isMountPoint }: DataDirectorySpec): boolean {
    const node = this.#state.graph?.spec.clout.vertexes.get(directory.vertex);
    return node === undefined ? isMountPoint === true : mountedType(node) !== undefined;
  }

  readonly #isOurs = ({ host, want }: Instance) => host === this.#host && want !== "absent";
}
