/**
 * Status: everything that reports on the cluster without changing it. That is `why`, `doctor`, logs and events (`inspect/`), the cluster
 * overview (`overview/`), full or read-only disks and out-of-memory kills (`pressure/`), event summaries, metrics and alerts. Other features contribute through their `StatusSource`.
 */

import type { Feature } from "../../engine/feature.ts";
import { orUnknown } from "../../services/overview/finding.ts";
import { withoutRebooting } from "../hosts/reboots/round.ts";
import { AlertController } from "./alerts/alert_controller.ts";
import { type StatusDependencies, statusHandlers } from "./operations.ts";
import { OverviewHandler } from "./overview/overview_handler.ts";
import { PressureController } from "./pressure/pressure_controller.ts";
import type { SitesContext } from "../sites/sites_context.ts";

export function statusFeature(kernel: SitesContext, dependencies: StatusDependencies) {
  const { deployer, heartbeat, isolation } = kernel;
  const pressure = new PressureController(
    kernel,
    () => dependencies.data.context.setAsideStore.list(),
  );
  const overview = new OverviewHandler(kernel, {
    guard: (work) => isolation.guard(work),
    isolated: () => isolation.problem,
    unwritten: () => heartbeat.problem,
    pressure: () => pressure.failures,
    refusals: (ref) => deployer.placementFailures(ref),
  });
  const causes = async (namespaces?: readonly string[]) =>
    withoutRebooting(kernel, await overview.causes(namespaces));
  const alerts = new AlertController(kernel, causes, dependencies.security.openSecret);
  const doctor = () => orUnknown("disks", pressure.doctor());
  const sources = [...dependencies.sources, { doctor, isolatedDoctor: doctor }];
  return {
    hooks: pressure.hooks(),
    controllers: [alerts.controller(), ...pressure.controllers()],
    handlers: statusHandlers(kernel, { ...dependencies, sources }, overview, alerts),
    peerRequests: { look: () => alerts.reload(), state: () => alerts.outageStatus() },
  } satisfies Feature;
}
