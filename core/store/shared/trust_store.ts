/** The join tokens, secrets and certificates on shared storage. */
import type { ServiceRef } from "../../base/mod.ts";
import { plainCodec } from "../documents/serialization.ts";
import { guarded } from "../files/file_problems.ts";
import type { Generations, SingleWriterDocument } from "../documents/types.ts";
import type { SealSpec, SecretRef, SecretSpec, TokenSpec, TrustedSpec } from "../schemas/trust.ts";
import { encodeName } from "../files/layout.ts";
import { ReplacedDocument } from "../documents/replaced_document.ts";
import type { TrustStore } from "../store.ts";
import type { SharedDocuments } from "./shared_documents.ts";
import type { TrustedRemoval } from "./trusted_removal.ts";

export function trustStore(documents: SharedDocuments, removal: TrustedRemoval): TrustStore {
  const { context, layout } = documents;

  /** Each service has its own directory, because every read would otherwise list the files of all services. */
  function trustedAt({ namespace, service }: ServiceRef): string {
    return `${layout.trustedOf(namespace)}/${encodeName(service)}`;
  }

  return {
    tokens(): Promise<string[]> {
      return documents.list(layout.tokens);
    },

    token(id: string): Generations<TokenSpec> {
      return documents.generations(layout.tokens, encodeName(id), plainCodec("token"));
    },

    removeToken(id: string): Promise<void> {
      return documents.remove(`join token "${id}"`, layout.tokens, encodeName(id));
    },

    async secrets(namespace?: string): Promise<SecretRef[]> {
      const namespaces = namespace === undefined
        ? await documents.names(layout.secrets)
        : [namespace];
      const found: SecretRef[] = [];
      for (const each of namespaces) {
        const names = await documents.list(layout.secretsOf(each));
        found.push(...names.map((name) => ({ namespace: each, name })));
      }
      return found;
    },

    secret({ namespace, name }: SecretRef): Generations<SecretSpec> {
      const directory = layout.secretsOf(namespace);
      return documents.generations(directory, encodeName(name), plainCodec("secret"));
    },

    removeSecret({ namespace, name }: SecretRef): Promise<void> {
      const directory = layout.secretsOf(namespace);
      return documents.remove(`secret "${name}"`, directory, encodeName(name));
    },

    async trustedServices(): Promise<ServiceRef[]> {
      const found: ServiceRef[] = [];
      for (const namespace of await documents.names(layout.trusted)) {
        const names = await documents.names(layout.trustedOf(namespace));
        found.push(...names.map((service) => ({ namespace, service })));
      }
      return found;
    },

    trusted(ref: ServiceRef): Generations<TrustedSpec> {
      return documents.generations(trustedAt(ref), "nodes", plainCodec("trusted"));
    },

    removeTrusted(ref: ServiceRef): Promise<void> {
      return guarded(
        context,
        `remove the certificate authorities of service "${ref.service}"`,
        () => removal.remove(ref),
      );
    },

    sealOf(host: string): SingleWriterDocument<SealSpec> {
      const path = `${layout.host(host)}/seal.yaml`;
      return new ReplacedDocument(context, path, plainCodec<SealSpec>("seal"));
    },
  };
}
