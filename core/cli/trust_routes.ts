import { command, group } from "./command.ts";
import {
  type AgentFlags,
  namespaceFlag,
  outputFlag,
  type OutputFlags,
  parseCount,
  parseTimeout,
  rootFlag,
  switchFlag,
  watchFlag,
  type WatchFlags,
} from "./flags.ts";
import type {
  ContextCreateFlags,
  JoinFlags,
  SecretFlags,
  SecretSetFlags,
  SecretShowFlags,
  TokenFlags,
  TrustFlags,
} from "./trust_flags.ts";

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

function argument(placeholder: string, brief: string) {
  return { kind: "tuple", parameters: [{ parse: String, placeholder, brief }] } as const;
}

function text(placeholder: string, brief: string) {
  return { kind: "parsed", parse: String, optional: true, placeholder, brief } as const;
}

function yes(brief: string) {
  return { kind: "boolean", optional: true, withNegated: false, brief } as const;
}

function ttl(defaultValue: string, brief: string) {
  return {
    kind: "parsed",
    parse: parseTimeout,
    default: defaultValue,
    placeholder: "DURATION",
    brief,
  } as const;
}

export const joinCommand = command<JoinFlags, [string]>({
  brief: "Join a cluster, and run the agent of this host",
  details: [
    "Create the token on a host of the cluster: khutulun cluster token create. Both hosts must see the",
    "same state directory. To read the token from a file: khutulun join @FILE",
  ].join(" "),
  load: async () => (await import("./commands/join.ts")).join,
  parameters: {
    flags: {
      root: rootFlag,
      state: text("DIR", "State directory that all hosts share, as mounted on this host"),
      address: text("ADDRESS", "Address at which other hosts reach this host"),
      mode: {
        kind: "enum",
        values: ["system", "user"],
        optional: true,
        placeholder: "MODE",
        brief: "Use this systemd manager (default: system for root, user for others)",
      },
      install: {
        kind: "boolean",
        optional: true,
        brief:
          "Install the agent as a systemd unit that starts at boot (default if systemd is available)",
      },
    },
    positional: argument("TOKEN", "Token from khutulun cluster token create"),
  },
});

export const leaveCommand = command<AgentFlags, []>({
  brief: "Leave the cluster; the host must have no instances",
  load: async () => (await import("./commands/join.ts")).leave,
  parameters: { flags: { root: rootFlag } },
});

export const tokenRoutes = group({
  brief: "Manage join tokens for new hosts",
  routes: {
    create: command<TokenFlags, []>({
      brief: "Create a join token, and print it this one time",
      load: async () => (await import("./commands/tokens.ts")).createToken,
      parameters: {
        flags: {
          ...flags,
          ttl: ttl("1h", "Let the token expire after this time"),
          singleUse: yes("Let only one host join with the token"),
        },
        aliases,
      },
    }),
    list: command<TrustFlags & WatchFlags, []>({
      brief: "List join tokens, without their values",
      load: async () => (await import("./commands/tokens.ts")).listTokens,
      parameters: watched,
    }),
    revoke: command<TrustFlags, [string]>({
      brief: "Revoke a join token; hosts that have joined stay",
      load: async () => (await import("./commands/tokens.ts")).revokeToken,
      parameters: { ...plain, positional: argument("ID", "ID of the token (see token list)") },
    }),
  },
});

export const keyRoutes = group({
  brief: "Manage the keys that encrypt gossip between hosts",
  routes: {
    list: command<TrustFlags & WatchFlags, []>({
      brief: "List the keys of each host, without their values",
      load: async () => (await import("./commands/keys.ts")).listKeys,
      parameters: watched,
    }),
    rotate: command<TrustFlags, []>({
      brief: "Replace the key on all hosts, or resume an interrupted rotation",
      load: async () => (await import("./commands/keys.ts")).rotateKeys,
      parameters: plain,
    }),
  },
});

export const authorityRoutes = group({
  brief: "Manage the certificate authority by which hosts and contexts know each other",
  routes: {
    rotate: command<TrustFlags & { readonly confirm?: boolean }, []>({
      brief: "Replace the authority on all hosts, or resume an interrupted rotation",
      details: "All hosts have to be up. Services do not notice.",
      load: async () => (await import("./commands/keys.ts")).rotateAuthority,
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
      brief: "Create a certificate and key for a person",
      details:
        "Without --to, the context is added to the contexts of this user. With --to, copy the file to the " +
        "other machine as safely as a private key, and add it there: khutulun context add FILE. With --pem, " +
        "other programs such as Prometheus and curl can use it; files from before are replaced.",
      load: async () => (await import("./commands/contexts.ts")).createContext,
      parameters: {
        flags: {
          root: rootFlag,
          ttl: ttl("90d", "Let the certificate expire after this time"),
          to: text("FILE", "Write the context to a file, for another machine"),
          pem: text("DIRECTORY", "Write ca.pem, cert.pem and key.pem there, for another program"),
          readOnly: yes("Let the context see services and hosts, and change nothing"),
        },
        positional: argument("NAME", "Name of the context, also shown in the audit log"),
      },
    }),
    add: command<Record<never, never>, [string]>({
      brief: "Add a context from a file of context create --to",
      load: async () => (await import("./commands/contexts.ts")).addContext,
      parameters: { positional: argument("FILE", "File from context create --to") },
    }),
    list: command<OutputFlags & WatchFlags, []>({
      brief: "List this user's contexts",
      load: async () => (await import("./commands/contexts.ts")).listContexts,
      parameters: { flags: { output: outputFlag, watch: watchFlag }, aliases: watched.aliases },
    }),
    use: command<Record<never, never>, [string]>({
      brief: 'Use this context for all commands; "none" selects the agent of this host',
      load: async () => (await import("./commands/contexts.ts")).useContext,
      parameters: { positional: argument("NAME", 'Name of the context, or "none"') },
    }),
    revoke: command<TrustFlags, [string]>({
      brief: "Revoke all contexts with this name, on all machines",
      details: "Contexts that you create with this name afterwards are valid.",
      load: async () => (await import("./commands/contexts.ts")).revokeContext,
      parameters: { ...plain, positional: argument("NAME", "Name of the context") },
    }),
    remove: command<Record<never, never>, [string]>({
      brief: "Remove a context and its key from this machine",
      load: async () => (await import("./commands/contexts.ts")).removeContext,
      parameters: { positional: argument("NAME", "Name of the context") },
    }),
  },
});

const secretName = argument("NAME", "Name of the secret");

export const secretRoutes = group({
  brief: "Manage secrets: values that only workloads should see",
  routes: {
    set: command<SecretSetFlags, [string]>({
      brief: "Store a secret, encrypted for the hosts that may read it",
      details:
        "At a terminal, you are asked for the value, and it is not shown. Otherwise it comes from standard input, without a final line break, or unchanged from --file.",
      load: async () => (await import("./commands/secrets.ts")).setSecret,
      parameters: {
        flags: {
          ...named.flags,
          file: text("FILE", "Read the value from a file"),
          host: {
            kind: "parsed",
            parse: String,
            optional: true,
            variadic: true,
            placeholder: "HOST",
            brief: "Let only this host read the secret (repeatable)",
          },
        },
        aliases: named.aliases,
        positional: secretName,
      },
    }),
    list: command<SecretFlags & WatchFlags, []>({
      brief: "List secrets, without their values",
      load: async () => (await import("./commands/secrets.ts")).listSecrets,
      parameters: {
        flags: { ...named.flags, watch: watchFlag },
        aliases: { ...named.aliases, w: "watch" },
      },
    }),
    show: command<SecretShowFlags, [string]>({
      brief: "Show a secret, and its value with --reveal",
      load: async () => (await import("./commands/secrets.ts")).showSecret,
      parameters: {
        flags: { ...named.flags, reveal: yes("Print the value; the audit log records this") },
        aliases: named.aliases,
        positional: secretName,
      },
    }),
    remove: command<SecretFlags, [string]>({
      brief: "Remove an unused secret and its history",
      load: async () => (await import("./commands/secrets.ts")).removeSecret,
      parameters: { ...named, positional: secretName },
    }),
  },
});

export const auditCommand = command<TrustFlags & WatchFlags & { readonly limit: number }, []>({
  brief: "Show the audit log of requests, including refused ones",
  load: async () => (await import("./commands/audit.ts")).showAudit,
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
    },
    aliases: watched.aliases,
  },
});
