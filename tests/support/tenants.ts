/** A variant of the hello service whose client instance may deploy child services. */
import type { Agent } from "../../core/agent/mod.ts";
import type { ChildRequest } from "../../core/mesh/mod.ts";
import { helloGraph } from "./hello_graph.ts";
import { client, request } from "./polite_hello.ts";
import { uploadOf } from "./simulated_host.ts";

/** The policy that lets the client deploy child services from the template "site". */
const tenants = {
  name: "tenants",
  types: ["org.khutulun:1.0::Control"],
  properties: { services: ["site"] },
  targets: ["client"],
};

/** Registers the template "site", whose client may also deploy child services, and deploys the parent service. */
export async function deployParent({ useCases }: Agent) {
  await registerSite({ useCases });
  return await useCases.services.deploy(request({}, { policies: [tenants] }));
}

/** Registers a version of the template "site". */
export async function registerSite({ useCases }: Pick<Agent, "useCases">, note = "first") {
  const graph = JSON.parse(helloGraph({ greeting: "${greeting}", policies: [tenants] }));
  const text = JSON.stringify({ ...graph, inputs: { greeting: "${greeting}", size: "${size}" } });
  const files = uploadOf({ "service.yaml": text, "serve.sh": `#!/bin/sh\n# ${note}\n` });
  await useCases.packages.register("template", files, { namespace: "default", name: "site" });
}

/** Returns a request for a child service with the given greeting. */
export function site(greeting: string, parts: Partial<ChildRequest> = {}): ChildRequest {
  return { template: "site", inputs: { greeting }, why: "a new customer", ...parts };
}

/** Returns the client instance of a child service, which may deploy further child services. */
export function clientOf(service: string) {
  return { ...client, service };
}
