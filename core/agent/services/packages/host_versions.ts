/** Compares the versions of the cluster's agents, and refuses plugins and hosts that would not work together. */
import {
  commonNamespace,
  compareStrings,
  message,
  refuseOlderAgent,
  requireCapability,
  suggest,
  supportsContract,
} from "../../../base/mod.ts";
import { contractVersions, type Manifest } from "../../../plugin/mod.ts";
import type { HostSpec } from "../../../store/mod.ts";
import type { ServicesContext } from "../services_context.ts";
import { isAway } from "../../runtime/members/liveness.ts";

type Context = Pick<ServicesContext, "membership" | "options" | "store">;

/** The maximum number of hosts that a message names for each version. */
const hostsNamedMax = 10;

/** Whether all hosts have this host's built-in plugins and profiles. New built-in packages are not used until then. */
export async function haveSameBuiltIns(context: Context): Promise<boolean> {
  return !(await activeHosts(context)).some((host) => hasOtherBuiltIns(host, context));
}

/** Describes the hosts that run another build than this host. Returns `undefined` if there are none. */
export async function describeOtherVersions(context: Context): Promise<string | undefined> {
  const { builtIn, version } = context.options;
  if (!builtIn) return undefined;
  const others = (await expectedHosts(context))
    .filter((host) => host.version !== version || hasOtherBuiltIns(host, context));
  if (others.length === 0) return undefined;
  const groups = [...Map.groupBy(others, (host) => host.version)].map(([other, hosts]) => {
    const names = hosts.slice(0, hostsNamedMax).map(({ name }) => `"${name}"`).join(", ");
    const rest = hosts.length > hostsNamedMax ? ` and ${hosts.length - hostsNamedMax} more` : "";
    const subject = hosts.length === 1 ? `Host ${names} runs` : `Hosts ${names}${rest} run`;
    return `${subject} another version: ${other}`;
  });
  const delay = others.some((host) => isActive(host, context) && hasOtherBuiltIns(host, context))
    ? ["New plugins and profiles are used once all hosts have them"]
    : [];
  return [...groups, `Host "${context.options.hostName}" runs ${version}`, ...delay].join(". ");
}

/** Rejects a plugin that some host could not call, because that host's agent could then reconcile no service. */
export async function refuseUnknownContract(
  { name, contract, hostChecks }: Pick<Manifest, "name" | "contract" | "hostChecks">,
  context: Context,
): Promise<void> {
  for (const host of await activeHosts(context)) {
    const refusal = {
      what: `Cannot register plugin "${name}" yet`,
      fix: message(
        "Run ",
        suggest("install", "host"),
        ` on host "${host.name}" with this version; if it will not return: `,
        suggest(`host lost ${host.name} --confirm`),
      ),
    };
    if (hostChecks) requireCapability(host, "host-checks", refusal);
    if (supportsContract(host, contract)) continue;
    refuseOlderAgent(host, "plugin-contract", {
      ...refusal,
      detail: `Plugin "${name}" needs version ${contract}`,
    });
  }
}

/** Rejects a joining host that could not call one of the cluster's plugins. */
export async function refuseOlderHost(
  { name, contracts }: Pick<HostSpec, "name" | "contracts">,
  { catalog, host, store }: Pick<ServicesContext, "catalog" | "host" | "store">,
): Promise<void> {
  // Every registered plugin has a contract version that this agent supports.
  if (contractVersions.every((each) => supportsContract({ contracts }, each))) return;
  for (const namespace of new Set([commonNamespace, ...await store.namespaces()])) {
    for (const plugin of await store.packages.currents(namespace, "plugin")) {
      const { contract } = (await catalog.read(plugin)).manifest;
      if (supportsContract({ contracts }, contract)) continue;
      refuseOlderAgent({ name }, "plugin-contract", {
        what: `Cannot let "${name}" join: its version of Khutulun is too old for this cluster`,
        detail: `Plugin "${plugin.name}" needs version ${contract}`,
        fix: `Copy the khutulun executable of host "${host}" to "${name}", then join again with it`,
      });
    }
  }
}

function hasOtherBuiltIns({ brings }: HostSpec, { options: { builtIn } }: Context): boolean {
  return builtIn !== undefined && brings !== builtIn.digest;
}

function isActive({ id }: HostSpec, { membership }: Context): boolean {
  return membership.liveness(id) !== "left";
}

async function activeHosts(context: Context): Promise<HostSpec[]> {
  return (await expectedHosts(context)).filter((host) => isActive(host, context));
}

/** Returns the hosts that run or may return, sorted by name. */
export async function expectedHosts({ membership, store }: Context): Promise<HostSpec[]> {
  const hosts = await Promise.all((await store.hosts()).map(async (host) => {
    const [spec, wanted] = await Promise.all([
      store.host(host).read(),
      store.wanted(host).listed(),
    ]);
    const isLost = wanted?.spec.lost && isAway(membership.liveness(host));
    return spec && !isLost ? [spec] : [];
  }));
  return hosts.flat().sort((a, b) => compareStrings(a.name, b.name));
}
