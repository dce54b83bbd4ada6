/** A simulated cluster of three hosts with a service that has a source folder. It uses the hosts and the checks of `task laws`. */
import assert from "node:assert/strict";
import type { Nodes } from "../../laws/cases/model.ts";
import { Service } from "../../laws/checks/service.ts";
import { type Outcome, Session } from "../../laws/checks/session.ts";
import { tosca } from "../../laws/directed/notation.ts";
import { type HostFacts, SimWorld } from "../../laws/sim/sim_world.ts";
import type { BuildEvent } from "../../laws/world.ts";

const waitMsMax = 600_000;
const pollMs = 500;

export class FolderCluster {
  readonly service: Service;

  private constructor(readonly world: SimWorld) {
    this.service = new Service(new Session(world, undefined), tosca({}));
  }

  /** Fails if a program has started or run without its folder. */
  static with(facts: HostFacts, work: (cluster: FolderCluster) => Promise<void>): Promise<void> {
    return SimWorld.with(async (world) => {
      await work(new FolderCluster(world));
      assert.deepEqual((await world.buildEvents()).filter(({ why }) => why), []);
    }, facts);
  }

  /** Runs a command that must succeed. */
  async run(line: string): Promise<Outcome> {
    const outcome = await this.service.session.run(line.split(" "));
    assert.equal(outcome.code, 0, `${line}: ${outcome.stdout}${outcome.stderr}`);
    return outcome;
  }

  async deploy(nodes: Nodes, ...options: string[]): Promise<void> {
    await this.run([...await this.service.write(nodes), ...options].join(" "));
    [this.service.declared, this.service.current] = [nodes, nodes];
  }

  /** Waits until the witnesses match the last deploy, and then expects the status "ready". */
  async expectReady(): Promise<void> {
    await this.service.check("operations", { withinMs: waitMsMax });
    assert.match((await this.run("why shop")).stdout, /^shop is ready/);
  }

  /** Returns the host of each event, in the order of time. */
  async hostsOf(kind: BuildEvent["kind"]): Promise<string[]> {
    return (await this.world.buildEvents()).filter((each) => each.kind === kind)
      .sort((one, other) => one.atMs - other.atMs).map(({ host }) => host);
  }

  /** Returns the hosts on which witnesses run. */
  async running(): Promise<string[]> {
    return (await this.world.witnesses()).map(({ host }) => host).sort();
  }

  /** Returns the hosts with a release, once for each release. */
  async releases(): Promise<string[]> {
    const folders = await this.world.builtFolders();
    return folders.filter(({ name }) => !name.startsWith("dependencies")).map(({ host }) => host);
  }

  async until(what: string, isDone: () => Promise<boolean>): Promise<void> {
    const deadlineMs = this.world.nowMs() + waitMsMax;
    while (!await isDone()) {
      assert(this.world.nowMs() < deadlineMs, `Timed out until ${what}`);
      await this.world.sleep(pollMs);
    }
  }
}
