import { formatServiceRef } from "../../../base/mod.ts";
import { reportChange } from "./await_change.ts";
import { printDryRun } from "./dry_run.ts";
import type { PlannedFlags } from "../../parser/service_flags.ts";
import { parseRef } from "../../parser/service_ref.ts";
import type { CliEnvironment } from "../../environment.ts";
import { awaitResponse, withAgent } from "../../client/with_agent.ts";

/** Stops instances of a service. They stay stopped until `service start`. */
export function stopService(
  env: CliEnvironment,
  flags: PlannedFlags,
  name: string,
  ...instances: readonly string[]
): Promise<number> {
  return stopOrStart(env, flags, "stop", name, instances);
}

export function startService(
  env: CliEnvironment,
  flags: PlannedFlags,
  name: string,
  ...instances: readonly string[]
): Promise<number> {
  return stopOrStart(env, flags, "start", name, instances);
}

async function stopOrStart(
  env: CliEnvironment,
  flags: PlannedFlags,
  verb: "stop" | "start",
  name: string,
  instances: readonly string[],
): Promise<number> {
  const ref = parseRef(name, flags.namespace);
  const path = { namespace: ref.namespace, name: ref.service };
  const { dryRun } = flags;
  const body = { instances: [...instances], ...(dryRun && { dryRun }) };
  const response = withAgent(env, flags, (client) => client.call(verb, { path, body }));
  if (dryRun) return await printDryRun(env, flags, ref, response);
  const answer = await awaitResponse(env, ref, response);
  const service = `"${formatServiceRef(ref)}"`;
  const what = instances.length > 0 ? `${instances.join(", ")} of ${service}` : service;
  return await reportChange(env, flags, ref, answer, {
    done: verb === "stop" ? `Stopped ${what}` : `Started ${what}`,
    unchanged: verb === "stop"
      ? `No changes: ${what} is already stopped`
      : `No changes: ${what} was not stopped`,
  });
}
