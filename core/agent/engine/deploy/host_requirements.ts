/**
 * Keeps instances off hosts that do not meet their plugins' requirements. Hosts are asked during each plan, so a program
 * that was just installed counts at once.
 */
import { hasErrors, type Problem, problem, upperFirst } from "../../../base/mod.ts";
import {
  type HostInventory,
  isElastic,
  planService,
  type ServicePlan,
  type ServicePlanInput,
  type UnmetRequirement,
} from "../../../plan/mod.ts";
import type { HostRequirement } from "../../../plugin/mod.ts";
import { askHosts, isOlderAgent, unknownHostWarning } from "../../runtime/members/ask_hosts.ts";
import { requiredCommand } from "../../services/packages/requirement_checker.ts";
import type { EngineContext } from "../engine_context.ts";

/** The total timeout for all hosts. */
const responseTimeoutMs = 5_000;

/** The requirement of an elastic network that spans hosts. */
const overlay: HostRequirement = {
  id: "overlay",
  feature: "networks that span hosts",
  isOptional: false,
  programs: [],
  kernelModule: "vxlan",
};

/** `unanswered` is the reason why the host's requirements are unknown. */
type AskedHost = HostInventory & { readonly unanswered?: Problem };

/** Places a service. Only the chosen hosts are asked, unless one of them is unsuitable or does not answer. */
export async function planOnSuitableHosts(
  context: EngineContext,
  input: ServicePlanInput,
  ofPlugins: readonly HostRequirement[],
): Promise<ServicePlan> {
  const first = planService(input);
  const requirements = spansHosts(input, first) ? [...ofPlugins, overlay] : ofPlugins;
  const chosen = changedHosts(first).add(context.host);
  const asked = await withUnmetRequirements(
    context,
    input.hosts,
    requirements,
    ({ id }) => chosen.has(id),
  );
  if (asked.every((each, at) => each === input.hosts[at])) return first;
  const hosts = await withUnmetRequirements(
    context,
    asked,
    requirements,
    ({ id }) => !chosen.has(id),
  );
  const plan = preferAnsweringHosts(input, hosts, requirements);
  const refusals = input.isAsBefore
    ? []
    : unsuitableUpdates({ ...input, hosts }, plan, requirements);
  const concerned = chosen.union(changedHosts(plan));
  const warnings = hosts.filter(({ id, unanswered }) => unanswered && concerned.has(id)).map((
    { id, name = id, unanswered },
  ) =>
    unknownHostWarning(
      `Cannot check whether host "${name}" has the programs that the service needs`,
      name,
      unanswered!,
    )
  );
  return { ...plan, problems: [...plan.problems, ...refusals, ...warnings] };
}

/** Uses a host without an answer for new instances only if the service cannot be placed as well without it. */
function preferAnsweringHosts(
  input: ServicePlanInput,
  hosts: readonly AskedHost[],
  requirements: readonly HostRequirement[],
): ServicePlan {
  const plan = planService({ ...input, hosts });
  if (!hosts.some(({ unanswered }) => unanswered)) return plan;
  const unmet = requirements.map(({ id }) => ({
    id,
    why: "it did not answer",
    fix: "check the agent",
  }));
  const preferred = planService({
    ...input,
    hosts: hosts.map((each) => each.unanswered ? { ...each, unmet } : each),
  });
  const spread = ({ instances }: ServicePlan): number =>
    new Set(instances.filter(({ want }) => want !== "absent").map(({ host }) => host)).size;
  const isAsGood = spread(preferred) >= spread(plan) &&
    preferred.instances.length === plan.instances.length &&
    !hasErrors(preferred.problems) &&
    preferred.problems.length <= plan.problems.length;
  return isAsGood ? preferred : plan;
}

function changedHosts({ changes }: ServicePlan): Set<string> {
  const changed = changes.filter(({ change }) => change !== "unchanged" && change !== "remove");
  return new Set(changed.map(({ host }) => host));
}

function spansHosts({ clout }: ServicePlanInput, { instances }: ServicePlan): boolean {
  return [...clout?.vertexes.values() ?? []].filter(isElastic).some(({ id }) =>
    instances.filter(({ vertex, want }) => vertex === id && want !== "absent").length > 1
  );
}

/** Adds the unmet requirements to the inventory of the selected hosts. An agent that is too old to check counts as suitable. */
export async function withUnmetRequirements(
  context: EngineContext,
  hosts: readonly AskedHost[],
  requirements: readonly HostRequirement[],
  isSelected: (host: HostInventory) => boolean = () => true,
): Promise<readonly AskedHost[]> {
  if (requirements.length === 0) return hosts;
  const selected = hosts.filter((each) => each.liveness === "alive" && isSelected(each));
  const answers = await askHosts<readonly UnmetRequirement[]>(
    context,
    selected.map(({ id }) => id),
    {
      timeoutMs: responseTimeoutMs,
      local: () => context.requirementChecker.unmet(requirements),
      remote: (peer) => peer.unmetRequirements(requirements),
    },
  );
  // A missing program of a manifest's requirement does not evict the instances of other hosts.
  const named = new Set(requirements.flatMap((each) => requiredCommand(each) ? [] : each.programs));
  return hosts.map((host) => {
    const { value = [], unknown } = answers.get(host.id) ?? {};
    if (unknown && !isOlderAgent(unknown)) return { ...host, unanswered: unknown };
    const unmet = value.filter((each) =>
      host.id === context.host || !named.has(requiredCommand(each) ?? "")
    );
    return unmet.length === 0 ? host : { ...host, ...inventoryOf(unmet) };
  });
}

function inventoryOf(unmet: readonly UnmetRequirement[]): Partial<HostInventory> {
  const commands = unmet.filter(requiredCommand).map((each) =>
    [requiredCommand(each)!, each.path ?? ""] as const
  );
  return {
    unmet: unmet.filter((each) => !requiredCommand(each)),
    missingCommands: commands.filter(([, path]) => !path).map(([command]) => command),
    strayCommands: new Map(commands.filter(([, path]) => path)),
    ...(unmet.some(({ id }) => id === overlay.id) && { noOverlay: "kernel" }),
  };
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
