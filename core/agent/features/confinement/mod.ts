/** Confined namespaces, whose services may use only an allow-list of types and properties. */

import type { Feature } from "../../engine/feature.ts";
import type { Kernel } from "../../engine/mod.ts";
import { confinementHandlers } from "./operations.ts";

export function confinementFeature(kernel: Kernel) {
  return { handlers: confinementHandlers(kernel) } satisfies Feature;
}
