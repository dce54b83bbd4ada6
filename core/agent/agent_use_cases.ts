import { defaultNamespace } from "../base/mod.ts";
import { jsonToClout } from "../clout/mod.ts";
import { answerServices } from "./answer_services.ts";
import { changeFolder, type FolderUseCases, listFolders } from "./engine/deploy/folders.ts";
import { planHere } from "./engine/deploy/plan_here.ts";
import type { Feature } from "./engine/feature.ts";
import { HookChain } from "./engine/hook_chain.ts";
import type { Kernel } from "./engine/mod.ts";
import { ownedHere } from "./runtime/members/owned_there.ts";
import type { PeerUseCases } from "./runtime/members/peers.ts";
import { PackageDesk } from "./services/packages/package_desk.ts";
import type { PackageUseCases } from "./services/packages/package_use_cases.ts";
import { asRegistered } from "./services/packages/profiles.ts";
import { listTypes, showType } from "./services/packages/types.ts";
import type { UseCases } from "./use_cases.ts";

/** The API operations that belong to the kernel. Each feature adds its own `handlers`. */
export function kernelUseCases(
  kernel: Kernel,
  parts: Parameters<typeof answerServices>[1],
): Pick<UseCases, "services" | "folders" | "packages"> {
  const { isolation, ports, profiles, store } = kernel;
  const packages = new PackageDesk(kernel, ports.pluginRuntime);
  return {
    services: answerServices(kernel, parts),
    folders: isolation.guardAll<FolderUseCases>({
      list: () => listFolders(store),
      change: (name, change) => changeFolder(store, name, change),
    }),
    packages: isolation.guardAll<PackageUseCases>({
      list: (kind, namespace) => packages.list(kind, namespace),
      get: (kind, name, namespace) => packages.show(kind, name, namespace),
      takePart: (part) => store.packages.takePart(part),
      register: (kind, upload, where) => packages.register(kind, upload, where),
      remove: (kind, name, namespace, asking) => packages.remove(kind, name, namespace, asking),
      profiles: async (namespace = defaultNamespace) =>
        (await profiles.of(namespace)).map(asRegistered),
      types: (filter) => listTypes(kernel, filter),
      type: (name, filter) => showType(kernel, name, filter),
    }),
  };
}

/** The peer operations that belong to the kernel. Each feature adds its own `peerHandlers` and `peerRequests`. */
export function kernelPeerUseCases(
  kernel: Kernel,
  features: readonly Feature[],
): Pick<PeerUseCases, "hostPlan" | "owned" | "upkeep"> {
  const requests = new HookChain(features.flatMap(({ peerRequests }) => peerRequests ?? []));
  return {
    hostPlan: async (request) => await planHere(kernel, request, jsonToClout(request.clout)),
    owned: (wanted) => ownedHere(kernel, wanted),
    // The compiler cannot see that a request fits the handler of its own kind.
    upkeep: async (request) =>
      Object.assign({}, ...await requests.run(request.ask, request as never)),
  };
}

type Intersection<Union> = (Union extends unknown ? (each: Union) => void : never) extends
  (all: infer All) => void ? All : never;

/** Merges the handlers of all features. The result keeps their types, so a missing operation is a compile error. */
export function mergeHandlers<Each extends Feature, Part extends "handlers" | "peerHandlers">(
  features: readonly Each[],
  part: Part,
): Intersection<Each extends Record<Part, infer Handlers> ? Handlers : never> {
  return Object.assign({}, ...features.map((each) => each[part]));
}
