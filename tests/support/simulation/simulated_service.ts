/** Helpers that deploy and inspect the hello service on a simulated host. */
import type { Agent, ApiHandlers, DeployRequest, Progress } from "../../../core/agent/mod.ts";
import { helloGraph, type HelloOptions } from "../fixtures/hello_graph.ts";
import { type AgentProcess, type SimulatedHost, uploadOf } from "./simulated_host.ts";

export const helloRef = { namespace: "default", service: "hello" };

export function helloRequest(options: HelloOptions = {}): DeployRequest {
  const files = { "service.yaml": helloGraph(options), "serve.sh": "#!/bin/sh\n" };
  return { ref: helloRef, template: { upload: uploadOf(files) } };
}

/** Deploys, and waits until the generation has settled or failed. The caller must advance the clock. */
export async function deployAndFollow({ handlers }: Agent, options: HelloOptions = {}) {
  const answer = await handlers.services.deploy(helloRequest(options));
  if (answer.problems.some((each) => each.severity === "error")) return { answer };
  return { answer, end: await follow(handlers, answer.generation) };
}

export async function deleteAndFollow({ handlers }: Agent) {
  const answer = await handlers.services.delete(helloRef, {});
  return { answer, end: await follow(handlers, answer.generation) };
}

export async function follow(
  handlers: ApiHandlers,
  generation: number,
): Promise<Progress | undefined> {
  let last: Progress | undefined;
  const never = new AbortController().signal;
  for await (const each of handlers.services.follow(helloRef, generation, never)) last = each;
  return last;
}

export function deployHello(
  host: SimulatedHost,
  { agent }: AgentProcess,
  options: HelloOptions = {},
) {
  return host.clock.run(deployAndFollow(agent, options));
}

export function deleteHello(host: SimulatedHost, { agent }: AgentProcess) {
  return host.clock.run(deleteAndFollow(agent));
}

/** Returns the files that a service may have created on the host, for comparison before a deploy and after a delete. */
export function traces(host: SimulatedHost): string[] {
  return Object.keys(host.files()).filter((path) =>
    !path.startsWith("/state/hosts/") && !path.includes("/template/") &&
    ![
      "/own/agent.lock",
      "/own/machine.yaml",
      "/own/data-counter.yaml",
      "/own/summaries.json",
      "/own/mirror/index.json",
    ]
      .includes(path) &&
    !isTemporary(path)
  );
}

/** Ignores a killed writer's temporary files. Later writers remove them, which the store's tests verify. */
function isTemporary(path: string): boolean {
  return path.startsWith("/state/") && path.endsWith(".tmp");
}
