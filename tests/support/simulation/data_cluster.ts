/** A simulated cluster of three hosts with one service, whose program on `bravo` has written a page to its directory. */
import { deepEqual } from "node:assert/strict";
import type { Json } from "../../../core/base/mod.ts";
import type { HelloOptions } from "../fixtures/hello_graph.ts";
import { directoryByCommands } from "../plugins/model_plugins.ts";
import { helloRequest } from "./simulated_service.ts";
import { TestCluster } from "./test_cluster.ts";

export class DataCluster {
  private constructor(readonly cluster: TestCluster, readonly path: string) {}

  static async with(
    options: HelloOptions,
    test: (data: DataCluster) => Promise<void>,
  ): Promise<void> {
    const cluster = await TestCluster.started(3, { directory: directoryByCommands });
    const data = new DataCluster(cluster, options.path ?? "/own/data/khutulun.hello.site-0");
    try {
      await data.deploy({ policies: onHosts("bravo"), ...options });
      data.write("first");
      await test(data);
    } finally {
      await cluster.close();
    }
  }

  get handlers() {
    return this.cluster.agent("alpha").handlers;
  }

  get disk() {
    return this.cluster.of("bravo").host.machine.disk;
  }

  /** Waits for a request, and lets the cluster react. */
  async settle<T>(request: Promise<T>): Promise<T> {
    const result = await this.cluster.clock.run(request);
    await this.cluster.clock.advance(20_000);
    return result;
  }

  async deploy(options: HelloOptions = {}): Promise<void> {
    const request = helloRequest({ isAlone: true, content: "data", ...options });
    const { problems } = await this.settle(this.handlers.services.deploy(request));
    deepEqual(problems.filter(({ severity }) => severity === "error"), []);
  }

  boot(): Promise<void> {
    return this.settle(this.cluster.boot("bravo"));
  }

  write(text: string, path = this.path): void {
    this.disk.makeDirectory(path, 0o755, true);
    this.disk.removeAll(`${path}/page`);
    this.disk.writeNew(`${path}/page`, new TextEncoder().encode(text), 0o644);
    this.disk.syncAll();
  }

  get page(): string | undefined {
    return this.disk.texts(this.path)[`${this.path}/page`];
  }

  get running(): string[] {
    return this.cluster.running("web");
  }

  async why(): Promise<string> {
    const { lines, fix } = await this.cluster.clock.run(this.handlers.why("hello", "default"));
    return [...lines, fix].join("\n");
  }

  /** Returns the messages of the events of one type. */
  events(type: string): string[] {
    return Object.entries(this.cluster.shared.texts("/hosts"))
      .filter(([path]) => path.endsWith("events.jsonl"))
      .flatMap(([, text]) => text.split("\n").filter(Boolean).map((line) => JSON.parse(line)))
      .filter((event) => event.type === type).map(({ message }) => message);
  }
}

export function onHosts(...hosts: string[]): Json {
  const types = ["org.khutulun:1.0::Placement"];
  return [{ name: "here", types, properties: { hosts }, targets: ["web"] }];
}
