/**
 * Keeps instances off hosts that do not meet their plugins' requirements. Hosts are asked during each plan, so a program
 * that was just installed counts at once.
 */
import {
  mapConcurrently,
  parseEndpoint,
  type Problem,
  problem,
  ProblemError,
  upperFirst,
} from "../../../base/mod.ts";
import {
  type HostInventory,
  planService,
  type ServicePlan,
  type ServicePlanInput,
  type UnmetRequirement,
} from "../../../plan/mod.ts";
import type { HostRequirement } from "../../../plugin/mod.ts";
import type { EngineContext } from "../engine_context.ts";

/** The total timeout for all hosts. A host that answers later, or whose agent is too old, counts as suitable. */
const responseTimeoutMs = 5_000;
const hostConcurrency = 64;

/** Places a service. Only the chosen hosts are asked, unless one of them is unsuitable. */
export async function planOnSuitableHosts(
  context: EngineContext,
  input: ServicePlanInput,
  requirements: readonly HostRequirement[],
): Promise<ServicePlan> {
  const first = planService(input);
  if (requirements.length === 0) return first;
  const changed = first.changes.filter(({ change }) =>
    change !== "unchanged" && change !== "remove"
  );
  const chosen = new Set([context.host, ...changed.map(({ host }) => host)]);
  const asked = await withUnmetRequirements(
    context,
    input.hosts,
    requirements,
    ({ id }) => chosen.has(id),
  );
  if (asked.every(({ unmet }) => unmet === undefined)) return first;
  const hosts = await withUnmetRequirements(
    context,
    asked,
    requirements,
    ({ id }) => !chosen.has(id),
  );
  const plan = planService({ ...input, hosts });
  const refusals = input.isAsBefore
    ? []
    : unsuitableUpdates({ ...input, hosts }, plan, requirements);
  return { ...plan, problems: [...plan.problems, ...refusals] };
}

/** Adds the unmet requirements to the inventory of the selected hosts. */
export async function withUnmetRequirements(
  context: EngineContext,
  hosts: readonly HostInventory[],
  requirements: readonly HostRequirement[],
  isSelected: (host: HostInventory) => boolean = () => true,
): Promise<readonly HostInventory[]> {
  if (requirements.length === 0) return hosts;
  const finished = new AbortController();
  const timeout = context.clock.sleep(responseTimeoutMs, finished.signal).catch(() => {})
    .then(() => finished.abort());
  return await mapConcurrently(hosts, hostConcurrency, async (host) => {
    if (!isSelected(host) || host.liveness !== "alive" || finished.signal.aborted) return host;
    const unmet = await Promise.race([askHost(context, host.id, requirements), timeout]);
    return unmet && unmet.length > 0 ? { ...host, unmet } : host;
  }).finally(() => finished.abort());
}

async function askHost(
  context: EngineContext,
  id: string,
  requirements: readonly HostRequirement[],
): Promise<readonly UnmetRequirement[]> {
  const { membership, peers, requirementChecker, store } = context;
  if (id === context.host) return await requirementChecker.unmet(requirements);
  try {
    const api = membership.api(id) ?? parseEndpoint((await store.host(id).read())?.api ?? "");
    return api ? await peers.of({ id, api }).unmetRequirements(requirements) : [];
  } catch (error) {
    if (error instanceof ProblemError) return [];
    throw error;
  }
}

/**
 * Placement never evicts an instance for a requirement. So an update is refused if the instance, or a new resource on its
 * host, uses an unavailable feature.
 */
function unsuitableUpdates(
  { hosts, needs }: ServicePlanInput,
  { changes, instances }: ServicePlan,
  requirements: readonly HostRequirement[],
): Problem[] {
  const optional = new Set(requirements.filter(({ isOptional }) => isOptional).map(({ id }) => id));
  const vertexes = new Map(instances.map(({ id, vertex }) => [id, vertex]));
  return changes.filter(({ change }) => change === "update" || change === "create").flatMap(
    ({ id: subject, host: id }) => {
      const { name: host = id, unmet = [] } = hosts.find((each) => each.id === id) ?? {};
      const needed = needs?.get(vertexes.get(subject)!)?.requirements ?? [];
      return unmet.filter((each) => optional.has(each.id) && needed.includes(each.id)).map((
        { why, fix },
      ) =>
        problem("AGENT_HOST_UNSUITABLE", {
          what: `Cannot run "${subject}" on host "${host}"`,
          where: { host, subject },
          why: upperFirst(why),
          fix: `${upperFirst(fix)} on host "${host}", or move the instance to another host`,
        })
      );
    },
  );
}
