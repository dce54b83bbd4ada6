import { fail, formatServiceRef, type ServiceRef, stableJson, toProblem } from "../../base/mod.ts";
import type { HttpClient, Random } from "../../ports/mod.ts";
import { changeDocument, type KeySpec, type SecretRef, type ServedSpec } from "../../store/mod.ts";
import {
  certificateLifeMs,
  createKeyPair,
  exportKey,
  issueForEdge,
  openAccountKey,
  readCertificate,
} from "../../trust/mod.ts";
import { noteFailure } from "../board/failures.ts";
import { type AgentContext, timeText } from "../context/agent_context.ts";
import type { NodeCertificate } from "../security/mod.ts";
import { phaseOf, readServiceState } from "../service/service_state.ts";
import type { CertificateNeed } from "../service/trusted_ends.ts";
import { AcmeClient, type Prover } from "./acme_client.ts";
import type { ChallengeServer } from "./challenge_server.ts";
import { dnsProver, httpProver } from "./provers.ts";
import { endMs, keyName, orderDueMs, orderMs, renewalMs, retryMs, shortDigest } from "./renewal.ts";
import type { SealedKeys } from "./sealed_keys.ts";

export interface KeeperParts {
  readonly keys: SealedKeys;
  readonly server: ChallengeServer;
  readonly http: HttpClient;
  readonly random: Random;
  readonly openSecret: (ref: SecretRef) => Promise<Uint8Array>;
}

/** A Certificate node of a service, and the name of its key in the state. */
interface Subject extends CertificateNeed {
  readonly ref: ServiceRef;
  readonly name: string;
}

/** How soon a host looks again while a certificate is overdue: that another host has got one, it may not be told. */
const overdueMs = 60_000;

/** How long an order waits for a user of the certificate, which may have to pass challenges on. */
const usersLooksMax = 60;

const certificateBlock = /-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g;

/** Has the certificates of Certificate nodes issued and renewed. Any host of their users may; the state lets one of them. */
export class CertificateKeeper {
  readonly #context: AgentContext;
  readonly #parts: KeeperParts;
  readonly #ended = new AbortController();
  /** By the names of their keys. */
  readonly #orders = new Map<string, Promise<void>>();

  constructor(context: AgentContext, parts: KeeperParts) {
    this.#context = context;
    this.#parts = parts;
  }

  /** Returns a certificate at once. Where an ACME server is to issue one, that is ordered meanwhile, and its users are told then. */
  async current(ref: ServiceRef, need: CertificateNeed): Promise<NodeCertificate> {
    const subject = { ...need, ref, name: keyName(ref, need.wish) };
    const nowMs = this.#context.clock.nowMs();
    const known = await this.#parts.keys.ensure(
      subject.name,
      (before) => this.#issueOwn(subject, before),
      (spec) => need.wish.acme === undefined && renewalMs(spec, nowMs) <= nowMs,
    );
    const { certificate, key, served } = known;
    const renewMs = renewalMs(known, nowMs);
    if (renewMs > nowMs) await noteFailure(this.#context, failureKey(subject), undefined);
    else if (need.wish.acme && !this.#orders.has(subject.name)) {
      const order = this.#order(subject).catch((error) => this.#warn(subject, error));
      this.#orders.set(subject.name, order.finally(() => this.#orders.delete(subject.name)));
    }
    const dueMs = renewMs > nowMs ? renewMs : Math.min(orderDueMs(known, nowMs), nowMs + overdueMs);
    const { issuers, renewals } = served!;
    return { certificate: certificate!, issuers, key, renewals, dueMs };
  }

  async close(): Promise<void> {
    this.#ended.abort();
    await this.#parts.server.close();
  }

  async #issueOwn({ ref, node, wish }: Subject, before: KeySpec | undefined) {
    const { clock } = this.#context;
    const [authority, pair] = [await this.#parts.keys.authority(), await createKeyPair()];
    const certificate = await issueForEdge(authority, pair.publicKey, {
      ...{ name: wish.names[0], service: ref.service, names: wish.names, side: "target" },
      serial: `1${this.#parts.random.bytes(16).toHex().slice(1)}`,
      nowMs: clock.nowMs(),
      lifeMs: wish.lifeMs ?? certificateLifeMs,
    });
    const served: ServedSpec = {
      ...{ ref, node, issuers: authority.certificate, issued: timeText(clock.nowMs()) },
      renewals: before?.served ? before.served.renewals + 1 : 0,
      ...(wish.acme && { acme: wish.acme.directory, isStandIn: true }),
    };
    return { key: await exportKey(pair.privateKey), certificate, served };
  }

  async #order(subject: Subject): Promise<void> {
    const { clock, recorder } = this.#context;
    const { ref, node, wish } = subject;
    const asked = shortDigest(stableJson(JSON.parse(JSON.stringify(wish))));
    const isDue = (spec: KeySpec) => {
      // Who has corrected the template does not wait for the pause after a failure.
      const { attempts } = spec.served!;
      const isCorrected = attempts?.why !== undefined && attempts.asked !== asked;
      return (isCorrected ? renewalMs : orderDueMs)(spec, clock.nowMs()) <= clock.nowMs();
    };
    if (!await this.#change(subject, (spec) => isDue(spec) ? spec : undefined, false)) return;
    const hosts = await this.#hostsOfUsers(subject);
    const begun = hosts.length > 0 && await this.#change(subject, (spec) => {
      const count = (spec.served!.attempts?.count ?? 0) + 1;
      const attempts = { count, asked, next: timeText(clock.nowMs() + orderMs) };
      return isDue(spec) ? { ...spec, served: { ...spec.served!, attempts } } : undefined;
    });
    if (!begun) return;
    try {
      const made = await this.#fetch(subject, hosts, begun.served!.renewals + 1);
      await this.#change(subject, () => made);
      const issuer = new URL(wish.acme!.directory).host;
      const data = { node, issuer, until: timeText(endMs(made)) };
      await recorder.record({ ref, type: "certified", data });
    } catch (error) {
      await this.#noteFailed(subject, begun, error);
    }
    await this.#tellUsers(ref);
  }

  async #fetch(subject: Subject, hosts: readonly string[], renewals: number): Promise<KeySpec> {
    const { clock } = this.#context;
    const { http, keys } = this.#parts;
    const { ref, node, name, wish: { names } } = subject;
    const acme = subject.wish.acme!;
    const newKey = async () => ({ key: await exportKey((await createKeyPair()).privateKey) });
    const account = await keys.ensure(
      `account-${shortDigest(acme.directory + acme.email)}`,
      newKey,
    );
    const parts = {
      http,
      clock,
      key: await openAccountKey(account.key),
      signal: this.#ended.signal,
    };
    const client = new AcmeClient(acme.directory, parts);
    await client.signIn(acme);
    const { key } = await newKey();
    const chain = await client.order(names, key, await this.#proverOf(subject, hosts));
    const [certificate = "", ...issuers] = chain.match(certificateBlock)?.map((it) => `${it}\n`) ??
      [];
    const missing = names.find((each) => !readCertificate(certificate).names.includes(each));
    if (missing !== undefined) {
      fail("TRUST_ACME", { what: `The certificate that was issued is not for ${missing}` });
    }
    const issued = timeText(clock.nowMs());
    const served = { ref, node, acme: acme.directory, issuers: issuers.join(""), issued, renewals };
    return await keys.seal(name, { key, certificate, served });
  }

  async #proverOf({ ref, wish }: Subject, hosts: readonly string[]): Promise<Prover> {
    const { port, dnsCommand: argv, secretValues } = wish.acme!;
    if (argv === undefined) return httpProver(this.#context, this.#parts.server, { hosts, port });
    const env: Record<string, string> = {};
    for (const [variable, name] of Object.entries(secretValues)) {
      const value = await this.#parts.openSecret({ namespace: ref.namespace, name });
      env[variable] = new TextDecoder().decode(value).replace(/\r?\n$/, "");
    }
    return dnsProver(this.#context.processes, { argv, env, signal: this.#ended.signal });
  }

  /** Returns the live hosts on which programs have the certificate, once one of these programs is ready, or a minute is over. */
  async #hostsOfUsers({ ref, node }: Subject): Promise<string[]> {
    const { clock, membership, store } = this.#context;
    for (let look = 1;; look++) {
      const state = await readServiceState(store, ref, membership);
      const vertexes = state.graph?.spec.clout.vertexes;
      const users = state.instances.filter(({ vertex, want, host }) =>
        want !== "absent" && !state.away.has(host) &&
        vertexes?.get(vertex)?.edges.some(({ target }) => vertexes.get(target)?.name === node)
      );
      const isAwaited = users.some(({ want }) => want === "running") &&
        users.every((each) => phaseOf(state, each) !== "ready");
      if (!isAwaited || look >= usersLooksMax) return [...new Set(users.map(({ host }) => host))];
      await clock.sleep(1_000, this.#ended.signal);
    }
  }

  async #noteFailed(subject: Subject, begun: KeySpec, error: unknown): Promise<void> {
    const { clock, recorder } = this.#context;
    const { ref, node, wish } = subject;
    const { what, why: reason, fix } = toProblem(error, "order a certificate");
    const why = reason ? `${what}: ${reason}` : what;
    const { attempts, isStandIn } = begun.served!;
    const isCutShort = this.#ended.signal.aborted;
    const pauseMs = isCutShort ? 0 : retryMs(begun, attempts!.count, clock.nowMs());
    const after = { ...attempts!, next: timeText(clock.nowMs() + pauseMs), why };
    await this.#change(
      subject,
      (spec) => ({ ...spec, served: { ...spec.served!, attempts: after } }),
    );
    if (isCutShort) return;
    await recorder.record({ ref, type: "not-certified", data: { node, why } });
    await noteFailure(this.#context, failureKey(subject), {
      kind: "certificate",
      of: { ref, name: node },
      title: `The certificate of ${formatServiceRef(ref)} for ${wish.names[0]} ` +
        (isStandIn ? "is not issued" : `is not renewed, and ends at ${timeText(endMs(begun))}`),
      why,
      fix,
    });
  }

  /** Returns what `decide` has made of the key; it is not asked where there is none. */
  async #change(
    { name }: Subject,
    decide: (spec: KeySpec) => KeySpec | undefined,
    isWritten = true,
  ): Promise<KeySpec | undefined> {
    let next: KeySpec | undefined;
    await changeDocument(this.#context.store.upkeep.key(name), (before) => {
      next = before && decide(before);
      return isWritten ? next : undefined;
    });
    return next;
  }

  async #tellUsers(ref: ServiceRef): Promise<void> {
    const { bus, membership, store } = this.#context;
    const generation = (await store.graph(ref).listed())?.generation;
    if (generation === undefined) return;
    bus.publish({ kind: "graph", ref });
    membership.hint({ ref, generation });
  }

  #warn({ ref }: Subject, error: unknown): void {
    const { what, why } = toProblem(error, "renew a certificate");
    if (!this.#ended.signal.aborted) this.#context.logger.log("warning", what, { ...ref, why });
  }
}

function failureKey({ ref, node }: Subject): string {
  return `certificate ${formatServiceRef(ref)} ${node}`;
}
