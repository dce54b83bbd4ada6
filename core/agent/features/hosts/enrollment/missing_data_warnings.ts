/** The warnings of `join` about data that an earlier host of the same name has reported. */
import {
  formatServiceRef,
  message,
  type Problem,
  problem,
  suggest,
  toProblem,
} from "../../../../base/mod.ts";
import { openStore, type Store } from "../../../../store/mod.ts";
import type { AgentOptions } from "../../../runtime/context/agent_ports.ts";
import { listKept } from "../../../services/data/kept_data.ts";
import { readServiceState } from "../../../services/state/service_state.ts";
import {
  hasData,
  missingData,
  notFound,
  unrecordedDirectories,
} from "../../data/directories/lost_data.ts";
import { type JoinPorts, openHostStores } from "./seed.ts";

/** Returns a warning for each directory that the host has reported and no longer has. Changes nothing. */
export async function missingDataWarnings(
  ports: JoinPorts,
  options: AgentOptions,
): Promise<Problem[]> {
  const { host, own, storeOptions } = openHostStores(ports, options);
  const parts = { files: ports.files, host, options, own };
  const problems: Problem[] = [];
  try {
    const store = await openStore(storeOptions);
    for (const ref of await store.services()) {
      if (await store.observed(ref, host).read() === undefined) continue;
      const state = await readServiceState(store, ref);
      const records = (await own.marks(ref).read())?.marks.filter(({ isLost }) => !isLost) ?? [];
      for (const { directory, path } of await unrecordedDirectories(own, state, host, records)) {
        if (await hasData(parts, path)) continue;
        problems.push({
          ...missingData(state, parts, directory.id, notFound(path), true),
          what: `The data of ${directory.id} of "${
            formatServiceRef(ref)
          }" is missing, so its instances wait`,
        });
      }
    }
    problems.push(...await missingKeptData(store, parts));
  } catch (error) {
    // The host has joined, and its agent repeats the comparison.
    problems.push(toProblem(error, "compare this host with the data that it has reported"));
  }
  return problems.map((each) => ({ ...each, severity: "warning" }));
}

async function missingKeptData(
  store: Store,
  parts: Parameters<typeof hasData>[0] & { readonly host: string },
): Promise<Problem[]> {
  const problems: Problem[] = [];
  for (const kept of await listKept(store, {})) {
    const { directory: { id }, host, path } = kept;
    if (host !== parts.host || await hasData(parts, path)) continue;
    const service = formatServiceRef(kept);
    problems.push(problem("AGENT_DATA_MISSING", {
      what:
        `The kept data of ${id} of "${service}" is missing, so a new deploy would wait for a restore`,
      where: { host, subject: id },
      why: notFound(path),
      fix: message(
        "If the data is not needed: ",
        suggest(`data purge ${service} ${id} --volumes --confirm`),
      ),
    }));
  }
  return problems;
}
