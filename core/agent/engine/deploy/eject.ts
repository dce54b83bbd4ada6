import { fail, formatServiceRef, requireCapability, type ServiceRef } from "../../../base/mod.ts";
import {
  isExclusive,
  readControls,
  resourceName,
  slotOf,
  stoppedByPolicy,
} from "../../../plan/mod.ts";
import type { RequestedBy } from "../../runtime/context/progress.ts";
import { requireService, type ServiceState } from "../../services/state/service_state.ts";
import type { EngineContext } from "../engine_context.ts";
import type { Viewed } from "../impact/assessment.ts";
import type { Deployer } from "./deployer.ts";
import type { EjectAnswer, EjectOptions, LeftView } from "./requests.ts";

/**
 * Removes a service from shared storage, but leaves it running. This is a deletion in which each host forgets the
 * service's resources instead of removing them.
 */
export async function ejectService(
  context: EngineContext,
  deployer: Pick<Deployer, "delete">,
  ref: ServiceRef,
  { dryRun = false, confirm, by, viewer }: EjectOptions & RequestedBy & Viewed,
): Promise<EjectAnswer> {
  const state = await requireService(context.store, ref, context.membership, "newest");
  const remaining = await remainingResources(context, state);
  const answer = await deployer.delete(ref, {
    ejects: true,
    dryRun,
    viewer,
    why: "it was ejected: its units and files stay on its hosts",
    ...(confirm !== undefined && { confirm }),
    ...(by !== undefined && { by }),
    check: (now) => checkEjectable(context, now),
  });
  const { plan: _, ...rest } = answer;
  return { ...rest, left: remaining };
}

/** Throws if the service cannot keep running without Khutulun, or if a host's agent is too old to eject it. */
async function checkEjectable(context: EngineContext, state: ServiceState): Promise<void> {
  const { asked, graph, instances, ref } = state;
  const name = formatServiceRef(ref);
  const what = `Cannot eject service "${name}"`;
  if (asked?.spec.deleting && !asked.spec.ejects) {
    fail("AGENT_EJECT", { what, why: "It is being deleted", fix: "Deploy it again first" });
  }
  if (graph === undefined) return;
  const { clout } = graph.spec;
  const hasParentOrChildren = asked?.spec.asked.parent !== undefined ||
    readControls(clout).some(({ services }) => services.length > 0);
  if (hasParentOrChildren) {
    fail("AGENT_EJECT", {
      what,
      why:
        "It is a child service, or has child services, and parent and child services need Khutulun to manage them",
      fix: "Remove the Control policy from the template, and deploy it",
    });
  }
  const running = instances.filter(({ want }) => want !== "absent");
  const fenced = running.find((each) =>
    isExclusive(clout, each) || stoppedByPolicy(clout, each) !== undefined
  );
  if (fenced) {
    fail("AGENT_EJECT", {
      what,
      where: { subject: fenced.id },
      why:
        `"${fenced.id}" is exclusive or has an Isolation policy: it stops with the agent, and does not start with its host`,
      fix: "Make the node non-exclusive and remove its Isolation policy, then deploy the template",
    });
  }
  const hosts = new Set(running.map(({ host }) => host));
  for (const host of await context.store.hosts()) {
    const spec = await context.store.host(host).read();
    if (spec === undefined) continue;
    if (hosts.has(host) && spec.systemd === "none") {
      fail("AGENT_EJECT", {
        what,
        where: { host: spec.name },
        why:
          `Programs run as children of the agent on host "${spec.name}", and stop when the agent stops`,
        fix: "Move the programs to a host with systemd first",
      });
    }
    requireCapability(spec, "eject", { what });
  }
}

/** Returns the units, paths and ports that stay on each host, for the administrator to manage. */
async function remainingResources(
  { store }: Pick<EngineContext, "store">,
  { away, graph, instances, observed, ref }: ServiceState,
): Promise<readonly LeftView[]> {
  const here = instances.filter(({ ejected, want }) => want !== "absent" || ejected);
  const hosts = [...Map.groupBy(here, ({ host }) => host)].sort(([a], [b]) => a < b ? -1 : 1);
  return await Promise.all(hosts.map(async ([host, each]) => {
    const ids = new Set(each.map(({ id }) => id));
    const items = (observed.get(host)?.items ?? []).filter(({ id }) => ids.has(id));
    const textsOf = (name: string) =>
      [
        ...new Set(items.flatMap(({ attributes }) => {
          const value = attributes[name];
          return typeof value === "string" ? [value] : [];
        })),
      ].sort();
    // A restricted port has a unit that installs its firewall rules at each boot.
    const guards = each.filter(({ vertex }) => {
      const openTo = graph?.spec.clout.vertexes.get(vertex)?.properties.get("open_to");
      return Array.isArray(openTo) && !openTo.includes("all");
    }).map((port) => `${resourceName(ref, slotOf(port))}.service`);
    const ports = each.flatMap(({ claims }) => claims)
      .filter(({ kind }) => kind === "tcp" || kind === "udp");
    return {
      host: (await store.host(host).read())?.name ?? host,
      isAway: away.has(host),
      units: [...textsOf("unit"), ...guards],
      paths: textsOf("path"),
      ports: ports.map(({ kind, key }) => `${kind}/${key}`).sort(),
    };
  }));
}
