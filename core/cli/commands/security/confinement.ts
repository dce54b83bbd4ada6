import type { ConfinementView } from "../../../api/mod.ts";
import { explainOldAgent, withAgent } from "../../client/with_agent.ts";
import type { CliEnvironment } from "../../environment.ts";
import type { QueryFlags } from "../../parser/flags.ts";
import { printData } from "../../render/output.ts";
import { printProblems } from "../../render/problems.ts";

export type ConfineFlags = QueryFlags & {
  readonly ports?: ConfinementView["ports"];
  readonly backupTo?: readonly string[];
  readonly certificateName?: readonly string[];
};

const refuseOlder = explainOldAgent("confine namespaces");

export async function showNamespace(
  env: CliEnvironment,
  flags: QueryFlags,
  namespace: string,
): Promise<void> {
  const path = { namespace };
  const view = await withAgent(env, flags, (client) => client.call("confinement", { path }))
    .catch(refuseOlder);
  await printView(env, flags, view);
}

export async function confineNamespace(
  env: CliEnvironment,
  flags: ConfineFlags,
  namespace: string,
): Promise<void> {
  const body = {
    ports: flags.ports,
    backupPlaces: flags.backupTo,
    certificateNames: flags.certificateName?.map((name) => name.toLowerCase()),
  };
  const request = { path: { namespace }, body };
  const view = await withAgent(env, flags, (client) => client.call("confine", request))
    .catch(refuseOlder);
  await printView(env, flags, view);
}

export async function unconfineNamespace(
  env: CliEnvironment,
  flags: QueryFlags,
  namespace: string,
): Promise<void> {
  const path = { namespace };
  const view = await withAgent(env, flags, (client) => client.call("unconfine", { path }))
    .catch(refuseOlder);
  await printView(env, flags, view);
  env.stderr.write(
    "warning: programs with a Control policy can now change their services without limits. " +
      `Review the services that deployers wrote: ${env.program} service list --namespace ${namespace}\n`,
  );
}

async function printView(
  env: CliEnvironment,
  { output }: QueryFlags,
  view: ConfinementView,
): Promise<void> {
  if (output === "json" || output === "yaml") return await printData(env, output, view);
  env.stdout.write(`${output === "name" ? view.namespace : describe(view, env.program)}\n`);
  await printProblems(env, view.problems);
}

function describe(view: ConfinementView, program: string): string {
  const { backupPlaces, certificateNames, namespace, ports, stage } = view;
  if (stage === "unconfined") return `Namespace "${namespace}" is not confined`;
  return [
    stage === "confined"
      ? `Namespace "${namespace}" is confined`
      : `Namespace "${namespace}" refuses deployers until this command has completed: ${program} namespace confine ${namespace}`,
    `  Fixed ports:       ${ports ? `${ports.from}-${ports.to}` : "none"}`,
    `  Backup places:     ${backupPlaces.join(", ") || "none"}`,
    `  Certificate names: ${certificateNames.join(", ") || "none"}`,
  ].join("\n");
}
