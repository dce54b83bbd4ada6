/** Plays one case on a world: deploy, steps, comparison with a fresh deploy, and purge. */
import { edited, isKept } from "../cases/changes.ts";
import { featuresOfNodes, featuresOfStep } from "../cases/features.ts";
import type { Case, Nodes } from "../cases/model.ts";
import { existingOf, prepareCompanions } from "../project/companions.ts";
import type { World } from "../world.ts";
import { differences } from "./declared.ts";
import { playEdit } from "./edits.ts";
import { checkSameResources } from "./history.ts";
import { playOperation } from "./operations.ts";
import { checkRelationshipScripts } from "./relationship_scripts.ts";
import { Service } from "./service.ts";
import { type Law, Session, Violation } from "./session.ts";

export interface CaseResult {
  /** `refused` means that the first deploy fits on no host. */
  readonly outcome: "passed" | "refused" | "failed";
  /** The features that were deployed or run. */
  readonly features: readonly string[];
  /** Whether the first deploy or a step was refused. */
  readonly hasRefusal?: boolean;
  /** Whether all commands of a failed case have succeeded, so that the next case can use the cluster. */
  readonly isClusterIntact?: boolean;
  readonly failure?: { readonly law: Law; readonly kind: string; readonly detail: string };
  readonly transcript: readonly string[];
}

export async function playCase(world: World, generated: Case): Promise<CaseResult> {
  const session = new Session(world, generated.packaging.namespace);
  const { transcript } = session;
  const features = new Set<string>();
  try {
    await prepareCompanions(session, generated, versionsOf(generated));
    const stepCount = await play(new Service(session, generated), features);
    await world.reset();
    return {
      outcome: stepCount === undefined ? "refused" : "passed",
      features: [...features],
      hasRefusal: stepCount !== generated.steps.length,
      transcript,
    };
  } catch (error) {
    if (!(error instanceof Violation)) throw error;
    const { law, kind, message: detail } = error;
    const { stdout } = await world.khutulun(session.scoped("why", "shop"));
    transcript.push(
      "khutulun why shop",
      ...stdout.trimEnd().split("\n").slice(0, 30).map((line) => `#   ${line}`),
    );
    return { outcome: "failed", features: [], failure: { law, kind, detail }, transcript };
  }
}

/** Returns the number of steps that have run, or `undefined` if the first deploy was refused. */
async function play(service: Service, features: Set<string>): Promise<number | undefined> {
  const { session, generated } = service;
  const cover = (names: Iterable<string>): void => [...names].forEach((name) => features.add(name));
  service.seen = await session.world.observe();
  if (!await deployFresh(service, generated.nodes)) return undefined;
  cover(featuresOfNodes(generated.nodes, generated.packaging));
  let [isEdited, stepCount] = [false, 0];
  for (const step of generated.steps) {
    const sinceMs = session.world.nowMs();
    const hasRun = "edit" in step
      ? await playEdit(service, step)
      : await playOperation(service, step);
    await service.builds.check("operations");
    if (!hasRun) continue;
    await checkRelationshipScripts(service, step, sinceMs);
    stepCount++;
    isEdited ||= "edit" in step;
    cover([...featuresOfStep(step), ...featuresOfNodes(service.declared, generated.packaging)]);
  }
  const { declared, current } = service;
  const resources = await session.world.resources();
  await purge(service);
  if (!isEdited || declared !== current) return stepCount;
  session.note("Deploy only the last version");
  if (!await deployFresh(service, declared)) return stepCount;
  checkSameResources(resources, await session.world.resources());
  await purge(service);
  return stepCount;
}

async function deployFresh(service: Service, nodes: Nodes): Promise<boolean> {
  const args = await service.write(nodes);
  if (!await service.isAccepted(args, await service.session.run(args), "declared")) return false;
  [service.declared, service.current] = [nodes, nodes];
  await service.check("declared");
  await service.builds.check("declared", nodes);
  return true;
}

async function purge(service: Service): Promise<void> {
  const { session, current } = service;
  await session.succeed(service.command("service", "delete", "--volumes"));
  [service.declared, service.current] = [{}, {}];
  const adopted = existingOf(current).filter(({ role }) => role.startsWith("own-"));
  service.seen = await service.until("operations", async (seen) => [
    ...differences({}, seen),
    ...(await session.world.resources())
      .map(({ host, kind, name }) => ({
        kind: `left ${kind}`,
        detail: `the purge has left the ${kind} ${name} on ${host}`,
      })),
    ...adopted.filter(({ role }) => !seen.programs.some((each) => each.role === role))
      .map(({ role }) => ({ kind: "adopted", detail: `the purge has stopped ${role}` })),
  ]);
  await service.builds.checkPurge();
}

/** Returns all versions that the case deploys if no edit is refused. */
function versionsOf({ nodes, steps, format }: Case): Nodes[] {
  const versions = [nodes];
  for (const step of steps) {
    const next = "edit" in step ? edited(nodes, step, format) : undefined;
    if (next) versions.push(next);
    if (next && "edit" in step && isKept(step)) nodes = next;
  }
  return versions;
}
