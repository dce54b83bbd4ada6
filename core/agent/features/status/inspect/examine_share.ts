import { ifMissing } from "../../../../ports/mod.ts";
import { mountAt } from "../../../../store/mod.ts";
import type { EngineContext } from "../../../engine/engine_context.ts";
import type { DoctorFinding } from "../../../services/overview/views.ts";

/** Warns if a host of the cluster serves the shared state, because the loss of that host then stops every failover. */
export async function examineShareServer(context: EngineContext): Promise<DoctorFinding[]> {
  const server = await servingHost(context);
  if (server === undefined) return [];
  return [{
    check: "state: server",
    status: "warning",
    message: `Host "${server}" of this cluster serves the shared state. While it is down, ` +
      "running instances keep running, but exclusive instances stop and nothing fails over",
    fix: "To survive the loss of any host, move the state to a separate file server",
  }];
}

async function servingHost(
  { files, options, stateFiles, store }: EngineContext,
): Promise<string | undefined> {
  const path = await stateFiles.realPath(options.state);
  const mount = await mountAt(files, path);
  const address = mount?.options.find((each) => each.startsWith("addr="))?.slice("addr=".length);
  if (address === undefined) {
    // exportfs(8) lists the active exports in this file, with the path first.
    const exports = await files.readText("/var/lib/nfs/etab").catch(ifMissing(""));
    const isExported = exports.split("\n").some((line) =>
      line !== "" && `${path}/`.startsWith(`${line.split("\t")[0]}/`)
    );
    return isExported ? options.hostName : undefined;
  }
  if (/^(127\.|::1$)/.test(address)) return options.hostName;
  const name = mount!.source.slice(0, mount!.source.indexOf(":/")).split(".")[0];
  for (const id of await store.hosts()) {
    const host = await store.host(id).read();
    if (host?.address === address || id === name) return host?.name ?? id;
  }
}
