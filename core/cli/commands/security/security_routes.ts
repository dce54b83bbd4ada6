import { contextRoles as contextRoleNames } from "../../../base/mod.ts";
import { command, group } from "../../parser/command.ts";
import type { AuditFlags } from "./audit.ts";
import type { ContextCreateFlags } from "./contexts.ts";
import type { ContextRevokeFlags } from "./issued_contexts.ts";
import type { SecretFlags, SecretSetFlags, SecretShowFlags } from "./secrets.ts";
import type { TokenFlags } from "./tokens.ts";
import {
  argument,
  exactNamespaceFlag,
  namespaceFlag,
  type NamespaceFlags,
  outputFlag,
  type OutputFlags,
  parseCount,
  parseTimeout,
  type QueryFlags,
  rootFlag,
  switchFlag,
  textFlag,
  timeoutFlag,
  waitFlag,
  watchFlag,
  type WatchFlags,
} from "../../parser/flags.ts";
import {
  type ChangeFlags,
  optionalService,
  serviceOutputAliases,
  serviceOutputFlags,
  serviceParameter,
  watchedService,
} from "../../parser/service_flags.ts";
import type { AgentFlags } from "../../client/with_agent.ts";

const flags = { root: rootFlag, output: outputFlag } as const;
const aliases = { o: "output" } as const;
const plain = { flags, aliases } as const;
const watched = {
  flags: { ...flags, watch: watchFlag },
  aliases: { ...aliases, w: "watch" },
} as const;
const named = {
  flags: { ...flags, namespace: namespaceFlag },
  aliases: { ...aliases, n: "namespace" },
} as const;

function ttl(defaultValue: string, brief: string) {
  return {
    kind: "parsed",
    parse: parseTimeout,
    default: defaultValue,
    placeholder: "DURATION",
    brief,
  } as const;
}

export const tokenRoutes = group({
  brief: "Manage join tokens for new hosts",
  routes: {
    create: command<TokenFlags, []>({
      brief: "Create a join token, which is shown only once",
      load: async () => (await import("./tokens.ts")).createToken,
      parameters: {
        flags: {
          ...flags,
          ttl: ttl("1h", "Let the token expire after this time"),
          singleUse: switchFlag("Let only one host join with the token"),
        },
        aliases,
      },
    }),
    list: command<QueryFlags & WatchFlags, []>({
      brief: "List join tokens, without their values",
      load: async () => (await import("./tokens.ts")).listTokens,
      parameters: watched,
    }),
    revoke: command<QueryFlags, [string]>({
      brief: "Revoke a join token; hosts that have joined stay",
      load: async () => (await import("./tokens.ts")).revokeToken,
      parameters: { ...plain, positional: argument("ID", "ID of the token (see token list)") },
    }),
  },
});

export const keyRoutes = group({
  brief: "Manage the keys that encrypt gossip between hosts",
  routes: {
    list: command<QueryFlags & WatchFlags, []>({
      brief: "List the keys of each host, without their values",
      load: async () => (await import("./keys.ts")).listKeys,
      parameters: watched,
    }),
    rotate: command<QueryFlags, []>({
      brief: "Replace the key on all hosts, or resume an interrupted rotation",
      load: async () => (await import("./keys.ts")).rotateKeys,
      parameters: plain,
    }),
  },
});

export const authorityRoutes = group({
  brief: "Manage the certificate authority (CA) that authenticates hosts and contexts",
  routes: {
    rotate: command<QueryFlags & { readonly confirm?: boolean }, []>({
      brief: "Replace the CA on all hosts, or resume an interrupted rotation",
      details: "All hosts must be up. Services are not affected.",
      load: async () => (await import("./keys.ts")).rotateAuthority,
      parameters: {
        ...plain,
        flags: {
          ...plain.flags,
          confirm: switchFlag("Confirm that all contexts and join tokens stop working"),
        },
      },
    }),
  },
});

export const contextRoutes = group({
  brief: "Manage access to remote clusters",
  routes: {
    create: command<ContextCreateFlags, [string]>({
      brief: "Create a context: a certificate and key for remote access",
      details:
        "Without --to, the context is added to the contexts of this user. With --to, copy the file to the " +
        "other machine as safely as a private key, and add it there: khutulun context add FILE. With --pem, " +
        "other programs such as Prometheus and curl can use it; existing files are replaced. With --secret, " +
        "a service of the cluster can use it, and the key is not written to this machine.",
      load: async () => (await import("./contexts.ts")).createContext,
      parameters: {
        flags: {
          root: rootFlag,
          ttl: ttl("90d", "Let the certificate expire after this time"),
          to: textFlag("FILE", "Write the context to a file, for another machine"),
          pem: textFlag(
            "DIRECTORY",
            "Write ca.pem, cert.pem and key.pem there, for another program",
          ),
          secret: textFlag(
            "SECRET",
            "Store the context as this secret (NAME or NAMESPACE/NAME), for a service",
          ),
          role: {
            kind: "enum",
            values: contextRoleNames,
            optional: true,
            placeholder: "ROLE",
            brief: "Give the context this role (default for a new name: admin)",
          },
          namespace: {
            ...exactNamespaceFlag,
            variadic: true,
            brief: "Limit the context to this namespace (repeatable; not for admin and reader)",
          },
          allNamespaces: switchFlag(
            "Confirm that an earlier context of this name loses its limit to namespaces",
          ),
          readOnly: switchFlag("Let the context see everything and change nothing: --role reader"),
        },
        positional: argument("NAME", "Name of the context, also shown in the audit log"),
      },
    }),
    add: command<Record<never, never>, [string]>({
      brief: "Add a context from a file of context create --to",
      load: async () => (await import("./contexts.ts")).addContext,
      parameters: { positional: argument("FILE", "File from context create --to") },
    }),
    list: command<OutputFlags & WatchFlags, []>({
      brief: "List this user's contexts",
      load: async () => (await import("./contexts.ts")).listContexts,
      parameters: { flags: { output: outputFlag, watch: watchFlag }, aliases: watched.aliases },
    }),
    use: command<Record<never, never>, [string]>({
      brief: 'Use this context for all commands; "none" selects the agent of this host',
      load: async () => (await import("./contexts.ts")).useContext,
      parameters: { positional: argument("NAME", 'Name of the context, or "none"') },
    }),
    issued: command<QueryFlags & WatchFlags, []>({
      brief: "List the contexts that the cluster has issued, with issuer, role and expiry",
      details:
        "Contexts that an agent of an older version issued are not recorded, but can be revoked by name.",
      load: async () => (await import("./issued_contexts.ts")).listIssued,
      parameters: watched,
    }),
    revoke: command<ContextRevokeFlags, [string]>({
      brief: "Revoke all contexts with this name, on all machines",
      details:
        "Contexts that you create with this name afterwards are valid. Without --cascade, the command " +
        "lists the contexts and join tokens that were created through this context and stay valid.",
      load: async () => (await import("./issued_contexts.ts")).revokeContext,
      parameters: {
        ...plain,
        flags: {
          ...plain.flags,
          cascade: switchFlag(
            "Also revoke the contexts and join tokens that were created through it",
          ),
        },
        positional: argument("NAME", "Name of the context"),
      },
    }),
    remove: command<Record<never, never>, [string]>({
      brief: "Remove a context and its key from this machine",
      load: async () => (await import("./contexts.ts")).removeContext,
      parameters: { positional: argument("NAME", "Name of the context") },
    }),
  },
});

const secretName = argument("NAME", "Name of the secret, or NAMESPACE/NAME");

export const secretRoutes = group({
  brief: "Manage secrets: values that only workloads should see",
  routes: {
    set: command<SecretSetFlags, [string]>({
      brief: "Store a secret, encrypted for the hosts that may read it",
      details:
        "At a terminal, you are asked for the value, and it is not shown. Otherwise it comes from standard input, without a final line break, or unchanged from --file.",
      load: async () => (await import("./secrets.ts")).setSecret,
      parameters: {
        flags: {
          ...named.flags,
          file: textFlag("FILE", "Read the value from a file"),
          host: {
            kind: "parsed",
            parse: String,
            optional: true,
            variadic: true,
            placeholder: "HOST",
            brief: "Let only this host read the secret (repeatable)",
          },
          restart: switchFlag(
            "Restart the instances that have an earlier value, in a rolling update",
          ),
          timeout: timeoutFlag,
        },
        aliases: named.aliases,
        positional: secretName,
      },
    }),
    list: command<SecretFlags & WatchFlags, []>({
      brief: "List secrets, without their values",
      load: async () => (await import("./secrets.ts")).listSecrets,
      parameters: {
        flags: { ...named.flags, watch: watchFlag },
        aliases: { ...named.aliases, w: "watch" },
      },
    }),
    show: command<SecretShowFlags, [string]>({
      brief: "Show a secret, and its value with --reveal",
      load: async () => (await import("./secrets.ts")).showSecret,
      parameters: {
        flags: {
          ...named.flags,
          reveal: switchFlag("Print the value; the audit log records this"),
        },
        aliases: named.aliases,
        positional: secretName,
      },
    }),
    remove: command<SecretFlags, [string]>({
      brief: "Remove an unused secret and its history",
      load: async () => (await import("./secrets.ts")).removeSecret,
      parameters: { ...named, positional: secretName },
    }),
  },
});

export const auditCommand = command<AuditFlags, []>({
  brief: "Show the audit log of requests, including refused ones",
  details:
    "Refused requests take at most a quarter of the list from changes. To see more: --outcome refused.",
  load: async () => (await import("./audit.ts")).showAudit,
  parameters: {
    flags: {
      ...watched.flags,
      limit: {
        kind: "parsed",
        parse: parseCount,
        default: "50",
        placeholder: "COUNT",
        brief: "Show this many of the newest records",
      },
      who: textFlag("NAME", "Show only the requests of this context or caller"),
      outcome: {
        kind: "enum",
        values: ["done", "failed", "refused"],
        placeholder: "OUTCOME",
        optional: true,
        brief: "Show only the requests with this outcome",
      },
    },
    aliases: watched.aliases,
  },
});

const certificateRenew = command<ChangeFlags, [string, string?]>({
  brief: "Replace certificates and their keys now, or retry a failed order",
  load: async () => (await import("./certificates.ts")).renewCertificates,
  parameters: {
    flags: { ...serviceOutputFlags, wait: waitFlag, timeout: timeoutFlag },
    aliases: serviceOutputAliases,
    positional: {
      kind: "tuple",
      parameters: [serviceParameter, {
        parse: String,
        optional: true,
        placeholder: "NODE",
        brief: "Certificate node, or a site's host name (default: all of the service)",
      }],
    },
  },
});

export const certificateRoutes = group({
  brief: "Show and renew the TLS certificates of services",
  details: "To give a program one: khutulun type show Certificate",
  routes: {
    list: command<QueryFlags & WatchFlags & NamespaceFlags, [string?]>({
      brief: "List certificates with their names, expiry and next renewal",
      load: async () => (await import("./certificates.ts")).listCertificates,
      parameters: { ...watchedService, positional: optionalService },
    }),
    renew: certificateRenew,
    authority: command<AgentFlags, []>({
      brief: "Print the cluster's CA certificate, for clients to trust",
      load: async () => (await import("./certificates.ts")).printAuthority,
      parameters: { flags: { root: rootFlag } },
    }),
  },
});
