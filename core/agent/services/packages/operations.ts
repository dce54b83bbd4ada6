/**
 * Packages are registered templates, profiles and plugins. `PackageHandler` manages them, and the catalogs load them.
 */

import * as z from "zod";
import {
  commonNamespace,
  coversNamespace,
  defaultNamespace,
  folderLimits,
  namespaceOfName,
} from "../../../base/mod.ts";
import type { FilePart } from "../../../store/mod.ts";
import { bindMethods, type CallContext, operationFactory } from "../../runtime/api/operation.ts";
import {
  dnsLabel,
  type Infer,
  namespaceQuery,
  packageKind,
  problems,
} from "../../runtime/api/schemas.ts";
import { PackageHandler } from "./package_handler.ts";
import { asRegistered } from "./profiles.ts";
import { listTypes, showType } from "./types.ts";
import { checkUpload, senderOf } from "./upload_access.ts";
import {
  fileDigest,
  filePart,
  packageDetail,
  type PackageView,
  packageView,
  registerAnswer,
  registeredProfile,
  typeDetail,
  type TypeFilter,
  typeFilter,
  typeSummary,
  type Upload,
  upload,
} from "./views.ts";
import { type BuildCheckContext, buildNeeds, buildProblems } from "../images/build_support.ts";

export function packageHandlers(
  context: BuildCheckContext,
  runtime: ConstructorParameters<typeof PackageHandler>[1],
) {
  const packages = new PackageHandler(context, runtime);
  return {
    packages: context.isolation.guardAll({
      ...bindMethods(packages, "list", "register", "remove"),
      get: packages.show.bind(packages),
      takePart: (part: FilePart) => context.store.packages.takePart(part),
      missingChunks: (namespace: string, digests: readonly string[]) =>
        context.store.chunks.missing(namespace, digests),
      checkBuilds: (needs: Infer<typeof buildNeeds>) => buildProblems(context, needs),
      putChunks: (namespace: string, chunks: readonly Uint8Array[]) =>
        context.store.chunks.put(namespace, chunks),
      async checkSent({ files }: Upload, sender: string) {
        for (const file of Object.values(files)) {
          if ("digest" in file) {
            await context.store.packages.sentFile(file.digest, file.executable, sender);
          }
        }
      },
      profiles: async (namespace: string = defaultNamespace) =>
        (await context.profiles.of(namespace)).map(asRegistered),
      types: (filter: TypeFilter) => listTypes(context, filter),
      type: (name: string, filter: TypeFilter) => showType(context, name, filter),
    }),
  };
}

const packagePath = z.strictObject({ kind: packageKind, namespace: dnsLabel, name: z.string() });

const operation = operationFactory<ReturnType<typeof packageHandlers>>();

/** Omits the services of other namespaces that use a common package. */
function withVisibleUsers<View extends PackageView>(view: View, call: CallContext): View {
  const usedBy = view.usedBy.filter((name) => coversNamespace(call, namespaceOfName(name)));
  return { ...view, usedBy };
}

/** Plugins run as root, and profiles define the types that confinement relies on. */
async function checkKind(kind: PackageView["kind"], call: CallContext): Promise<void> {
  if (kind !== "template") await call.require("admin", `register or remove a ${kind}`);
}

/** For a limited context, the default is the context's first namespace. */
function inOwnNamespace(query: TypeFilter, { namespaces }: CallContext): TypeFilter {
  return namespaces ? { ...query, namespace: query.namespace ?? namespaces[0] } : query;
}

export const packageOperations = {
  packages: operation({
    access: { role: "viewer", scope: "filtered", readsCommon: true },
    path: z.strictObject({ kind: packageKind }),
    query: namespaceQuery,
    response: z.array(packageView),
    handle: async (agent, { path, query }, call) =>
      (await agent.packages.list(path.kind, query.namespace))
        .filter(({ namespace }) =>
          namespace === commonNamespace || coversNamespace(call, namespace)
        )
        .map((each) => withVisibleUsers(each, call)),
  }),
  package: operation({
    access: { role: "viewer", scope: "namespace", readsCommon: true },
    path: packagePath,
    response: packageDetail,
    handle: async (agent, { path }, call) =>
      withVisibleUsers(await agent.packages.get(path.kind, path.name, path.namespace), call),
  }),
  register: operation({
    access: { role: "deployer", scope: "namespace" },
    path: z.strictObject({ kind: packageKind, namespace: dnsLabel }),
    body: z.strictObject({ upload, name: z.string().optional() }),
    response: registerAnswer,
    failsOnErrors: true,
    async handle(agent, { path, body }, call) {
      await checkKind(path.kind, call);
      await checkUpload(agent.packages, body, call);
      const answer = await agent.packages.register(path.kind, body.upload, {
        namespace: path.namespace,
        name: body.name,
        by: call.by,
      });
      call.audit({ name: answer.package.name, digest: answer.package.digest });
      return answer;
    },
  }),
  sendFile: operation({
    access: { role: "deployer", scope: "shared" },
    path: z.strictObject({ digest: fileDigest }),
    body: filePart,
    response: z.strictObject({ receivedBytes: z.number() }),
    handle: async (agent, { path, body: { base64, ...part } }, call) => ({
      receivedBytes: await agent.packages.takePart({
        ...part,
        digest: path.digest,
        ...(senderOf(call) !== undefined && { sender: senderOf(call) }),
        bytes: Uint8Array.fromBase64(base64),
      }),
    }),
  }),
  missingChunks: operation({
    access: { role: "deployer", scope: "namespace" },
    path: z.strictObject({ namespace: dnsLabel }),
    body: z.strictObject({ digests: z.array(fileDigest).max(folderLimits.chunksMax) }),
    response: z.strictObject({ missing: z.array(fileDigest) }),
    example: { path: { namespace: "default" }, body: { digests: [] } },
    handle: async (agent, { path, body }) => ({
      missing: await agent.packages.missingChunks(path.namespace, body.digests),
    }),
  }),
  checkBuilds: operation({
    access: { role: "deployer", scope: "namespace" },
    path: z.strictObject({ namespace: dnsLabel }),
    body: buildNeeds,
    response: z.strictObject({ problems }),
    example: { path: { namespace: "default" }, body: { syntax: [] } },
    handle: async (agent, { body }) => ({ problems: await agent.packages.checkBuilds(body) }),
  }),
  sendChunks: operation({
    access: { role: "deployer", scope: "namespace" },
    path: z.strictObject({ namespace: dnsLabel }),
    body: z.strictObject({
      base64: z.array(z.base64().max(Math.ceil(folderLimits.chunkBytesMax / 3) * 4)),
    }),
    response: z.null(),
    example: { path: { namespace: "default" }, body: { base64: [] } },
    async handle(agent, { path, body }) {
      const chunks = body.base64.map((each) => Uint8Array.fromBase64(each));
      await agent.packages.putChunks(path.namespace, chunks);
      return null;
    },
  }),
  removePackage: operation({
    access: { role: "deployer", scope: "namespace" },
    path: packagePath,
    response: z.null(),
    handle: async (agent, { path }, call) => {
      await checkKind(path.kind, call);
      await agent.packages.remove(path.kind, path.name, path.namespace, { by: call.by });
      return null;
    },
  }),
  profiles: operation({
    access: { role: "viewer", scope: "filtered", readsCommon: true },
    query: namespaceQuery,
    response: z.array(registeredProfile),
    handle: (agent, { query }, call) =>
      agent.packages.profiles(inOwnNamespace(query, call).namespace),
  }),
  types: operation({
    access: { role: "viewer", scope: "filtered", readsCommon: true },
    query: typeFilter,
    response: z.array(typeSummary),
    handle: (agent, { query }, call) => agent.packages.types(inOwnNamespace(query, call)),
  }),
  type: operation({
    access: { role: "viewer", scope: "filtered", readsCommon: true },
    path: z.strictObject({ name: z.string() }),
    query: typeFilter,
    response: typeDetail,
    handle: (agent, { path, query }, call) =>
      agent.packages.type(path.name, inOwnNamespace(query, call)),
  }),
};
