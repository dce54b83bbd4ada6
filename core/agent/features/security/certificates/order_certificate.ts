import { fail, message, Redactor, suggest, visibleLine } from "../../../../base/mod.ts";
import type { HttpClient, Processes } from "../../../../ports/mod.ts";
import { changeDocument, type KeySpec, type SecretRef } from "../../../../store/mod.ts";
import {
  AcmeClient,
  createKeyPair,
  dnsValueOf,
  exportKey,
  type ExternalAccount,
  openAccountKey,
  type Proof,
  type Prover,
  readCertificate,
} from "../../../../trust/mod.ts";
import { type AgentContext, formatRfc3339 } from "../../../runtime/context/agent_context.ts";
import { redactOutput } from "../../../runtime/context/commands.ts";
import { requestMaintenance } from "../../../runtime/members/peer_requests.ts";
import type { MembersContext } from "../../../runtime/members/members_context.ts";
import type { ChallengeServer } from "./challenge_server.ts";
import { type CertificateNode, dayMs, keyName, shortDigest } from "./renewal.ts";
import type { SealedKeys } from "./sealed_keys.ts";

export interface OrderParts {
  readonly keys: SealedKeys;
  readonly server: ChallengeServer;
  readonly http: HttpClient;
  readonly openSecret: (ref: SecretRef) => Promise<Uint8Array>;
}

/** How long the key of an order is stored. Let's Encrypt expires an order after the same time. */
const orderLifetimeMs = 7 * dayMs;

const certificateBlock = /-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g;

/**
 * Obtains the successor of the certificate `before` from the node's ACME server. `hosts` answer HTTP challenges.
 *
 * The order's URL and key are persisted first, so that any host can resume an order that was slow or interrupted.
 */
export async function orderCertificate(
  context: AgentContext,
  parts: OrderParts,
  subject: CertificateNode,
  { before, hosts }: { readonly before: KeySpec; readonly hosts: readonly string[] },
): Promise<KeySpec> {
  const { ref, node, wish } = subject;
  const { names } = wish;
  const prover = await proverOf(context, parts, subject, hosts);
  const client = await signIn(context, parts, subject);
  const { url, key } = await findOrCreateOrder(context, parts.keys, client, subject, before);
  const chain = await client.completeOrder(url, { names, key, prover });
  const [certificate = "", ...issuers] =
    chain.match(certificateBlock)?.map((each) => `${each}\n`) ??
      [];
  const missing = names.find((each) => !readCertificate(certificate).names.includes(each));
  if (missing !== undefined) {
    fail("TRUST_ACME", { what: `The certificate that was issued is not for ${missing}` });
  }
  const served = {
    ...{ ref, node, acme: wish.acme!.directory, issuers: issuers.join("") },
    ...{ issued: formatRfc3339(context.clock.nowMs()), renewals: before.served!.renewals + 1 },
  };
  return await parts.keys.seal(keyName(ref, wish), { key, certificate, served });
}

async function signIn(
  { clock, shutdown: { signal } }: AgentContext,
  parts: OrderParts,
  subject: CertificateNode,
): Promise<AcmeClient> {
  const { keys, http } = parts;
  const { directory, agrees, email, externalAccount } = subject.wish.acme!;
  const external = await externalAccountOf(parts, subject);
  const account = await keys.ensure(
    `account-${shortDigest(directory + email + (externalAccount?.id ?? ""))}`,
    async () => ({ key: await newKey() }),
  );
  const client = new AcmeClient(directory, { http, clock, signal });
  await client.signIn({ key: await openAccountKey(account.key), agrees, email, external });
  return client;
}

async function findOrCreateOrder(
  { clock, store }: AgentContext,
  keys: SealedKeys,
  client: AcmeClient,
  { ref, wish }: CertificateNode,
  before: KeySpec,
): Promise<{ readonly url: string; readonly key: string }> {
  const name = `order-${keyName(ref, wish)}`;
  const replaces = readCertificate(before.certificate!).fingerprint;
  const earlier = await keys.read(name);
  if (earlier?.order?.replaces === replaces && await client.canResume(earlier.order.url)) {
    return { url: earlier.order.url, key: earlier.key };
  }
  const renewed = before.served!.isStandIn ? undefined : before.certificate;
  const [url, key] = [await client.createOrder(wish.names, renewed), await newKey()];
  const order = { url, replaces, expires: formatRfc3339(clock.nowMs() + orderLifetimeMs) };
  const sealed = await keys.seal(name, { key, order });
  await changeDocument(store.maintenance.key(name), () => sealed);
  return { url, key };
}

async function externalAccountOf(
  parts: OrderParts,
  subject: CertificateNode,
): Promise<ExternalAccount | undefined> {
  const { externalAccount } = subject.wish.acme!;
  if (externalAccount === undefined) return undefined;
  const { id, secret } = externalAccount;
  // CAs publish the key in both base64 alphabets.
  const text = (await readSecret(parts, subject, secret)).trim()
    .replaceAll("+", "-").replaceAll("/", "_").replace(/=+$/, "");
  if (!/^[\w-]+$/.test(text) || text.length % 4 === 1) {
    fail("TRUST_ACME", {
      what: "Cannot read the key of the external account",
      why: `The value of secret "${secret}" is not base64url`,
      fix: message(
        "Set the HMAC key from the CA: ",
        suggest(`secret set ${secret} --namespace ${subject.ref.namespace}`),
      ),
    });
  }
  return { id, macKey: Uint8Array.fromBase64(text, { alphabet: "base64url" }) };
}

async function proverOf(
  context: AgentContext,
  parts: OrderParts,
  subject: CertificateNode,
  hosts: readonly string[],
): Promise<Prover> {
  const { port, dnsCommand: argv, secretValues } = subject.wish.acme!;
  if (argv === undefined) return httpProver(context, parts.server, { hosts, port });
  const env: Record<string, string> = {};
  for (const [variable, name] of Object.entries(secretValues)) {
    env[variable] = await readSecret(parts, subject, name);
  }
  return dnsProver(context.processes, { argv, env, signal: context.shutdown.signal });
}

async function readSecret(
  { openSecret }: OrderParts,
  { ref: { namespace } }: CertificateNode,
  name: string,
): Promise<string> {
  return new TextDecoder().decode(await openSecret({ namespace, name })).replace(/\r?\n$/, "");
}

async function newKey(): Promise<string> {
  return await exportKey((await createKeyPair()).privateKey);
}

/** The timeout of `dns_command`, which waits until its DNS record has propagated. */
const dnsMsMax = 10 * 60_000;

/** Solves HTTP-01 challenges on all `hosts`, because a name may resolve to any of them. One working host is enough. */
function httpProver(
  context: MembersContext,
  server: ChallengeServer,
  { hosts, port }: { readonly hosts: readonly string[]; readonly port: number },
): Prover {
  const publish = (proofs: readonly Proof[], isActive: boolean) => {
    const answers = proofs.map((each) => [each.token, isActive ? each.authorization : null]);
    const challenges = { port, answers: Object.fromEntries(answers) };
    return Promise.allSettled(
      hosts.map((host) =>
        host === context.host ? server.change(challenges) : requestMaintenance(
          context,
          host,
          { ask: "challenges", challenges },
          "answer the ACME server",
        )
      ),
    );
  };
  return {
    type: "http-01",
    fix:
      `Check that each name resolves to one of ${
        hosts.join(", ")
      }, and that port 80 is open there` +
      (port === 80 ? "" : ` and forwards /.well-known/acme-challenge/ to port ${port}`),
    async show(proofs) {
      const results = await publish(proofs, true);
      if (results.every((each) => each.status === "rejected")) throw results[0].reason;
    },
    hide: async (proofs) => void await publish(proofs, false),
  };
}

/** Solves DNS-01 challenges with the template's `dns_command`. */
function dnsProver(
  processes: Pick<Processes, "run">,
  { argv, env, signal }: {
    readonly argv: readonly string[];
    readonly env: Readonly<Record<string, string>>;
    readonly signal: AbortSignal;
  },
): Prover {
  const run = async (verb: string, { name, authorization }: Proof) => {
    const command = [...argv, verb, `_acme-challenge.${name}`, await dnsValueOf(authorization)];
    const result = await processes.run({ argv: command, env, timeoutMs: dnsMsMax }, signal);
    return redactOutput(result, new Redactor(Object.values(env)));
  };
  return {
    type: "dns-01",
    fix: 'Make "dns_command" wait until all name servers serve the record',
    async show(proofs) {
      for (const proof of proofs) {
        const { exit, failure, stderr } = await run("add", proof);
        if (exit === 0) continue;
        const lastLine = visibleLine(stderr.trim().split("\n").at(-1)!);
        fail("TRUST_ACME", {
          what: `Cannot add the record for ${proof.name} to DNS`,
          why: failure ?? `The command ended with exit code ${exit}${lastLine && `: ${lastLine}`}`,
          fix: 'Check "dns_command": it may run on any host that uses the certificate',
        });
      }
    },
    async hide(proofs) {
      for (const proof of proofs) await run("remove", proof);
    },
  };
}
