/**
 * Packages are registered templates, profiles and plugins. `PackageHandler` manages them, and the catalogs load them.
 */

import { z } from "zod";
import { defaultNamespace } from "../../../base/mod.ts";
import type { FilePart } from "../../../store/mod.ts";
import { bindMethods, operationFactory } from "../../runtime/api/operation.ts";
import { dnsLabel, namespaceQuery, packageKind } from "../../runtime/api/schemas.ts";
import { PackageHandler } from "./package_handler.ts";
import { asRegistered } from "./profiles.ts";
import { listTypes, showType } from "./types.ts";
import {
  fileDigest,
  filePart,
  packageDetail,
  packageView,
  registerAnswer,
  registeredProfile,
  typeDetail,
  type TypeFilter,
  typeFilter,
  typeSummary,
  upload,
} from "./views.ts";

export function packageHandlers(
  ...[context, runtime]: ConstructorParameters<typeof PackageHandler>
) {
  const packages = new PackageHandler(context, runtime);
  return {
    packages: context.isolation.guardAll({
      ...bindMethods(packages, "list", "register", "remove"),
      get: packages.show.bind(packages),
      takePart: (part: FilePart) => context.store.packages.takePart(part),
      profiles: async (namespace: string = defaultNamespace) =>
        (await context.profiles.of(namespace)).map(asRegistered),
      types: (filter: TypeFilter) => listTypes(context, filter),
      type: (name: string, filter: TypeFilter) => showType(context, name, filter),
    }),
  };
}

const packagePath = z.strictObject({ kind: packageKind, namespace: dnsLabel, name: z.string() });

const operation = operationFactory<ReturnType<typeof packageHandlers>>();

export const packageOperations = {
  packages: operation({
    access: { role: "viewer", scope: "cluster" },
    path: z.strictObject({ kind: packageKind }),
    query: namespaceQuery,
    response: z.array(packageView),
    handle: (agent, { path, query }) => agent.packages.list(path.kind, query.namespace),
  }),
  package: operation({
    access: { role: "viewer", scope: "namespace" },
    path: packagePath,
    response: packageDetail,
    handle: (agent, { path }) => agent.packages.get(path.kind, path.name, path.namespace),
  }),
  register: operation({
    access: { role: "admin" },
    path: z.strictObject({ kind: packageKind, namespace: dnsLabel }),
    body: z.strictObject({ upload, name: z.string().optional() }),
    response: registerAnswer,
    failsOnErrors: true,
    async handle(agent, { path, body }, { audit, by }) {
      const answer = await agent.packages.register(path.kind, body.upload, {
        namespace: path.namespace,
        name: body.name,
        by,
      });
      audit({ name: answer.package.name, digest: answer.package.digest });
      return answer;
    },
  }),
  sendFile: operation({
    access: { role: "admin" },
    path: z.strictObject({ digest: fileDigest }),
    body: filePart,
    response: z.strictObject({ receivedBytes: z.number() }),
    handle: async (agent, { path, body: { base64, ...part } }) => ({
      receivedBytes: await agent.packages.takePart({
        ...part,
        digest: path.digest,
        bytes: Uint8Array.fromBase64(base64),
      }),
    }),
  }),
  removePackage: operation({
    access: { role: "admin" },
    path: packagePath,
    response: z.null(),
    handle: async (agent, { path }, { by }) => {
      await agent.packages.remove(path.kind, path.name, path.namespace, { by });
      return null;
    },
  }),
  profiles: operation({
    access: { role: "viewer", scope: "cluster" },
    query: namespaceQuery,
    response: z.array(registeredProfile),
    handle: (agent, { query }) => agent.packages.profiles(query.namespace),
  }),
  types: operation({
    access: { role: "viewer", scope: "cluster" },
    query: typeFilter,
    response: z.array(typeSummary),
    handle: (agent, { query }) => agent.packages.types(query),
  }),
  type: operation({
    access: { role: "viewer", scope: "cluster" },
    path: z.strictObject({ name: z.string() }),
    query: typeFilter,
    response: typeDetail,
    handle: (agent, { path, query }) => agent.packages.type(path.name, query),
  }),
};
