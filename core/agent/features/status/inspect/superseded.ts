import {
  formatServiceRef,
  message,
  type Problem,
  problem,
  sameJson,
  type ServiceRef,
  suggest,
} from "../../../../base/mod.ts";
import {
  isUserRequest,
  type PackagePins,
  type ServiceSpec,
  type Store,
} from "../../../../store/mod.ts";

/**
 * Returns an error if `generation` is a release, and a user has since deployed another release or deleted the service.
 * Scaling, restarts, failovers and automatic rollbacks supersede nothing.
 */
export async function supersededProblem(
  store: Store,
  ref: ServiceRef,
  generation: number,
): Promise<Problem | undefined> {
  const newest = await store.graph(ref).listed();
  if (newest === undefined || newest.generation <= generation) return undefined;
  const requestOf = async (graph: number): Promise<number> =>
    (await store.graph(ref).at(graph))?.spec.serviceGeneration ?? 0;
  const specOf = async (request: number) => (await store.asked(ref).at(request))?.spec;
  const [earlier, own] = await Promise.all([requestOf(generation - 1), requestOf(generation)]);
  let before = await specOf(own);
  if (!before || before.deleting || own === earlier || !isRelease(await specOf(earlier), before)) {
    return undefined;
  }
  for (let request = own + 1; request <= newest.spec.serviceGeneration; request++) {
    const spec = await specOf(request);
    if (spec === undefined) continue;
    if (spec.deleting || isUserRequest(spec) && isRelease(before, spec)) {
      const { by, rollbackTo } = spec.asked;
      const service = formatServiceRef(ref);
      const action = spec.deleting ? "a deletion" : rollbackTo ? "a rollback" : "a newer deploy";
      return problem("AGENT_SUPERSEDED", {
        what: `The deploy of "${service}" was superseded by ${action}`,
        why:
          `Request ${request}, by ${by}, replaced request ${own} before that request was complete`,
        fix: message("To follow the newer request: ", suggest(`event list ${service} --watch`)),
      });
    }
    before = spec;
  }
}

function isRelease(
  before: ServiceSpec | undefined,
  { asked, inputs, template, substitutes, profiles }: ServiceSpec,
): boolean {
  return before === undefined || before.deleting || asked.replacedSecrets !== undefined ||
    !sameJson([before.template, before.inputs], [template, inputs]) ||
    isReplaced(before.substitutes, substitutes) || isReplaced(before.profiles, profiles);
}

function isReplaced(before: PackagePins = {}, after: PackagePins = {}): boolean {
  return Object.entries(after).some(([key, digest]) => (before[key] ?? digest) !== digest);
}
