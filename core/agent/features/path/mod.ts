/** Probes the paths that clients take to this host's programs, and from them to their servers. */
import type { Feature } from "../../engine/feature.ts";
import { failed, warning } from "../../services/overview/finding.ts";
import type { DoctorFinding } from "../../services/overview/views.ts";
import { describeClosedPorts, describeFailures } from "./fault_messages.ts";
import { ipv6Problems } from "./ipv6_refusals.ts";
import { PathMonitor } from "./path_monitor.ts";
import type { SitesContext } from "../sites/sites_context.ts";

const check = "packet path";

export function pathFeature(kernel: SitesContext): Omit<Feature, "handlers" | "peerHandlers"> {
  const { bus, host, pathFaults, ports: { packetPath }, store } = kernel;
  const monitor = packetPath && new PathMonitor(kernel, packetPath);
  const doctor = (): Promise<DoctorFinding[]> => {
    const closed = monitor?.closedPorts() ?? [];
    const warnings = [
      ...describeFailures(host, monitor?.neverOpen ?? []),
      ...closed.length > 0 ? [describeClosedPorts(closed)] : [],
    ];
    return Promise.resolve([
      ...pathFaults.list().map(({ fix, title, why }) => failed(check, `${title}: ${why}`, fix)),
      ...warnings.map(({ fix, title, why }) => warning(check, `${title}: ${why}`, fix)),
    ]);
  };
  const deployHooks: Feature["deployHooks"] = {
    // A failover, a restart or a rollback is not refused, because the container may have other ports that work.
    validate: async ({ clout, instances, isAsBefore, isRequested }) =>
      instances && isRequested && !isAsBefore ? await ipv6Problems(store, clout, instances) : [],
  };
  if (monitor === undefined) return { deployHooks, status: { doctor } };
  const { paths, prober } = monitor;
  return {
    controllers: [monitor.controller()],
    deployHooks,
    status: { doctor },
    peerRequests: {
      probe: async ({ host, ports }) => ({ probes: await prober.sendToHost(host, ports) }),
    },
    subscribe: () => [bus.listen((signal) => {
      if (signal.kind === "reported") paths.invalidate(signal.ref);
      if (signal.kind === "graph" || signal.kind === "observed") paths.invalidateKnown(signal.ref);
    })],
  };
}
