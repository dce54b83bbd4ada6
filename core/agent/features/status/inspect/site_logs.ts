/** Finds the access log of a site. A front writes it to the journal, with the identifier `site:NAMESPACE/SERVICE/SITE`. */
import {
  didYouMean,
  fail,
  formatServiceRef,
  isSameService,
  message,
  type ServiceRef,
  suggest,
} from "../../../../base/mod.ts";
import { siteFeaturesOf } from "../../../../plan/mod.ts";
import type { EngineContext } from "../../../engine/engine_context.ts";
import type { AttachCommand, LogOptions } from "../../../runtime/members/attach.ts";
import { readFronts } from "../../sites/fronts.ts";
import { readSiteHolders } from "../../sites/site_claims.ts";
import { requireService } from "../../../services/state/service_state.ts";
import { findProgramLogs } from "./find_logs.ts";

/** `ref` is the site's service or a front. `name` selects an instance of the front. */
export async function findSiteLogs(
  context: EngineContext,
  ref: ServiceRef,
  name: string | undefined,
  options: LogOptions,
): Promise<AttachCommand[]> {
  const { membership, store } = context;
  const site = options.site!.replace(/^https?:\/\/|\/$/g, "");
  await requireService(store, ref);
  const holders = await readSiteHolders(store);
  const own = holders.filter((each) => isSameService(each, ref));
  const visible = own[0]?.isFront ? holders : own;
  const owner = visible.find(({ sites }) => sites?.includes(site)) ?? fail("PLAN_SITE", {
    what: `Service "${formatServiceRef(ref)}" has no site "${site}"`,
    fix: didYouMean(site, visible.flatMap(({ sites = [] }) => sites)) ??
      message("See: ", suggest(`service show ${formatServiceRef(ref)}`)),
  });
  const { all } = await readFronts({ store, presence: membership });
  const fronts = all.filter(({ instance: { host, id, vertex, want }, service }) =>
    want === "running" && !service.away.has(host) && id === (name ?? id) &&
    (!own[0].isFront || isSameService(service.ref, ref)) &&
    siteFeaturesOf(service.graph?.spec.clout.vertexes.get(vertex)).includes("access_log")
  );
  const found = await Promise.all(
    fronts.map(({ instance, service }) =>
      findProgramLogs(context, service.ref, instance.id, options)
    ),
  );
  const match = `--identifier=site:${owner.namespace}/${owner.service}/${site}`;
  const commands = found.flat().flatMap((each) => {
    // The other host adds the match.
    if (each.elsewhere) return each;
    return each.argv[0] === "journalctl" ? { ...each, argv: each.argv.toSpliced(1, 0, match) } : [];
  });
  if (commands.length > 0) return commands;
  fail("AGENT_NO_FRONT", {
    what: `Cannot show the access log of ${site}`,
    why: name
      ? `"${name}" is not a running instance of a front with access logs`
      : "No running front writes access logs",
    fix: name ? "Leave out the instance" : message(
      "Update the front: ",
      suggest("service update front library/front", "defaultNamespace"),
    ),
  });
}
