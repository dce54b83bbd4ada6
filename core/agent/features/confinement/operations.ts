/** API operations on the confinement of namespaces. */

import * as z from "zod";
import type { Kernel } from "../../engine/mod.ts";
import { bindMethods, operationFactory } from "../../runtime/api/operation.ts";
import { dnsLabel } from "../../runtime/api/schemas.ts";
import { isConfined } from "./read_confinement.ts";
import type { ConfinementHandler } from "./confinement_handler.ts";
import { confinementView, confineRequest } from "./views.ts";

export function confinementHandlers(kernel: Kernel, handler: ConfinementHandler) {
  return {
    confinement: kernel.isolation.guardAll({
      ...bindMethods(handler, "show", "confine", "unconfine"),
      isConfined: (namespace: string) => isConfined(kernel.store, namespace),
    }),
  };
}

const operation = operationFactory<ReturnType<typeof confinementHandlers>>();

const common = { path: z.strictObject({ namespace: dnsLabel }), response: confinementView };

export const confinementOperations = {
  confinement: operation({
    access: { role: "viewer", scope: "namespace" },
    ...common,
    handle: ({ confinement }, { path }) => confinement.show(path.namespace),
  }),
  confine: operation({
    access: { role: "admin" },
    ...common,
    body: confineRequest,
    failsOnErrors: true,
    handle: ({ confinement }, { path, body }, { by }) =>
      confinement.confine(path.namespace, { ...body, by }),
  }),
  unconfine: operation({
    access: { role: "admin" },
    ...common,
    handle: ({ confinement }, { path }, { by }) => confinement.unconfine(path.namespace, { by }),
  }),
};
