import { type ConfinementView, toProblems } from "../../../api/mod.ts";
import { explainOldAgent, withAgent } from "../../client/with_agent.ts";
import type { CliEnvironment } from "../../environment.ts";
import type { QueryFlags } from "../../parser/flags.ts";
import { printData } from "../../render/output.ts";
import { printProblems } from "../../render/problems.ts";
import { formatBytes } from "../../../base/mod.ts";
import { table } from "../../render/table/table.ts";
import { painter, tableColumnsMax } from "../../render/terminal/style.ts";
import { usageColumns } from "../../render/usage.ts";
import { withScope } from "../../render/suggested_commands.ts";

export type ConfineFlags = QueryFlags & {
  readonly ports?: ConfinementView["ports"];
  readonly memory?: number;
  readonly cpus?: number;
  readonly tasks?: number;
  readonly backupTo?: readonly string[];
  readonly certificateName?: readonly string[];
  readonly share?: readonly string[];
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
  if (view.stage !== "unconfined") await printUsage(env, flags, namespace);
}

export async function confineNamespace(
  env: CliEnvironment,
  flags: ConfineFlags,
  namespace: string,
): Promise<void> {
  const { memory: memoryBytes, cpus, tasks } = flags;
  const body = {
    ...((memoryBytes ?? cpus ?? tasks) !== undefined && { quotas: { memoryBytes, cpus, tasks } }),
    ports: flags.ports,
    backupPlaces: flags.backupTo,
    certificateNames: flags.certificateName?.map((name) => name.toLowerCase()),
    shares: flags.share?.map((path) => path.replace(/(?<=.)\/+$/, "")),
  };
  const request = { path: { namespace }, body };
  const view = await withAgent(env, flags, (client) => client.call("confine", request))
    .catch(refuseOlder);
  await printView(env, flags, view);
  if (view.quotas) await printUsage(env, flags, namespace);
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
      `Review the services that deployers wrote: ${env.program} ${
        withScope(env, `service list --namespace ${namespace}`)
      }\n`,
  );
}

async function printView(
  env: CliEnvironment,
  { output }: QueryFlags,
  view: ConfinementView,
): Promise<void> {
  if (output === "json" || output === "yaml") return await printData(env, output, view);
  env.stdout.write(`${output === "name" ? view.namespace : describe(env, view)}\n`);
  await printProblems(env, view.problems);
}

/** The warnings name the services and hosts on which the quotas have no effect. */
async function printUsage(
  env: CliEnvironment,
  flags: QueryFlags,
  namespace: string,
): Promise<void> {
  if (flags.output === "json" || flags.output === "yaml" || flags.output === "name") return;
  const { instances, problems } = await withAgent(
    env,
    flags,
    (client) => client.call("usage", { path: { namespace }, query: {} }),
  )
    .catch((error) => ({
      instances: [],
      problems: toProblems(error, "measure the instances").map((each) => ({
        ...each,
        severity: "warning" as const,
      })),
    }));
  if (instances.length > 0) {
    env.stdout.write(
      `\n${table(instances, usageColumns, painter(env, env.stdout), tableColumnsMax(env))}`,
    );
  }
  await printProblems(env, problems.filter(({ code }) => code !== "API_NOT_FOUND"));
}

function describe(env: CliEnvironment, view: ConfinementView): string {
  const { backupPlaces, certificateNames, namespace, ports, stage } = view;
  const quota = (
    name: string,
    key: "memoryBytes" | "cpus" | "tasks",
    format: (amount: number) => string,
  ): string[] => {
    const [limit, reserved] = [
      view.quotas?.[key],
      view.reserved ? ` (${format(view.reserved[key])} reserved)` : "",
    ];
    return limit === undefined
      ? []
      : [`  ${`${name} quota:`.padEnd(19)}${format(limit)}${reserved}`];
  };
  if (stage === "unconfined") return `Namespace "${namespace}" is not confined`;
  return [
    stage === "confined"
      ? `Namespace "${namespace}" is confined`
      : `Namespace "${namespace}" treats deployers as operators until this command has completed: ${env.program} ${
        withScope(env, `namespace confine ${namespace}`)
      }`,
    `  Fixed ports:       ${ports ? `${ports.from}-${ports.to}` : "none"}`,
    `  Backup places:     ${backupPlaces.join(", ") || "none"}`,
    `  Certificate names: ${certificateNames.join(", ") || "none"}`,
    `  Shares:            ${view.shares?.join(", ") || "none"}`,
    ...quota("Memory", "memoryBytes", formatBytes),
    ...quota("CPU", "cpus", String),
    ...quota("Task", "tasks", String),
  ].join("\n");
}
