/** The mesh: DNS names for instances, and the sockets through which an instance reads its service's state and proposes changes. */

import type { Feature } from "../../engine/feature.ts";
import type { Kernel } from "../../engine/mod.ts";
import { dnsController, whyUnnamed } from "./dns_controller.ts";
import { type Audit, createMeshHandler } from "./mesh_handler.ts";
import { type CreateSocketServer, MeshSockets } from "./mesh_sockets.ts";

import { Reports } from "./reports.ts";
import { reportedStatus } from "../../services/state/reported_status.ts";

export function meshFeature(
  kernel: Kernel,
  { doors, audit }: { readonly doors?: CreateSocketServer; readonly audit: Audit },
) {
  const { options: { listen, paths }, processes } = kernel;
  const reports = new Reports(kernel);
  const mesh = createMeshHandler(kernel, reports, audit);
  const sockets = new MeshSockets(processes, paths.runtime, doors?.(() => mesh));
  return {
    mesh,
    controllers: [
      reports.controller(),
      ...listen.names ? [dnsController(kernel, listen.names)] : [],
    ],
    hooks: {
      provideFiles: async (items) => ({ problems: await sockets.provide(items) }),
      releaseFiles: (items) => sockets.provide(items.map((item) => ({ item }))),
      removeOrphanFiles: (name) => sockets.remove(name),
    },
    status: {
      why: async (state) => ({
        lines: [...await reportedStatus(kernel.store, state), ...await whyUnnamed(kernel, state)],
      }),
    },
  } satisfies Feature & Record<string, unknown>;
}
