/** Service users: their accounts on this host, and the owners of their directories. See `docs/design/service-users.md`. */

import { type Problem, ProblemError } from "../../../base/mod.ts";
import { hasTrait, type Item } from "../../../plugin/mod.ts";
import { emptyFiles } from "../../engine/execute/empty_host.ts";
import type { Feature } from "../../engine/feature.ts";
import type { ReconcileHooks } from "../../engine/hooks.ts";
import type { Kernel } from "../../engine/mod.ts";
import { hasServiceIds } from "../../services/users/run_as.ts";
import { findUnsafeFolders } from "../../services/users/program_folders.ts";
import { serviceUserOf } from "../../services/users/service_user.ts";
import { Accounts, creationSteps } from "./accounts.ts";
import { formerOwnerPath } from "./owner_changes.ts";
import { changeMarkerPath, withOwnershipSteps } from "./ownership_steps.ts";
import { withShareFolderSteps } from "./share_folder_steps.ts";

export function usersFeature(kernel: Kernel) {
  const { userIds } = kernel;
  return { hooks: userIds && userHooks(kernel, userIds) } satisfies Feature;
}

function userHooks(kernel: Kernel, userIds: NonNullable<Kernel["userIds"]>): ReconcileHooks {
  const { files, options, own, processes } = kernel;
  const accounts = new Accounts(kernel);
  const parts = { files, options, own, processes, userIds };
  const ensure = async (items: readonly Item[]): Promise<void> => {
    const needed = accountNeededBy(items);
    if (needed) await accounts.ensure(...needed);
  };
  const provide = async (items: readonly Item[]): Promise<ReadonlyMap<string, Problem>> => {
    try {
      await ensure(items);
      return await findUnsafeFolders(
        kernel,
        items.filter((each) =>
          usesServiceUser(each) || each.want !== "absent" && hasTrait(each, "groupsWorkloads")
        ),
      );
    } catch (error) {
      if (!(error instanceof ProblemError)) throw error;
      return new Map(items.filter(usesServiceUser).map(({ id }) => [id, error.problem]));
    }
  };
  const removeRecord = async (name: string): Promise<void> => {
    for (const path of [formerOwnerPath(options.own, name), changeMarkerPath(options.own, name)]) {
      if (await files.stat(path)) await files.remove(path);
    }
  };
  return {
    // The account is created before the plan runs, because secrets and sockets need their owner by then.
    provideFiles: async (built) => ({ problems: await provide(built.map(({ item }) => item)) }),
    provideSecrets: provide,
    async previewSteps(snapshot) {
      const needed = accountNeededBy(kernel.planner.items(snapshot).map(({ item }) => item));
      return needed ? await accounts.missingSteps(...needed) : [];
    },
    // The removal of a replaced instance may have removed the account in the same pass.
    grantAccess: (id, items) => ensure(items.filter((item) => item.id === id)),
    wrapSteps: (steps, planned) => withOwners(parts, steps, planned),
    onEmptyHost: {
      async wrapSteps(steps, planned) {
        const needed = accountNeededBy(planned.items.map(({ item }) => item));
        const rest = await withOwners({ ...parts, files: emptyFiles }, steps, planned);
        return [...needed ? creationSteps(...needed, true) : [], ...rest];
      },
    },
    async beforeRelease(ref, released) {
      if (released.length === 0) return;
      const ledger = [...await own.ledger.of(ref)];
      const isLast = ledger.every(([id, owned]) => owned.length === 0 || released.includes(id));
      if (isLast) await accounts.remove(ref);
    },
    async releaseFiles(items) {
      for (const { name } of items) await removeRecord(name);
      return new Map();
    },
    removeOrphanFiles: removeRecord,
  };
}

const withOwners: typeof withOwnershipSteps = async (parts, steps, planned) =>
  withShareFolderSteps(parts.files, await withOwnershipSteps(parts, steps, planned), planned);

/** A SourceFolder is built by the service's user, even if its process runs as another user. */
function usesServiceUser(item: Item): boolean {
  return item.want !== "absent" && (hasServiceIds(item) || "build_user_id" in item.properties);
}

/** Returns the service, its user, and the first item that runs as that user. */
function accountNeededBy(items: readonly Item[]): Parameters<Accounts["ensure"]> | undefined {
  const item = items.find(usesServiceUser);
  if (item === undefined) return undefined;
  const { id, namespace, properties, service } = item;
  return [
    { namespace, service },
    serviceUserOf(Number(properties.build_user_id ?? properties.user_id)),
    id,
  ];
}
