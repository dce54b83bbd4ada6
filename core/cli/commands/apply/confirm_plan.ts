/** Finds the changes of `apply` that need confirmation: harms, and the removal of many services, as by an incomplete checkout. */
import { formatServiceRef, needsConfirmation, type Problem, problem } from "../../../base/mod.ts";
import { type FolderPlan, type PlannedService, serviceKey } from "./plan_folder.ts";

/** Deleting more than half of a folder's services needs confirmation if at least this many are deleted. */
const manyMin = 3;

const namedMax = 5;

const uncertainFix = "The folder's other changes would be applied first. " +
  "If the harm remains after them, this change is refused unless you pass --confirm";

/**
 * Adds a problem to the plan for each change that needs `--confirm`. The problems are errors if `isRefused`, and
 * warnings in a dry run or after confirmation.
 */
export function withConfirmations(
  plan: FolderPlan,
  { prune, isRefused }: { readonly prune: boolean; readonly isRefused: boolean },
): FolderPlan {
  const problems = [...plan.problems, ...prune ? pruneProblems(plan) : []];
  const uncertain = new Set(
    plan.services.filter((each) => dependsOnOtherChanges(each, plan)).flatMap(({ harms }) => harms),
  );
  return {
    ...plan,
    problems: problems.map((each) =>
      uncertain.has(each)
        ? { ...each, fix: uncertainFix }
        : isRefused && needsConfirmation(each)
        ? { ...each, severity: "error" }
        : each
    ),
  };
}

/**
 * Whether the folder's other changes may remove all harms of a service, as if a client drops an account together with its server.
 * Each plan sees only the current cluster, so the agent decides after those changes.
 */
export function dependsOnOtherChanges({ plan, ref }: PlannedService, folder: FolderPlan): boolean {
  const harms = plan?.impact?.filter(({ level }) => level === "harm") ?? [];
  if (harms.length === 0) return false;
  const others = folder.services.filter((each) => each.ref !== ref && each.plan !== undefined)
    .map((each) => formatServiceRef(each.ref));
  // Any other service may bring a front.
  return harms.every(({ client, kind }) =>
    kind === "front" ? others.length > 0 : kind !== "secret" && others.includes(client ?? "")
  );
}

function pruneProblems({ name, services, recordedFiles, files }: FolderPlan): Problem[] {
  const removed = services.filter(({ change }) => change === "remove");
  const existing = services.filter(({ change }) => change !== "create");
  if (removed.length === 0) return [];
  if (removed.length === services.length) {
    return [pruneProblem(removed, `Folder "${name}" no longer has any service`)];
  }
  const presentFiles = new Set(Object.values(files));
  const namespaces = new Set(Object.keys(files).map((key) => key.split("/")[0]));
  const whyEmpty = ({ ref }: PlannedService): string => {
    const file = recordedFiles[serviceKey(ref)];
    // Older versions did not record files. Use the namespace instead, because each file has one namespace.
    if (file === undefined) {
      return namespaces.has(ref.namespace)
        ? ""
        : `No file has namespace "${ref.namespace}" any more`;
    }
    return presentFiles.has(file) ? "" : `"${file}" is missing, or no longer has any service`;
  };
  const emptied = [...Map.groupBy(removed, whyEmpty)].filter(([why]) => why !== "");
  if (emptied.length > 0) return emptied.map(([why, group]) => pruneProblem(group, why));
  if (removed.length < manyMin || removed.length * 2 <= existing.length) return [];
  return [pruneProblem(removed, `That is more than half of the services of folder "${name}"`)];
}

function pruneProblem(removed: readonly PlannedService[], why: string): Problem {
  const names = removed.slice(0, namedMax).map(({ ref }) => formatServiceRef(ref)).join(", ");
  const more = removed.length > namedMax ? ` and ${removed.length - namedMax} more` : "";
  return problem("CLI_PRUNE_MANY", {
    severity: "warning",
    what: `--prune would delete ${names}${more}`,
    why,
    fix: "Check that the checkout is complete, including its submodules. " +
      "To delete these services, repeat the command with --confirm",
  });
}
