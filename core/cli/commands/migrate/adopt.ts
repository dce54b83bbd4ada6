import type { FoundService, InstanceView } from "../../../api/mod.ts";
import {
  fail,
  formatServiceRef,
  message,
  ProblemError,
  type ServiceRef,
  suggest,
} from "../../../base/mod.ts";
import { deriveServiceName, generateTemplate, namedPorts } from "./adopted_template.ts";
import { askToConfirm } from "../../render/terminal/prompt.ts";
import { deployService } from "../service/deploy.ts";
import { writeNew } from "./import.ts";
import { exitCodes } from "../../exit_codes.ts";
import type { ServiceFlags } from "../../parser/service_flags.ts";
import { parseRef } from "../../parser/service_ref.ts";
import type { CliEnvironment } from "../../environment.ts";
import { withAgent } from "../../client/with_agent.ts";
import { withScope } from "../../render/suggested_commands.ts";

export type AdoptFlags = ServiceFlags & {
  readonly name?: string;
  readonly to?: string;
  readonly yes?: boolean;
  readonly dryRun?: boolean;
  readonly timeout: number;
};

/** Turns a running systemd unit or container into a service, without restarting it. */
export async function adopt(env: CliEnvironment, flags: AdoptFlags, name: string): Promise<number> {
  const { found, instances } = await withAgent(env, flags, async (client) => ({
    found: await client.call("found", { path: { name } }),
    instances: await client.call("instances", { query: {} }),
  }));
  const ref = parseRef(flags.name ?? deriveServiceName(found), flags.namespace);
  checkAdoptable(found, ref, instances);
  const path = flags.to ?? `${ref.service}.yaml`;
  const template = generateTemplate(found, ref.service);
  await checkTemplate(env, flags, ref, template);
  env.stderr.write(formatAdoptionPlan(found, ref, path));
  if (flags.dryRun) {
    env.stdout.write(template);
    return exitCodes.ok;
  }
  if (!flags.yes && !await askToConfirm(env, "Do it?")) {
    env.stderr.write("Nothing was changed\n");
    return exitCodes.ok;
  }
  if (!await isAlreadyWritten(env, path, template)) await writeNew(env, path, template);
  const { dryRun: _, ...deploying } = flags;
  const code = await deployService(
    env,
    { ...deploying, output: "table", wait: true },
    formatServiceRef(ref),
    path,
  );
  if (code === exitCodes.ok) await reportAdopted(env, flags, found, ref);
  return code;
}

/** Has the agent plan the template, so that errors appear before the user is prompted or a file is written. */
async function checkTemplate(
  env: CliEnvironment,
  flags: AdoptFlags,
  ref: ServiceRef,
  template: string,
): Promise<void> {
  const base64 = new TextEncoder().encode(template).toBase64();
  const upload = { files: { [`${ref.service}.yaml`]: { base64, executable: false } } };
  const path = { namespace: ref.namespace, name: ref.service };
  const { problems } = await withAgent(
    env,
    flags,
    (client) => client.call("plan", { path, body: { template: { upload } } }),
  );
  const broken = problems.find(({ severity }) => severity === "error");
  if (broken) throw new ProblemError(broken);
}

/** Whether an earlier attempt already wrote an identical template to the path. */
async function isAlreadyWritten(
  env: CliEnvironment,
  path: string,
  template: string,
): Promise<boolean> {
  if ((await env.files.stat(path))?.kind !== "file") return false;
  return new TextDecoder().decode(await env.files.read(path)) === template;
}

function checkAdoptable(
  { container, host, unit }: FoundService,
  ref: ServiceRef,
  instances: readonly InstanceView[],
): void {
  const what = `Cannot adopt "${unit ?? container}"`;
  const owner = instances.find((each) =>
    each.host === host && unit !== undefined && each.attributes.unit === unit
  );
  if (owner) {
    fail("CLI_USAGE", {
      what,
      why: `It belongs to service "${formatServiceRef(owner.ref)}" already`,
      fix: message("See: ", suggest(`service show ${formatServiceRef(owner.ref)}`)),
    });
  }
  const isTaken = instances.some((each) =>
    each.ref.service === ref.service && each.ref.namespace === ref.namespace
  );
  if (!isTaken) return;
  fail("CLI_USAGE", {
    what,
    why: `There is a service "${formatServiceRef(ref)}" already`,
    fix: "Choose another name with --name",
  });
}

function formatAdoptionPlan(found: FoundService, ref: ServiceRef, path: string): string {
  const { container, host, pid, since, unit } = found;
  const from = found.package === undefined ? "" : ` is from package ${found.package}, and`;
  const ports = [...namedPorts(found)];
  const files = unit === undefined
    ? "and it gets a systemd unit that starts it at boot"
    : "and its files stay as they are";
  const nodes = [
    unit === undefined ? `Unit "${ref.service}" around the container` : `Unit "${ref.service}"`,
    ...ports.map(([node, key]) => `Port "${node}" (${key}, on which it listens)`),
    `Placement on ${host}`,
  ];
  const steps = [
    `Write ${path}: ${nodes.join(", ")}`,
    ...ports.length === 0 ? [] : [
      `Reserve ${ports.map(([, key]) => key).join(", ")} on ${host} for ${ref.service}-0`,
    ],
    "Record the program as adopted: deleting the service will not stop it",
  ];
  return [
    `${unit ?? `Container ${container}`}${from} has been running since ${
      formatMinute(since)
    } as pid ${pid}. ` +
    `It will not be restarted, ${files}`,
    "",
    ...steps.map((each, at) => `  ${at + 1}. ${each}`),
    "",
  ].join("\n");
}

function formatMinute(since: string): string {
  return since.slice(0, 16).replace("T", " ");
}

/** Reports whether the adopted program kept its pid. */
async function reportAdopted(
  env: CliEnvironment,
  flags: AdoptFlags,
  { container, host, pid, unit }: FoundService,
  ref: ServiceRef,
): Promise<void> {
  const path = { name: unit ?? container! };
  const now = await withAgent(env, flags, (client) => client.call("found", { path }));
  const how = now.pid === pid
    ? `still runs as pid ${pid}`
    : `now runs as pid ${now.pid} instead of ${pid}`;
  env.stdout.write(
    `The program ${how}. It is pinned to ${host}: neither a drain nor a failover moves it. ` +
      `To undo the adoption: khutulun ${withScope(env, `eject ${formatServiceRef(ref)}`)}\n`,
  );
}
