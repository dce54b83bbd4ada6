import {
  formatServiceRef,
  type Problem,
  problem,
  type ServiceRef,
  shellQuote,
} from "../../../../base/mod.ts";
import type { Store } from "../../../../store/mod.ts";
import { type KeptDirectory, listKept } from "../../../services/data/kept_data.ts";
import { listSetAside } from "../../../services/data/set_aside.ts";
import { ownSecrets } from "../../../services/state/own_secrets.ts";
import { readServiceState } from "../../../services/state/service_state.ts";
import type { PurgeDataFilter } from "./requests.ts";

/** Returns the kept directories that a purge selects, except those to which a deploy is returning. */
export async function keptToPurge(
  store: Store,
  ref: ServiceRef,
  { copy, directory }: PurgeDataFilter,
): Promise<KeptDirectory[]> {
  const { instances } = await readServiceState(store, ref, undefined, "newest");
  return (await listKept(store, ref, { withEmpty: true })).filter((each) =>
    (directory ?? each.directory.id) === each.directory.id && (copy ?? each.copy) === each.copy &&
    !instances.some(({ host, id, want }) =>
      id === each.directory.id && host === each.host && want !== "absent"
    )
  );
}

export function notPurged(kept: KeptDirectory): Problem {
  const { directory: { id }, host, isMade, path } = kept;
  return problem("AGENT_DATA_KEPT", {
    what: `Cannot delete ${id} of "${formatServiceRef(kept)}"`,
    where: { host, subject: id },
    why: isMade
      ? `Another service uses "${path}", a file system is mounted in it, or its disk is missing`
      : `Khutulun has no record that it created "${path}"`,
    fix: `If nothing needs the files, run on host "${host}": rm -r ${
      shellQuote(path)
    }. Then repeat this command`,
  });
}

/** Removes the secrets of a deleted service that has no data left. */
export async function removeUnneededSecrets(store: Store, ref: ServiceRef): Promise<void> {
  const hasData = (await listKept(store, ref)).length > 0 ||
    (await listSetAside(store, ref)).some(({ purging }) => !purging);
  if (hasData || await store.asked(ref).newest()) return;
  for (const secret of await ownSecrets(store, ref)) await store.removeSecret(secret);
}
