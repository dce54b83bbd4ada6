/** Deploys an edit under load, and checks its result and its rollback. */
import { sameJson } from "../../../core/base/mod.ts";
import { edited } from "../cases/changes.ts";
import type { Edit, Nodes } from "../cases/model.ts";
import { keepsSite } from "../cases/operands.ts";
import { holdsData } from "../cases/queries.ts";
import { registerProfile } from "../project/profile_versions.ts";
import type { Resource } from "../world.ts";
import { serversOfSites } from "./declared.ts";
import { addedResources } from "./history.ts";
import { announcedDowntime, checkRequests } from "./requests.ts";
import type { Service } from "./service.ts";
import { failureOf, Violation } from "./session.ts";
import { checkStartOrder } from "./start_order.ts";

/** Returns whether the edit was deployed. It may be invalid after a refusal of an earlier edit, or be refused itself. */
export async function playEdit(service: Service, edit: Edit): Promise<boolean> {
  const { session, declared, current: before } = service;
  const after = edited(declared, edit, service.generated.format);
  if (after === undefined || edit.fault && !keepsSite(before, after, edit.breaks!)) return false;
  // A compose file has no name for a port. A deploy without a change makes no version that could be rolled back.
  if (edit.isRolledBack && sameJson(service.filesOf(declared), service.filesOf(after))) {
    return false;
  }
  session.note(`Edit: ${edit.edit}${edit.breaks ? `, which breaks ${edit.breaks}` : ""}`);
  const deploy = await service.write(after);
  const resources = edit.breaks ? await session.world.resources() : [];
  const { seen } = service;
  const earlierEvents = await session.world.buildEvents();
  let [isDeployed, keepsData] = [false, true];
  await underLoad(service, deploy, after, async () => {
    const outcome = await service.change(deploy);
    keepsData = !outcome.isConfirmed && !changesContent(before, after);
    if (edit.breaks && !service.isRefusal(outcome)) {
      if (outcome.code === 0) {
        throw new Violation(
          "operations",
          "success",
          "a broken version was deployed with exit code 0",
        );
      }
      if (outcome.errors.some((code) => !code.startsWith("AGENT_"))) {
        throw failureOf(deploy, outcome, "declared");
      }
      if (!outcome.errors.includes("AGENT_ROLLED_BACK")) {
        if (edit.fault && after[edit.breaks].policies.Update?.properties.rollback !== false) {
          throw new Violation("history", "no rollback", "a release that broke a site has stayed");
        }
        await rollBack(service);
      }
      isDeployed = true;
      await service.check("history", {
        keepsData: !changesContent(before, after),
        withinMs: 120_000,
      });
      return await awaitRemovals(service, resources);
    }
    isDeployed = await service.isAccepted(deploy, outcome, "declared");
    if (!isDeployed) return;
    [service.declared, service.current] = [after, after];
    await service.check("history", { keepsData });
    checkStartOrder(earlierEvents, await session.world.buildEvents(), before, after);
  });
  if (isDeployed) await service.builds.check("history", after, before);
  if (!isDeployed || !edit.isRolledBack) return isDeployed;
  await registerProfile(session, service.generated.packaging, "incompatible");
  await underLoad(service, service.command("service", "rollback"), before, async () => {
    [service.declared, service.current] = [after, after];
    const { isConfirmed } = await rollBack(service);
    [service.declared, service.current] = [declared, before];
    await service.check("history", { keepsData: keepsData && !isConfirmed });
    if (!changesContent(before, after)) service.checkData("history", seen);
  });
  await service.builds.check("history");
  return true;
}

/** A failed deploy returns while its automatic rollback still removes the resources of the failed version. */
async function awaitRemovals(service: Service, before: readonly Resource[]): Promise<void> {
  await service.until(
    "history",
    async () =>
      addedResources(before, await service.session.world.resources())
        .map((each) => ({ kind: "resources", detail: `the rollback has left the ${each}` })),
  );
}

async function rollBack(service: Service): Promise<{ readonly isConfirmed?: boolean }> {
  const args = service.command("service", "rollback");
  const outcome = await service.session.run(args);
  if (outcome.code === 0) return {};
  if (!outcome.errors.some((code) => code.startsWith("PLAN_DATA_"))) {
    throw failureOf(args, outcome, "history");
  }
  await service.session.succeed([...args, "--confirm"], "history");
  return { isConfirmed: true };
}

/** Reads the plan of a command, then runs `work`, and checks the requests that were lost meanwhile. */
async function underLoad(
  service: Service,
  command: readonly string[],
  after: Nodes,
  work: () => Promise<void>,
): Promise<void> {
  const { session, current: before, generated } = service;
  const plan = await session.run([...command, "--dry-run", "--confirm", "--output", "json"]);
  const announced = announcedDowntime(plan.stdout, [before, after], generated.packaging);
  const sites = [...serversOfSites(before).keys()].filter((site) =>
    serversOfSites(after).has(site)
  );
  const lost = await session.world.underLoad(sites, work);
  checkRequests(lost, before, after, announced, generated.format);
}

/** A directory that becomes data, or stops being data, need not keep its files. */
function changesContent(before: Nodes, after: Nodes): boolean {
  return Object.keys(after).some((id) =>
    id in before && holdsData(before[id]) !== holdsData(after[id])
  );
}
