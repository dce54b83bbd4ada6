/**
 * Simulates and checks the operations of `Software` nodes and relationships: a completed operation is not repeated, and
 * operations run in dependency order.
 */
import type { DiskNode, FakeCommand, FakeMachine, PluginModel } from "../../../core/sim/mod.ts";
import type { SimulatedCluster } from "../../../core/sim/cluster/mod.ts";
import { BackgroundScripts } from "./background_scripts.ts";
import { prerequisiteOf } from "./mesh_parts.ts";
import { scripts } from "./operation_model.ts";

/** An operation of an item: `khutulun.alpha.zone-0 create`. */
type Operation = string;

interface Place {
  /** The operations that have succeeded in this folder, with their input digests. */
  readonly done: Map<string, string>;
  /** The version that was passed to the last operation. */
  version?: string;
}

export class OperationChecker {
  readonly findings: string[] = [];
  /** Maps each completed operation to the machines on which it succeeded. */
  readonly succeeded = new Map<Operation, Set<FakeMachine>>();
  #cluster?: SimulatedCluster;
  readonly #scripts = new BackgroundScripts();
  /**
   * State per folder, keyed by inode: a recreated folder starts empty, and a folder on a remounted disk keeps its
   * state.
   */
  readonly #places = new WeakMap<DiskNode, Place>();
  readonly #paths = new Map<string, string>();
  /**
   * Item and host pairs whose removal has started. An interrupted removal leaves a folder with missing completion
   * records.
   */
  readonly #leaving = new Set<string>();

  watch(cluster: SimulatedCluster): void {
    this.#cluster = cluster;
  }

  /** The plugin model, wrapped to record removals. */
  readonly model: PluginModel = (request, host) => {
    for (const { name } of request.verb === "remove" ? request.items : []) {
      this.#leaving.add(`${itemOf(name)} ${request.host.id}`);
    }
    return scripts(request, host);
  };

  /**
   * Simulates the `once` script: a second call waits for the first, and an operation that succeeded with the same
   * digest is skipped.
   */
  readonly command: FakeCommand = ([path, name, mark, _script, ...undone], machine, { env }) => {
    const { disk } = machine;
    const folder = path.slice(0, path.lastIndexOf("/"));
    const noteOf = (operation: string) => `${folder}/${operation}.done`;
    return this.#scripts.run(machine, folder, () => {
      const note = disk.find(noteOf(name));
      const text = note?.kind === "file" ? new TextDecoder().decode(note.bytes) : "";
      if (text === `${mark}\n`) return undefined;
      const { done } = this.#placeOf(machine, folder);
      const operation = `${itemOf(folder)} ${name}`;
      const isInTurn = this.#isInTurn(operation);
      const host = this.#cluster?.hosts.find((each) => each.machine === machine)?.name;
      if (!/^(delete|remove_)/.test(name) && this.#leaving.delete(`${itemOf(folder)} ${host}`)) {
        for (const each of done.keys()) if (!disk.find(noteOf(each))) done.delete(each);
      }
      if (done.get(name) === mark) this.findings.push(`${operation} runs again on ${host}`);
      if (!isInTurn) {
        this.findings.push(
          `${operation} runs on ${host} before ${prerequisiteOf(operation)} has succeeded`,
        );
      }
      if (!disk.find(`${folder}/begun`)) disk.writeNew(`${folder}/begun`, new Uint8Array(), 0o644);
      for (const each of [name, ...undone]) {
        done.delete(each);
        if (disk.find(noteOf(each))) disk.remove(noteOf(each));
      }
      return () => {
        disk.writeNew(noteOf(name), new TextEncoder().encode(`${mark}\n`), 0o644);
        disk.syncNames(noteOf(name));
        this.#succeeds(itemOf(folder), name, machine);
        const place = this.#placeOf(machine, folder);
        place.done.set(name, mark);
        if (env?.VERSION !== undefined) place.version = env.VERSION;
      };
    });
  };

  #placeOf({ disk }: FakeMachine, path: string): Place {
    const folder = disk.find(path)!;
    const place = this.#places.get(folder) ?? { done: new Map<string, string>() };
    this.#places.set(folder, place);
    this.#paths.set(itemOf(path), path);
    return place;
  }

  #succeeds(item: string, name: string, machine: FakeMachine): void {
    if (/^(delete|remove_)/.test(name)) {
      // A later deploy sets the item up again.
      for (const [each, machines] of this.succeeded) {
        if (each.startsWith(`${item} `)) machines.delete(machine);
      }
    }
    const operation = `${item} ${name}`;
    const machines = this.succeeded.get(operation) ?? new Set();
    this.succeeded.set(operation, machines.add(machine));
  }

  /** Returns the version of an item that is installed on a host, or `undefined` if the item is not installed. */
  versionOf(item: string, host: string): string | undefined {
    const machine = this.#cluster?.hosts.find(({ name }) => name === host)?.machine;
    const folder = machine?.disk.find(this.#paths.get(item) ?? "");
    return folder && this.#places.get(folder)?.version;
  }

  /** Whether the operation that must precede this one has succeeded, and has not been undone since. */
  #isInTurn(operation: Operation): boolean {
    const before = prerequisiteOf(operation);
    return before === undefined || Boolean(this.succeeded.get(before)?.size);
  }
}

/** Returns the name of the item that owns a folder. Dots are escaped in folder names. */
function itemOf(folder: string): string {
  return folder.slice(folder.lastIndexOf("/") + 1).replaceAll("\\x2e", ".");
}
