/**
 * The TLS certificates of Certificate nodes. `CertificateController` issues them with the cluster's CA or orders them
 * from an ACME server. `ChallengeServer` answers HTTP-01 challenges, and `SealedKeys` stores the private keys for all
 * hosts.
 */
import {
  fail,
  formatServiceRef,
  joinMessages,
  message,
  stableJson,
  suggest,
  toProblem,
} from "../../../../base/mod.ts";
import { changeDocument, type KeySpec, type ServedSpec } from "../../../../store/mod.ts";
import {
  AcmeClient,
  AcmeError,
  certificateValidityMs,
  createKeyPair,
  exportKey,
  issueForEdge,
  readCertificate,
} from "../../../../trust/mod.ts";
import { type AgentContext, formatRfc3339 } from "../../../runtime/context/agent_context.ts";
import type { Controller } from "../../../runtime/controllers/controller.ts";
import { WorkQueue } from "../../../runtime/controllers/work_queue.ts";
import { recordMaintenanceFailure } from "../../../services/overview/failures.ts";
import { phaseOf, readServiceState } from "../../../services/state/service_state.ts";
import { reconcileOnAllHosts } from "../reconcile_on_all_hosts.ts";
import type { NodeCertificate } from "../trust/trusted_files.ts";
import { KeyListing } from "./key_listing.ts";
import { orderCertificate, type OrderParts } from "./order_certificate.ts";
import {
  type CertificateNode,
  dayMs,
  expiryMs,
  findPrevious,
  isUrgent,
  keyName,
  notBeforeMs,
  orderDueMs,
  orderLeaseMs,
  rateLimitRetryMs,
  renewalInfoDueMs,
  renewalInfoIntervalMs,
  renewalMs,
  retryMs,
  shortDigest,
} from "./renewal.ts";

/** A Certificate node, and the name of its key in shared storage. */
interface Subject extends CertificateNode {
  readonly name: string;
}

/** The poll interval while a certificate is overdue, because the notification from another host can be lost. */
const overdueMs = 60_000;

/** The seconds that an order waits for an instance to become ready, because the instance may proxy the challenges. */
const readyWaitSecondsMax = 60;

/** Limits the concurrent ACME requests of one host, because a front may need hundreds of certificates at once. */
const ordersMax = 4;

/** Issues and renews the certificates of Certificate nodes. A lease in shared storage selects the host that orders. */
export class CertificateController {
  readonly #context: AgentContext;
  readonly #parts: OrderParts;
  /** Pending work with ACME servers, by key name. */
  readonly #tasks = new Map<string, () => Promise<void>>();
  readonly #queue: WorkQueue<string>;

  constructor(context: AgentContext, parts: OrderParts) {
    this.#context = context;
    this.#parts = parts;
    this.#queue = new WorkQueue(context.clock);
  }

  /**
   * Returns the current certificate at once. A due ACME order runs in the background, and then triggers a reconcile.
   */
  async current(
    target: CertificateNode,
    listing = new KeyListing(this.#context.store),
  ): Promise<NodeCertificate> {
    const { ref, wish } = target;
    const subject = { ...target, name: keyName(ref, wish) };
    const nowMs = this.#context.clock.nowMs();
    const known = await this.#parts.keys.ensure(
      subject.name,
      (before) => this.#issueWithClusterCa(subject, before, listing),
      (spec) => wish.acme === undefined && renewalMs(spec, nowMs) <= nowMs,
      await listing.generations(),
    );
    const renewMs = renewalMs(known, nowMs);
    const isDue = renewMs <= nowMs;
    const infoMs = renewalInfoDueMs(known, nowMs);
    if (!isDue) await recordMaintenanceFailure(this.#context, failureKey(subject), undefined);
    if (wish.acme && (isDue || infoMs <= nowMs) && !this.#tasks.has(subject.name)) {
      const task = () =>
        isDue ? this.#order(subject) : this.#checkRenewalInfo(subject, known.certificate!);
      this.#tasks.set(subject.name, () => task().catch((error) => this.#warn(subject, error)));
      this.#queue.add(subject.name);
    }
    const dueMs = isDue
      ? Math.min(orderDueMs(known, nowMs), nowMs + overdueMs)
      : Math.min(renewMs, infoMs);
    const previous = await findPrevious(listing, subject, known, nowMs);
    const { certificate, key, served } = previous && await this.#parts.keys.read(previous.name) ||
      known;
    const { issuers, renewals } = served!;
    return { certificate: certificate!, issuers, key, renewals, dueMs };
  }

  /** Whether this host has queued or begun an ACME request for a certificate. */
  isPending({ ref, wish }: CertificateNode): boolean {
    return this.#tasks.has(keyName(ref, wish));
  }

  /** Marks a certificate as due and resets its backoff. A host that uses the certificate renews it in its next pass. */
  async requestRenewal(target: CertificateNode): Promise<void> {
    const { ref, node, wish, site } = target;
    const what = `Cannot renew certificate "${site ?? node}" of "${formatServiceRef(ref)}"`;
    const nowMs = this.#context.clock.nowMs();
    const isUsed = (await this.#users(target)).hosts.length > 0;
    const changed = isUsed && await this.#change({ name: keyName(ref, wish) }, (spec) => {
      const { attempts, ...served } = spec.served!;
      if (notBeforeMs(spec, nowMs) > nowMs) {
        fail("TRUST_ACME", {
          what,
          why: `The server accepts no order before ${attempts!.notBefore}. ${attempts!.why}`,
          fix: "Wait: the order is retried automatically",
        });
      }
      const isUnderway = attempts !== undefined && attempts.why === undefined;
      const pendingAttempts = isUnderway ? { attempts } : {};
      return { ...spec, served: { ...served, ...pendingAttempts, isRenewalRequested: true } };
    });
    if (!changed) {
      fail("TRUST_CERTIFICATE_UNKNOWN", {
        what,
        why: "No instance on a live host has this certificate yet",
        fix: message("See: ", suggest(`why ${formatServiceRef(ref)}`)),
      });
    }
  }

  /** Contacts ACME servers in the background, so that no pass waits for an order. */
  controller(): Controller<string> {
    return {
      name: "certificates",
      action: "renew a certificate",
      queue: this.#queue,
      concurrency: ordersMax,
      isDetached: true,
      reconcile: (name) => this.#tasks.get(name)!().finally(() => this.#tasks.delete(name)),
      stop: () => this.#parts.server.close(),
    };
  }

  async #issueWithClusterCa(
    { ref, node, wish }: Subject,
    before: KeySpec | undefined,
    listing: KeyListing,
  ) {
    const { clock } = this.#context;
    const [authority, pair] = [
      await (listing.authority ??= this.#parts.keys.authority()),
      await createKeyPair(),
    ];
    const certificate = await issueForEdge(authority, pair.publicKey, {
      ...{ name: wish.names[0], service: ref.service, names: wish.names, side: "target" },
      serial: `1${this.#context.random.bytes(16).toHex().slice(1)}`,
      nowMs: clock.nowMs(),
      lifeMs: wish.lifeMs ?? certificateValidityMs,
    });
    const served: ServedSpec = {
      ...{ ref, node, issuers: authority.certificate, issued: formatRfc3339(clock.nowMs()) },
      renewals: before?.served ? before.served.renewals + 1 : 0,
      ...(wish.acme && { acme: wish.acme.directory, isStandIn: true }),
    };
    return { key: await exportKey(pair.privateKey), certificate, served };
  }

  /** Stores the renewal time that the server suggests. A CA moves that time forward before it revokes a certificate. */
  async #checkRenewalInfo(subject: Subject, certificate: string): Promise<void> {
    const { clock } = this.#context;
    const parts = { http: this.#parts.http, clock, signal: this.#context.shutdown.signal };
    const window = await new AcmeClient(subject.wish.acme!.directory, parts)
      .renewalWindow(certificate).catch((error) => void this.#warn(subject, error));
    if (this.#context.shutdown.signal.aborted) return;
    const pauseMs = Math.min(
      Math.max(window?.retryAfterMs ?? Infinity, overdueMs),
      renewalInfoIntervalMs,
    );
    // The fingerprint spreads certificates over the window, and gives each check the same result.
    const share = parseInt(readCertificate(certificate).fingerprint.slice(0, 8), 16) / 2 ** 32;
    const renew = window &&
      formatRfc3339(window.startMs + share * (window.endMs - window.startMs));
    await this.#change(subject, (spec) => {
      if (spec.certificate !== certificate) return undefined;
      const next = formatRfc3339(clock.nowMs() + pauseMs);
      const renewalInfo = { next, renew: renew ?? spec.served!.renewalInfo?.renew };
      return { ...spec, served: { ...spec.served!, renewalInfo } };
    });
  }

  async #order(subject: Subject): Promise<void> {
    const { clock, recorder } = this.#context;
    const { ref, node, wish } = subject;
    const settingsDigest = shortDigest(stableJson(JSON.parse(JSON.stringify(wish))));
    // A corrected template resets the backoff.
    const isCorrected = ({ served }: KeySpec) =>
      served!.attempts?.why !== undefined && served!.attempts.asked !== settingsDigest;
    const isDue = (spec: KeySpec) => {
      const nowMs = clock.nowMs();
      const dueMs = (isCorrected(spec) ? renewalMs : orderDueMs)(spec, nowMs);
      return Math.max(dueMs, notBeforeMs(spec, nowMs)) <= nowMs;
    };
    if (!await this.#change(subject, (spec) => isDue(spec) ? spec : undefined, false)) return;
    const hosts = await this.#hostsOfUsers(subject);
    const before = hosts.length > 0 && await this.#change(subject, (spec) => {
      const count = isCorrected(spec) ? 1 : (spec.served!.attempts?.count ?? 0) + 1;
      const attempts = {
        count,
        asked: settingsDigest,
        next: formatRfc3339(clock.nowMs() + orderLeaseMs),
      };
      return isDue(spec) ? { ...spec, served: { ...spec.served!, attempts } } : undefined;
    });
    if (!before) return;
    try {
      const issued = await orderCertificate(this.#context, this.#parts, subject, { before, hosts });
      await this.#change(subject, () => issued);
      const issuer = new URL(wish.acme!.directory).host;
      const data = { node: subject.site ?? node, issuer, until: formatRfc3339(expiryMs(issued)) };
      await recorder.record({ ref, type: "certified", data });
    } catch (error) {
      await this.#recordFailure(subject, before, error);
    }
    await reconcileOnAllHosts(this.#context, ref, "certificate");
  }

  /** Returns the hosts that use the certificate. Waits up to a minute for one of the instances to become ready. */
  async #hostsOfUsers(subject: Subject): Promise<string[]> {
    for (let attempt = 1;; attempt++) {
      const { hosts, isStarting } = await this.#users(subject);
      if (!isStarting || attempt >= readyWaitSecondsMax) return hosts;
      await this.#context.clock.sleep(1_000, this.#context.shutdown.signal);
    }
  }

  /** Returns the live hosts of the instances that use the certificate, and whether none of these is ready yet. */
  async #users(
    { ref, node }: CertificateNode,
  ): Promise<{ readonly hosts: string[]; readonly isStarting: boolean }> {
    const state = await readServiceState(this.#context.store, ref, this.#context.membership);
    const vertexes = state.graph?.spec.clout.vertexes;
    const users = state.instances.filter(({ vertex, want, host }) =>
      want !== "absent" && !state.away.has(host) &&
      vertexes?.get(vertex)?.edges.some(({ target }) => vertexes.get(target)?.name === node)
    );
    return {
      hosts: [...new Set(users.map(({ host }) => host))],
      isStarting: users.some(({ want }) => want === "running") &&
        users.every((each) => phaseOf(state, each) !== "ready"),
    };
  }

  async #recordFailure(subject: Subject, atOrderStart: KeySpec, error: unknown): Promise<void> {
    const { clock, recorder, store } = this.#context;
    const { ref, node, wish, site = node } = subject;
    const { what, why: reason, fix } = toProblem(error, "order a certificate");
    const why = reason ? `${what}: ${reason}` : what;
    const { attempts, isStandIn } = atOrderStart.served!;
    const nowMs = clock.nowMs();
    const isInterrupted = this.#context.shutdown.signal.aborted;
    const retryAfterMs = Math.min(error instanceof AcmeError && error.retryAfterMs || 0, dayMs);
    // A rate limit is no fault of this name, so the order does not count.
    const isRateLimit = error instanceof AcmeError && error.isRateLimit;
    const count = attempts!.count - Number(isRateLimit);
    const backoffMs = isInterrupted
      ? 0
      : isRateLimit
      ? rateLimitRetryMs
      : retryMs(atOrderStart, count, nowMs);
    const pauseMs = Math.ceil(Math.max(backoffMs, retryAfterMs));
    const after = {
      ...{ ...attempts!, count, next: formatRfc3339(nowMs + pauseMs), pauseMs, why },
      ...(retryAfterMs > 0 && { notBefore: formatRfc3339(nowMs + retryAfterMs) }),
    };
    const isCurrent = await this.#change(
      subject,
      // Another host may have completed the order meanwhile.
      (spec) =>
        spec.certificate === atOrderStart.certificate
          ? { ...spec, served: { ...spec.served!, attempts: after } }
          : undefined,
    );
    if (isInterrupted || !isCurrent) return;
    const previous = await findPrevious(new KeyListing(store), subject, atOrderStart, nowMs);
    if (isRateLimit && !isUrgent(atOrderStart, previous, nowMs + pauseMs)) return;
    await recorder.record({ ref, type: "not-certified", data: { node: site, why } });
    const name = formatServiceRef(ref);
    const outcome = previous || isStandIn ? "is not issued" : "is not renewed";
    const endMs = previous?.endMs ?? (isStandIn ? undefined : expiryMs(atOrderStart));
    const retry = message("To retry at once: ", suggest(`certificate renew ${name} ${site}`));
    await recordMaintenanceFailure(this.#context, failureKey(subject), {
      kind: "certificate",
      of: { ref, name: node },
      title: `The certificate of ${name} for ${wish.names[0]} ${outcome}`,
      why: endMs === undefined
        ? why
        : `${why}. The certificate in use is valid until ${formatRfc3339(endMs)}`,
      fix: retryAfterMs > 0 ? fix : joinMessages([...fix ? [fix] : [], retry], ". "),
    });
  }

  /** Updates the stored key with `decide`, and returns the result. Returns `undefined` if the key does not exist. */
  async #change(
    { name }: Pick<Subject, "name">,
    decide: (spec: KeySpec) => KeySpec | undefined,
    isWritten = true,
  ): Promise<KeySpec | undefined> {
    let next: KeySpec | undefined;
    await changeDocument(this.#context.store.maintenance.key(name), (before) => {
      next = before && decide(before);
      return isWritten ? next : undefined;
    });
    return next;
  }

  #warn({ ref }: Subject, error: unknown): void {
    const { what, why } = toProblem(error, "renew a certificate");
    if (!this.#context.shutdown.signal.aborted) {
      this.#context.logger.log("warning", what, { ...ref, why });
    }
  }
}

/** Returns the key under which a failed order is recorded. The keys of a node's sites begin with the node's key. */
export function failureKey({ ref, node, site }: Omit<CertificateNode, "wish">): string {
  return `certificate ${formatServiceRef(ref)} ${node}${site === undefined ? "" : ` ${site}`}`;
}
