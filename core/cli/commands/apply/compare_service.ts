/** Checks a folder without planning, for contexts that may not plan with a template of their own. */
import type { Client } from "../../../api/mod.ts";
import { type Problem, problem } from "../../../base/mod.ts";
import type { SourcedRequest } from "../../client/deploy_request.ts";

/** Whether the caller's role allows plans. A deployer can plan only in confined namespaces. */
export async function mayPlan(client: Client): Promise<boolean> {
  const { role, context } = await client.call("status", {});
  return role !== "reader" || context?.role === "deployer";
}

const differenceTexts = {
  template: "The template differs",
  inputs: "The inputs differ",
  scale: "The instance counts differ",
  unfinished: "The last deploy was interrupted",
} as const;

/** Returns the differences between a request and the deployed service, one sentence each. */
export async function compareService(
  client: Client,
  { ref, body: { template, inputs, scale, secrets = {} } }: SourcedRequest,
): Promise<{ readonly differences: readonly string[]; readonly problems: readonly Problem[] }> {
  const path = { namespace: ref.namespace, name: ref.service };
  const body = { template: template!, inputs, scale };
  const { differences, uncompared } = await client.call("compare", { path, body });
  const unknown = [
    ...uncompared.map((name) => `secret input "${name}"`),
    ...Object.keys(secrets).map((name) => `secret "${name}"`),
  ];
  const problems = unknown.map((name) =>
    problem("TRUST_ROLE_REFUSED", {
      severity: "warning",
      what: `The value of ${name} was not compared`,
      fix: "To compare it, use a context with the role deployer or admin",
    })
  );
  return { differences: differences.map((each) => differenceTexts[each]), problems };
}
