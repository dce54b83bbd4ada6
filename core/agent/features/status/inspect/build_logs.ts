/** Finds the logs of a service's last builds. They are in shared storage, so the host that built need not be up. */
import { fail, formatServiceRef, message, type ServiceRef, suggest } from "../../../../base/mod.ts";
import type { Store } from "../../../../store/mod.ts";
import type { AttachCommand, LogOptions } from "../../../runtime/members/attach.ts";
import { requireService } from "../../../services/state/service_state.ts";

/** `name` is a node or an instance. */
export async function findBuildLogs(
  { store }: { readonly store: Store },
  ref: ServiceRef,
  name: string | undefined,
  { follow, lines, run, since, site }: LogOptions,
): Promise<AttachCommand[]> {
  const what = `Cannot show the build log of "${name ?? formatServiceRef(ref)}"`;
  if (follow || (run ?? since ?? site) !== undefined) {
    fail("AGENT_BUILD_LOG", {
      what,
      why: "The log is stored when its build has ended",
      fix: "Leave out --follow, --since, --run and --site",
    });
  }
  await requireService(store, ref);
  const logs = await store.images(ref).logs();
  const wanted = name === undefined || logs.has(name) ? name : name.replace(/-\d+$/, "");
  const found = [...logs].filter(([node]) => node === (wanted ?? node));
  if (found.length === 0) {
    fail("AGENT_BUILD_LOG", {
      what,
      why: logs.size > 0
        ? `Only these nodes have run a build: ${[...logs.keys()].join(", ")}`
        : "No build has ended on the cluster",
      fix: logs.size > 0
        ? "Name one of them. Nodes with the same inputs share a build"
        : message("See: ", suggest(`why ${formatServiceRef(ref)}`)),
    });
  }
  return found.map(([instance, path]) => ({
    instance,
    argv: ["tail", `--lines=${lines ?? "+1"}`, "--", path],
    env: {},
  }));
}
