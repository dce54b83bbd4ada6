/** API operations on the confinement of namespaces. */

import type { Kernel } from "../../engine/mod.ts";
import { isConfined } from "../../services/confinement/read_confinement.ts";

export function confinementHandlers({ store }: Kernel) {
  return { confinement: { isConfined: (namespace: string) => isConfined(store, namespace) } };
}
