/** Runs an operation on the deployed service, and checks its result. */
import { withChanges } from "../cases/changes.ts";
import type { Operation, OperationKind } from "../cases/model.ts";
import { candidatesFor } from "../cases/operands.ts";
import { hosts, isJob, isProgram, listenerOf, replicasOf, sourcesOf } from "../cases/queries.ts";
import { registerProfile } from "../project/profile_versions.ts";
import { workflowOf } from "../project/tosca.ts";
import { isGenerated, recordDifferences, withFittingCounts } from "./declared.ts";
import { isRefusal, type Service, tokensOf } from "./service.ts";
import { failureOf, Violation } from "./session.ts";

/** Returns whether the operation was accepted. */
type Player = (service: Service, operation: Operation) => Promise<boolean>;

/** After a boot, units wait for the boot gate, and an exclusive instance waits for its host's heartbeat. */
const bootSettleMs = 180_000;

const players: Readonly<Record<OperationKind, Player>> = {
  "reboot": reboot,
  "power-cut": reboot,
  drain,
  move,
  scale,
  "stop-start": stopAndStart,
  restart,
  "backup-restore": backUpAndRestore,
  workflow,
};

/** Returns whether the operation ran. It may not apply after a refusal of an earlier edit, or be refused itself. */
export async function playOperation(service: Service, operation: Operation): Promise<boolean> {
  if (!candidatesFor(service.current, operation.operation).includes(operation.node)) return false;
  service.session.note(`Operation: ${operation.operation}`);
  await registerProfile(service.session, service.generated.packaging, "incompatible");
  return await players[operation.operation](service, operation);
}

/** Returns the hosts on which a node's program or started script is. */
function hostsOf({ seen, current }: Service, id: string): string[] {
  const roles = [listenerOf(current, id), `own-${id}`];
  return [
    ...seen.programs.filter(({ role }) => roles.includes(role)),
    ...seen.marks.filter(({ name }) => name.startsWith(`${id}-started.`)),
  ].map(({ host }) => host);
}

async function reboot(service: Service, { operation, node }: Operation): Promise<boolean> {
  const [host = hosts[0]] = hostsOf(service, node);
  service.session.note(`${operation === "reboot" ? "Reboot" : "Cut the power of"} ${host}`);
  await service.session.world.reboot(host, operation as "reboot" | "power-cut");
  await service.check("operations", { withinMs: bootSettleMs });
  return true;
}

async function drain(service: Service, { node }: Operation): Promise<boolean> {
  const { session } = service;
  const [host = hosts[0]] = hostsOf(service, node);
  const args = ["host", "drain", host, "--with-data"];
  const outcome = await session.run(args);
  // The manual says that the other instances move if some instance has to stay.
  if (outcome.code !== 0 && !isRefusal(outcome)) throw failureOf(args, outcome, "operations");
  if (outcome.code === 0) {
    await service.until(
      "operations",
      ({ programs }) =>
        programs.filter((each) => isGenerated(each) && each.host === host)
          .map(({ role }) => ({
            kind: "drain",
            detail: `${role} still runs on the drained host ${host}`,
          })),
    );
  }
  await session.succeed(["host", "uncordon", host]);
  await service.check("operations");
  return outcome.code === 0;
}

async function move(service: Service, { node }: Operation): Promise<boolean> {
  const before = hostsOf(service, node);
  const to = hosts.find((host) => !before.includes(host));
  const args = service.command(
    "service",
    "move",
    `${service.name(node)}-0`,
    ...to && before.length > 0 ? ["--to", to] : [],
  );
  if (!await service.isAccepted(args, await service.session.run(args), "operations")) return false;
  await service.check("operations");
  if (!args.includes("--to") || hostsOf(service, node).includes(to!)) return true;
  throw new Violation(
    "operations",
    "move",
    `${node} is on ${hostsOf(service, node)} instead of ${to}`,
  );
}

async function scale(service: Service, { node, replicas = 1 }: Operation): Promise<boolean> {
  const args = service.command("service", "scale", `${service.name(node)}=${replicas}`);
  if (!await service.isAccepted(args, await service.change(args), "operations")) return false;
  const path = [node, "policies", "Redundancy"];
  service.current = withChanges(service.current, [{
    path,
    value: { properties: { max: replicas } },
  }]);
  await service.check("operations");
  return true;
}

async function stopAndStart(service: Service): Promise<boolean> {
  await service.session.succeed(service.command("service", "stop"));
  await service.until("operations", ({ programs, marks }) =>
    [
      ...programs.filter(isGenerated).map(({ role, host }) => `${role} still runs on ${host}`),
      ...marks.filter(({ name }) => name.includes("-started.")).map(({ name }) =>
        `the mark ${name} remains`
      ),
    ].map((detail) => ({ kind: "stop", detail })));
  await service.session.succeed(service.command("service", "start"));
  await service.check("operations");
  return true;
}

/** Restarts all programs, or runs a job. */
async function restart(service: Service, { node }: Operation): Promise<boolean> {
  const { current, seen: before, session } = service;
  const isRun = isProgram(current[node]) && isJob(current[node]);
  // A job inside a replicated program has one instance in each replica.
  const suffix = replicasOf(current, node) > 1 ? "-0" : "";
  await session.succeed(
    isRun
      ? service.command("job", "run", `${service.name(node)}${suffix}`, "--wait")
      : service.command("service", "restart"),
  );
  await service.until("operations", ({ programs, jobs }) => {
    if (!isRun) {
      return programs.filter(isGenerated)
        .filter(({ host, pid }) =>
          before.programs.some((each) => each.host === host && each.pid === pid)
        )
        .map(({ role, host }) => ({
          kind: "restart",
          detail: `${role} on ${host} has not restarted`,
        }));
    }
    const correctRuns = (all: typeof jobs): number =>
      all.filter((run) => run.role === node && recordDifferences(current, run).length === 0).length;
    const detail = `the job ${node} has not run as declared: ${JSON.stringify(jobs.at(-1))}`;
    return correctRuns(jobs) > correctRuns(before.jobs) ? [] : [{ kind: "job", detail }];
  });
  await service.check("operations");
  return true;
}

async function backUpAndRestore(service: Service, { node }: Operation): Promise<boolean> {
  const { session, current, seen: before } = service;
  await session.succeed(service.command("data", "backup"));
  await service.check("operations");
  session.note("Make each witness overwrite its data: laws overwrite");
  await session.world.overwriteData();
  await service.check("operations", { keepsData: false });
  await session.succeed(service.command("data", "restore", "--backup", "latest", "--confirm"));
  await service.check("operations", { keepsData: false });
  for (const user of sourcesOf(current, node)) {
    const [old, now] = [before, service.seen].map((seen) =>
      [...tokensOf(seen, user, node)].sort().join()
    );
    if (old !== now) {
      throw new Violation("operations", "restore", `${user} has the data ${now} instead of ${old}`);
    }
  }
  return true;
}

async function workflow(service: Service, { node }: Operation): Promise<boolean> {
  await service.session.succeed(service.command("service", "run", workflowOf(node)));
  const { marks } = await service.session.world.observe();
  for (
    let index = 0;
    index < replicasOf(withFittingCounts(service.current, service.seen), node);
    index++
  ) {
    if (marks.some(({ name }) => name === `${node}-audit-once.${index}`)) continue;
    throw new Violation(
      "operations",
      "workflow",
      `the workflow succeeded, but did not run for replica ${index} of ${node}`,
    );
  }
  await service.check("operations");
  return true;
}
