import { defaultNamespace } from "../base/mod.ts";
import type { PluginRuntime } from "../ports/mod.ts";
import type { Isolation } from "./runtime/fencing/isolation.ts";
import { PackageDesk } from "./services/packages/package_desk.ts";
import type { PackageUseCases } from "./services/packages/package_use_cases.ts";
import type { PackagesContext } from "./services/packages/packages_context.ts";
import { asRegistered } from "./services/packages/profiles.ts";
import { listTypes, showType } from "./services/packages/types.ts";

/** Answers what people ask of packages. */
export function answerPackages(
  context: PackagesContext,
  runtime: PluginRuntime,
  isolation: Isolation,
): PackageUseCases {
  const desk = new PackageDesk(context, runtime);
  return {
    list: (kind, namespace) => isolation.guard(() => desk.list(kind, namespace)),
    get: (kind, name, namespace) => isolation.guard(() => desk.show(kind, name, namespace)),
    takePart: (part) => isolation.guard(() => context.store.packages.takePart(part)),
    register: (kind, upload, where) => isolation.guard(() => desk.register(kind, upload, where)),
    remove: (kind, name, namespace, asking) =>
      isolation.guard(() => desk.remove(kind, name, namespace, asking)),
    profiles: (namespace = defaultNamespace) =>
      isolation.guard(async () => (await context.profiles.of(namespace)).map(asRegistered)),
    types: (filter) => isolation.guard(() => listTypes(context, filter)),
    type: (name, filter) => isolation.guard(() => showType(context, name, filter)),
  };
}
