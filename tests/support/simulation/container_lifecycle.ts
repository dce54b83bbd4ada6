/** Drives the lifecycle of one container on a simulated host with podman and the built-in plugins. */
import assert from "node:assert/strict";
import type { Agent } from "../../../core/agent/mod.ts";
import type { JsonObject } from "../../../core/base/mod.ts";
import type { FaultsOptions } from "../../../core/sim/mod.ts";
import { FakePodman } from "../plugins/fake_podman.ts";
import { type SimulatedHost, uploadOf } from "./simulated_host.ts";
import { follow, helloRef as ref, traces } from "./simulated_service.ts";

const type = (name: string) => `org.khutulun:1.0::${name}`;

/** The image sources: pulled from a registry, built from the template's files, or loaded from an archive. */
const imageSources = {
  pull: { properties: { image: "h1:5000/web:one" }, files: {} },
  build: { properties: {}, files: { containerfile: "Containerfile", page: "index.html" } },
  load: { properties: { image: "app:1" }, files: { image: "web.tar" } },
} as const;
export type ImageSource = keyof typeof imageSources;

/** Longer than a reconcile pass waits, so that a later pass picks up the image. */
const imageFetchMs = 10_000;

const aloneMs = 150_000;

export class ContainerLifecycle {
  readonly podman = new FakePodman("5.4.2");
  readonly #host: SimulatedHost;
  readonly #way: ImageSource;
  readonly #before: readonly string[];

  constructor(host: SimulatedHost, way: ImageSource) {
    this.#host = host;
    this.#way = way;
    this.podman.imageFetchMs = imageFetchMs;
    host.surroundings = { commands: this.podman.commands };
    const generators = "/usr/lib/systemd/system-generators";
    host.machine.disk.makeDirectory(generators, 0o755, true);
    const generator = `${generators}/podman-system-generator`;
    host.machine.disk.writeNew(generator, new Uint8Array(), 0o755);
    this.#before = this.#traces();
  }

  /** Runs an agent until `work` finishes or the agent is killed. Returns the agent's side effects. */
  async runAgent(
    work: (agent: Agent) => Promise<void>,
    stopAt: FaultsOptions["stopAt"] = { effect: Infinity, moment: "after" },
  ): Promise<readonly string[]> {
    return (await this.#host.die(stopAt, work)).faults.effects;
  }

  /** Deploys the container with additional properties, and waits until it is ready. */
  async deploy(agent: Agent, more: JsonObject = {}): Promise<void> {
    const { handlers } = agent;
    const end = await follow(handlers, await this.ask(agent, more));
    assert.equal(end?.kind, "settled", JSON.stringify(end));
  }

  /** Requests the deploy without waiting. Returns the generation to follow. */
  async ask({ handlers }: Agent, more: JsonObject = {}): Promise<number> {
    const { files, properties } = imageSources[this.#way];
    const artifacts = Object.fromEntries(
      Object.entries(files).map(([name, file]) => [name, { types: [type("File")], file }]),
    );
    const web = { id: "web", name: "web", index: 0, count: 1, types: [type("Container")] };
    const vertexes = [{ ...web, properties: { ...properties, ...more }, artifacts }];
    const graph = JSON.stringify({ format: 1, policies: [], outputs: {}, vertexes });
    const texts = Object.fromEntries(Object.values(files).map((file) => [file, file]));
    const template = { upload: uploadOf({ "service.yaml": graph, ...texts }) };
    const answer = await handlers.services.deploy({ ref, template, turns: { rollback: false } });
    assert.deepEqual(answer.problems, []);
    return answer.generation;
  }

  async delete({ handlers }: Agent): Promise<void> {
    // If the previous agent was killed during the deletion, the new agent removes the leftovers in the background.
    if ((await handlers.services.list()).length === 0) {
      return await this.#host.clock.sleep(aloneMs);
    }
    const { generation } = await handlers.services.delete(ref, {});
    assert.equal((await follow(handlers, generation))?.kind, "settled");
  }

  checkRunning(where = ""): void {
    assert.equal(this.#host.machine.running().length, 1, `${where}: one container runs`);
  }

  /** Asserts that the container and its files are gone, and that exactly the given images remain. */
  checkGone(images: readonly string[], where = ""): void {
    assert.deepEqual(this.#host.machine.running(), [], where);
    const left = [...this.podman.images, ...this.podman.unnamed];
    assert.deepEqual(left, images, `${where}: images`);
    assert.deepEqual(this.#traces(), this.#before, where);
  }

  #traces(): string[] {
    return traces(this.#host).filter((path) => path !== "/run/khutulun/checked");
  }
}
