/** Runs one changing command as a careful user does: reads its plan, tries it without `--confirm`, then confirms it. */
import { failureOf, type Outcome, Violation } from "../checks/session.ts";
import type { Cluster } from "./cluster.ts";
import { derivedEntries, type Entry, harmCodes, isHarm } from "./impact.ts";
import { describeSnapshot } from "./snapshot.ts";

const confirmable = ["PLAN_SECRET_REPLACED", ...Object.values(harmCodes).flat()];
/** Refusals that `--confirm` does not override: a site or an account is not available, or instances fit on no host. */
const refusals = [
  ...["AGENT_SITE_HELD", "AGENT_ACCOUNT", "AGENT_GENERATION_UNKNOWN"],
  ...["PLAN_REFUSED", "PLAN_SCALE", "PLAN_DATA_STAYS", "PLAN_STAYS"],
];

/** Returns the impact of the command's plan, or `undefined` if the command has not run. */
export async function runChange(
  cluster: Cluster,
  args: readonly string[],
): Promise<readonly Entry[] | undefined> {
  const { session } = cluster;
  const withoutConfirm = ["stop", "start", ...session.world.isReleased ? ["scale"] : []];
  const confirm = withoutConfirm.includes(args[1]) ? [] : ["--confirm"];
  const planned = await session.run([...args, "--dry-run", ...confirm, "--output", "json"]);
  if (planned.code !== 0) return await checkRefusal(cluster, args, await session.run(args));
  if (args[1] !== "delete" && hasMissingServer(planned)) {
    session.note("Skipped: the service cannot start without its server");
    return undefined;
  }
  const impact: readonly Entry[] | undefined = JSON.parse(planned.stdout).impact;
  if (impact === undefined && !session.world.isReleased) {
    throw new Violation("surprises", "no impact", 'The plan has no field "impact"');
  }
  for (const entry of impact ?? []) session.note(`  ${JSON.stringify(entry)}`);
  const first = await session.run(args);
  const entries = impact ?? derivedEntries(planned.stdout + planned.stderr + first.stderr);
  const harms = impact?.filter(isHarm);
  if (first.code === 0) {
    if (!harms?.length) return entries;
    throw new Violation("surprises", "not refused", `Accepted despite: ${harms[0].message}`);
  }
  const isConfirmable = first.errors.length > 0 && confirm.length > 0 &&
    first.errors.every((code) => confirmable.includes(code));
  if (!isConfirmable) return await checkRefusal(cluster, args, first);
  const expected = ["PLAN_SECRET_REPLACED", ...harms?.flatMap(({ kind }) => harmCodes[kind]) ?? []];
  const unexpected = first.errors.find((code) => !expected.includes(code));
  if (harms && unexpected) {
    throw new Violation("surprises", "refused", `The plan has no harm for ${unexpected}`);
  }
  await checkUnchanged(cluster);
  const second = await session.run([...args, ...confirm]);
  return second.code === 0 ? entries : await checkRefusal(cluster, args, second);
}

/** Whether a command reports that its service has no access to a server or an account. */
export function hasMissingServer({ stdout, stderr }: Outcome): boolean {
  return /AGENT_(ELSEWHERE|ACCOUNT)/.test(stdout + stderr);
}

async function checkRefusal(
  cluster: Cluster,
  args: readonly string[],
  outcome: Outcome,
): Promise<undefined> {
  const { code, errors } = outcome;
  if (code === 0) throw new Violation("surprises", "dry run", "Only the dry run has failed");
  const isRefusal = errors.some((each) => refusals.includes(each)) &&
    errors.every((each) => refusals.includes(each) || confirmable.includes(each));
  if (!isRefusal) throw failureOf(args, outcome, "operations");
  await checkUnchanged(cluster);
}

async function checkUnchanged(cluster: Cluster): Promise<void> {
  const before = describeSnapshot(cluster.seen).join();
  await cluster.settle((seen) =>
    describeSnapshot(seen).join() === before
      ? []
      : [{ kind: "refusal", detail: "A refused command has changed the cluster" }]
  );
}
