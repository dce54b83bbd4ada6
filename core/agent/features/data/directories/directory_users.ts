import {
  type Instance,
  isDirectoryNode,
  mayHoldData,
  mountedType,
  needsFileSystem,
} from "../../../../plan/mod.ts";
import type { DataDirectorySpec } from "../../../../store/mod.ts";
import type { ServiceState } from "../../../services/state/service_state.ts";
import { wire, type Wiring } from "../../../services/state/wiring.ts";
import { usersOf } from "../../../services/data/held_data.ts";
import { isMountUnit } from "./inherit_directories.ts";
import type { Vertex } from "../../../../clout/mod.ts";

/** Finds a service's directories on one host, and the instances that use them, in the service's graph. */
export class DirectoryUsers {
  readonly #state: ServiceState;
  readonly #host: string;
  #wiring: Wiring | undefined;

  constructor(state: ServiceState, host: string) {
    this.#state = state;
    this.#host = host;
  }

  /** Returns the data directories on this host that the given instances use. */
  usedBy(users: ReadonlySet<string>): Instance[] {
    return this.#find(users, mayHoldData);
  }

  /** Like `usedBy`, but returns the scratch directories that outlive their instances. */
  keptScratch(users: ReadonlySet<string>): Instance[] {
    return this.#find(
      users,
      ({ properties }) =>
        properties.get("content") === "scratch" && properties.get("keep") === true,
    );
  }

  /** Like `usedBy`, but includes the directories with shared content. By default, all instances count as users. */
  persistent(
    users: ReadonlySet<string> = new Set(this.#state.instances.map(({ id }) => id)),
  ): Instance[] {
    return this.#find(
      users,
      (node) =>
        needsFileSystem(node) ||
        isDirectoryNode(node) && node.properties.get("content") === "shared",
    );
  }

  #find(users: ReadonlySet<string>, matches: (node: Vertex) => boolean): Instance[] {
    const { graph, instances } = this.#state;
    return instances.filter((each) => {
      const node = graph?.spec.clout.vertexes.get(each.vertex);
      return each.host === this.#host && each.want !== "absent" && node !== undefined &&
        matches(node) &&
        this.of(each).some((id) => users.has(id));
    });
  }

  isWantedRunning(id: string): boolean {
    return this.#state.instances.some((each) =>
      each.id === id && each.host === this.#host && each.want === "running"
    );
  }

  of(directory: Instance): readonly string[] {
    const { clout } = this.#state.graph!.spec;
    this.#wiring ??= wire(clout, this.#state.instances);
    return usersOf(clout, this.#wiring, directory);
  }

  /** Returns the instance of a recorded directory, even if the instance is being removed. */
  instanceOf({ directory: { id } }: DataDirectorySpec): Instance | undefined {
    return this.#state.instances.find((each) => each.id === id && each.host === this.#host);
  }

  /** Whether a recorded directory may stay in place while unused, because its instance may return. */
  mayStayUnused({ directory }: DataDirectorySpec): boolean {
    const node = this.#state.graph?.spec.clout.vertexes.get(directory.vertex);
    return node !== undefined && mayHoldData(node);
  }

  /**
   * Whether the service has mounted a file system without data over a recorded directory. The record then describes the hidden files,
   * which a rollback uncovers. `owned` are the directory's resources in the ledger.
   */
  isCovered(record: DataDirectorySpec, owned: readonly string[]): boolean {
    return !record.isMountPoint && owned.some(isMountUnit) &&
      !(this.isMountPoint(record) && this.mayStayUnused(record));
  }

  /** Whether the directory's plugin mounts a file system there. Uses the record if the node has left the template. */
  isMountPoint({ directory, isMountPoint }: DataDirectorySpec): boolean {
    const node = this.#state.graph?.spec.clout.vertexes.get(directory.vertex);
    return node === undefined ? isMountPoint === true : mountedType(node) !== undefined;
  }
}
