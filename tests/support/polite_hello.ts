/** A variant of the hello service whose client instance may change the service's inputs. */
import { helloGraph } from "./hello_graph.ts";
import { helloRef } from "./simulated_service.ts";
import { uploadOf } from "./simulated_host.ts";
import type { JsonObject } from "../../core/base/mod.ts";
import type { Proposal } from "../../core/mesh/mod.ts";

/** The instance that may change the server's greeting. */
export const client = { ...helloRef, instance: "client-0" };

/** Returns a deploy request for the hello service that lets the client change the greeting. */
export function request(
  inputs?: JsonObject,
  { allowed = ["greeting"], targets = ["client"], policies = [] }: {
    readonly allowed?: string[];
    readonly targets?: string[];
    readonly policies?: JsonObject[];
  } = {},
) {
  const control = {
    name: "manners",
    types: ["org.khutulun:1.0::Control"],
    properties: { inputs: allowed },
    targets,
  };
  const graph = JSON.parse(
    helloGraph({ greeting: "${greeting}", policies: [control, ...policies] }),
  );
  const text = JSON.stringify({ ...graph, inputs: { greeting: "${greeting}", size: "${size}" } });
  const template = { upload: uploadOf({ "service.yaml": text, "serve.sh": "#!/bin/sh\n" }) };
  return { ref: helloRef, template, inputs: { greeting: "hello", size: "1", ...inputs } };
}

/** Proposes another greeting. */
export function greet(from: string, to: string, why = "it is late"): Proposal {
  return { inputs: { greeting: to }, if: { greeting: from }, why };
}
