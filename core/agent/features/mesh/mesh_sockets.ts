import { type Problem, problem, ProblemError } from "../../../base/mod.ts";
import type { Processes } from "../../../ports/mod.ts";
import { findUser, type HostUser } from "../../runtime/context/find_user.ts";
import type { BuiltItem } from "../../services/items/built_item.ts";
import { meshDirectory, type MeshSocket } from "../../services/items/mesh_socket.ts";
import type { InstanceRef, MeshUseCases } from "./mesh_api.ts";

/** Where instances ask: whoever joins an agent to its host serves them there. */
export interface InstanceDoors {
  /**
   * Serves an instance at a Unix socket that `owner` alone can open, or the agent's own user; `all` for whoever gets to its directory,
   * which is in one of the agent's own. Nothing happens where that is so already.
   */
  open(path: string, who: InstanceRef, owner?: HostUser | "all"): Promise<void>;
  /** Removes a socket, or a directory with all that are in it; none is no error. */
  close(path: string): Promise<void>;
}

/** Makes the doors of an agent; what answers there is ready once the first of them is opened. */
export type MakeDoors = (mesh: () => MeshUseCases) => InstanceDoors;

/** Opens a socket for each instance of this host that is to have one, before it is started. */
export class MeshSockets {
  readonly #processes: Pick<Processes, "run">;
  readonly #runtime: string;
  readonly #doors: InstanceDoors | undefined;
  /** Where they are, by the names of their items. */
  readonly #open = new Map<string, string>();

  constructor(
    processes: Pick<Processes, "run">,
    runtime: string,
    doors: InstanceDoors | undefined,
  ) {
    this.#processes = processes;
    this.#runtime = runtime;
    this.#doors = doors;
  }

  /** Returns what keeps instances from having their sockets, by item. */
  async provide(
    items: readonly Pick<BuiltItem, "item" | "socket">[],
  ): Promise<ReadonlyMap<string, Problem>> {
    const problems = new Map<string, Problem>();
    for (const { item, socket } of items) {
      try {
        if (item.want !== "absent" && socket) await this.#openFor(item, socket);
        // Of what is gone a life before may have left one.
        else if (this.#open.has(item.name) || item.want === "absent") await this.remove(item.name);
      } catch (error) {
        if (!(error instanceof ProblemError)) throw error;
        problems.set(item.id, error.problem);
      }
    }
    return problems;
  }

  /** Removes the socket of an item, and those of what runs in it; none is no error. */
  async remove(name: string): Promise<void> {
    const path = this.#open.get(name);
    this.#open.delete(name);
    if (path !== undefined) await this.#doors?.close(path);
    await this.#doors?.close(meshDirectory(this.#runtime, name));
  }

  async #openFor(
    { id, name, namespace, service, properties: { user } }: BuiltItem["item"],
    { path, directory }: MeshSocket,
  ): Promise<void> {
    const who = { namespace, service, instance: id };
    const last = this.#open.get(name);
    if (last !== undefined && last !== path) await this.#doors?.close(last);
    await this.#doors?.open(path, who, directory ? "all" : await this.#ownerOf(id, user));
    this.#open.set(name, path);
  }

  async #ownerOf(id: string, user: unknown): Promise<HostUser | undefined> {
    if (typeof user !== "string") return undefined;
    const found = await findUser(this.#processes, user);
    if (found) return found;
    throw new ProblemError(problem("MESH_SOCKET", {
      what: `Cannot give ${id} its socket`,
      where: { subject: id },
      why: `User "${user}" does not exist on this host`,
      fix: "Create the user (useradd), or run the process as another",
    }));
  }
}
