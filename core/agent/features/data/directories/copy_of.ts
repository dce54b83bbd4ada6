import type { ServiceRef } from "../../../../base/mod.ts";
import type { Clout } from "../../../../clout/mod.ts";
import { IncomingCopy } from "../../../../copy/mod.ts";
import { type Instance, resourceName } from "../../../../plan/mod.ts";
import { type PeerHandlers, unreachablePeers } from "../../../runtime/members/peers.ts";
import type { ServiceState } from "../../../services/state/service_state.ts";
import type { DataContext } from "./data_context.ts";
import { copySourceId } from "./moved_data.ts";

export interface CopiedService {
  readonly ref: ServiceRef;
  readonly clout: Clout;
  readonly instances: readonly Instance[];
}

export function serviceOf({ ref, graph, instances }: ServiceState): CopiedService {
  return { ref, clout: graph!.spec.clout, instances };
}

/** Returns the copy of a directory that a move makes on this host. The copy resumes from its progress on disk. */
export function copyOf(
  { copying, host, options }: Pick<DataContext, "copying" | "host" | "options">,
  service: CopiedService,
  { move, directory, peer = unreachablePeers.of({ id: host, api: { host: "", port: 0 } }) }: {
    readonly move: string;
    readonly directory: string;
    /** The source host. Needed only for operations that read from the source. */
    readonly peer?: PeerHandlers;
  },
): IncomingCopy {
  const id = copySourceId(service.ref, directory);
  return new IncomingCopy({ ...copying, ask: (request) => peer.copyData(id, request) }, {
    id: move,
    path: pathOf(service, directory, options.paths.data),
    notes: `${options.own}/copies/${move}.${id}`,
    ...ownersIn(service),
  });
}

/** Returns a directory's path on this host: the node's `path` property, or else the plugin's default path. */
export function pathOf(
  { ref, clout, instances }: CopiedService,
  directory: string,
  data: string,
): string {
  const vertex = instances.find(({ id }) => id === directory)?.vertex ?? "";
  const path = clout.vertexes.get(vertex)?.properties.get("path");
  return typeof path === "string" ? path : `${data}/${resourceName(ref, directory)}`;
}

/** Returns the user and group names in the template. Their numeric ids may differ between hosts. */
function ownersIn({ clout }: CopiedService): { users: string[]; groups: string[] } {
  const users = new Set<string>();
  const groups = new Set<string>();
  for (const { properties } of clout.vertexes.values()) {
    const [owner, ownerGroup] = String(properties.get("owner") ?? "").split(":");
    const [user, group] = [properties.get("user"), properties.get("group")];
    for (const each of [owner, user]) if (isName(each)) users.add(each);
    for (const each of [ownerGroup, group]) if (isName(each)) groups.add(each);
  }
  return { users: [...users], groups: [...groups] };
}

function isName(value: unknown): value is string {
  return typeof value === "string" && /^[a-z_][a-z0-9_.-]*\$?$/i.test(value);
}
