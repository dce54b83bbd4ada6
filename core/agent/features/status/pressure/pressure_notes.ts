import { formatServiceRef } from "../../../../base/mod.ts";
import type { StatusSource } from "../../../engine/feature.ts";
import type { Kernel } from "../../../engine/mod.ts";
import { skipDamaged } from "../../../../store/mod.ts";

/** Adds a service's out-of-memory kills and exhausted quotas to `why`. */
export function pressureNotes({ membership, store }: Kernel): StatusSource {
  return {
    async why({ ref }) {
      const { failures = {} } =
        (await store.maintenance.failures().listed().catch(skipDamaged))?.spec ?? {};
      const own = Object.values(failures).filter(({ host = "", kind, of }) =>
        (kind === "memory" || kind === "tasks") && of &&
        formatServiceRef(of.ref) === formatServiceRef(ref) && membership.liveness(host) !== "dead"
      );
      return { lines: own.map(({ title, why }) => `${title}. ${why}`), fix: own.at(0)?.fix };
    },
  };
}
