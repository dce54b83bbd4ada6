/** Keeps the facts current that can change while the agent runs: the host's address, routes and time zone. */
import { servesSites } from "../../../plan/mod.ts";
import type { Feature } from "../../engine/feature.ts";
import type { Kernel } from "../../engine/mod.ts";
import type { Controller } from "../../runtime/controllers/controller.ts";
import { WorkQueue } from "../../runtime/controllers/work_queue.ts";
import { orUnknown } from "../../services/overview/finding.ts";
import { floatingAddressOf } from "../sites/site_facts.ts";
import { FactsController, type PublishRoutes } from "./facts_controller.ts";
import { recordFloatingAddress } from "./floating_addresses.ts";

export function factsFeature(
  kernel: Kernel,
  publishRoutes: PublishRoutes,
): Pick<Feature, "controllers" | "hooks" | "status"> & { mustRestart(): boolean } {
  const { clock, files, options, settings } = kernel;
  if (settings === undefined) return { mustRestart: () => false };
  const facts = new FactsController(kernel, settings, publishRoutes);
  const floating = new WorkQueue<string>(clock, (address) => address);
  const recorder: Controller<string> = {
    name: "floating-addresses",
    action: "record a floating address",
    queue: floating,
    runsWhileIsolated: true,
    reconcile: (address) => recordFloatingAddress(files, options.paths, address),
  };
  return {
    mustRestart: () => facts.address.mustRestart,
    controllers: [...facts.controllers(), recorder],
    hooks: {
      onService({ graph }) {
        const { clout } = graph!.spec;
        const address = floatingAddressOf(clout);
        if (address && clout.vertexes.values().some(servesSites)) floating.add(address);
      },
    },
    status: {
      doctor: () => orUnknown("routes", facts.examineRoutes()),
      isolatedDoctor: () => Promise.resolve(facts.examineAddress()),
    },
  };
}
