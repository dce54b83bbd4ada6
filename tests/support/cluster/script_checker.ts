/** Simulates the scripts of workflow runs, and checks that no script runs again after its success was recorded. */
import type { JsonObject } from "../../../core/base/mod.ts";
import type { FakeCommand, FakeMachine } from "../../../core/sim/mod.ts";
import type { SimulatedCluster } from "../../../core/sim/cluster/mod.ts";
import { parseData } from "../../../core/yaml/mod.ts";
import { BackgroundScripts } from "./background_scripts.ts";
import { OperationChecker } from "./operation_checker.ts";

/** Matches the folder of one script call: `…/runs/default.alpha.7f3c/web-0%2fsave` */
const folderOfTask = /\/runs\/([^/.]+)\.([^/.]+)\.([^/]+)\/([^/]+)$/;

export class ScriptChecker {
  readonly findings: string[] = [];
  readonly operations = new OperationChecker();
  /** How many scripts have succeeded. */
  succeeded = 0;
  #cluster?: SimulatedCluster;
  readonly #scripts = new BackgroundScripts();
  /** Maps each completed task's folder to the machine on which the task succeeded. */
  readonly #succeeded = new Map<string, FakeMachine>();

  watch(cluster: SimulatedCluster): void {
    this.#cluster = cluster;
    this.operations.watch(cluster);
  }

  /** The fake commands that run scripts, for workflow runs and for node and relationship operations. */
  get commands(): Readonly<Record<string, FakeCommand>> {
    return { run: this.command, once: this.operations.command };
  }

  /** Simulates the script runner: a second call waits for the first, and a script that has succeeded is skipped. */
  readonly command: FakeCommand = ([path], machine) => {
    const { disk } = machine;
    const folder = path.slice(0, path.lastIndexOf("/"));
    const done = `${folder}/done`;
    if (disk.find(done)) return {};
    return this.#scripts.run(machine, folder, () => {
      if (disk.find(done)) return undefined;
      this.#check(folder, machine);
      return () => {
        disk.writeNew(done, new TextEncoder().encode("saved=yes\n"), 0o644);
        disk.syncNames(done);
        this.#succeeded.set(folder, machine);
        this.succeeded++;
      };
    });
  };

  #check(folder: string, machine: FakeMachine): void {
    const before = this.#succeeded.get(folder);
    if (before === undefined) return;
    const host = this.#cluster?.hosts.find((each) => each.machine === machine)?.name;
    if (before === machine) this.findings.push(`${folder} runs again on ${host}`);
    else if (this.#isRecorded(folder)) {
      this.findings.push(
        `${folder} runs on ${host} although its success on another host was recorded`,
      );
    }
  }

  /** Whether the shared state records the task as succeeded. */
  #isRecorded(folder: string): boolean {
    const [, namespace, service, id, name] = folder.match(folderOfTask) ?? [];
    const task = name?.replaceAll(
      /%([0-9a-f]{2})/g,
      (_, code) => String.fromCharCode(parseInt(code, 16)),
    );
    const above = `/namespaces/${namespace}/service/${service}/runs/${id}`;
    return Object.entries(this.#cluster?.shared.texts(above) ?? {}).some(([path, text]) => {
      if (path.endsWith(".tmp")) return false;
      const { tasks } = (parseData(text) as JsonObject).spec as {
        tasks?: Record<string, JsonObject>;
      };
      return tasks?.[task]?.state === "done";
    });
  }
}
