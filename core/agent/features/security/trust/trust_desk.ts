import { fail, type Problem, ProblemError, toProblem } from "../../../../base/mod.ts";
import type { Random } from "../../../../ports/mod.ts";
import type { AuditEntry, SecretRef } from "../../../../store/mod.ts";
import {
  certificateValidityMs,
  checkClock,
  createRing,
  formatRing,
  isLostRing,
  issueTimeMs,
  openRequest,
  parseRing,
} from "../../../../trust/mod.ts";
import type { Asking } from "../../../runtime/context/progress.ts";
import { liveEndpoints, type OtherHost, otherHosts } from "../../../runtime/members/other_hosts.ts";
import { refuseOlderHost } from "../../../services/packages/built_in.ts";
import type { ServicesContext } from "../../../services/services_context.ts";
import { usersOfSecret } from "../../../services/state/secrets_read.ts";
import { AuditTrail } from "./audit_trail.ts";
import { AuthorityDesk } from "./authority_desk.ts";
import { HostSeals } from "./host_seals.ts";
import { HostTrust } from "./host_trust.ts";
import { KeyDesk } from "./key_desk.ts";
import { contractsOf, proofPath } from "./proof.ts";
import { SecretDesk } from "./secret_desk.ts";
import { TargetAuthorities } from "./target_authorities.ts";
import { TokenDesk } from "./token_desk.ts";
import type {
  AuthorityView,
  ContextAnswer,
  ContextRequest,
  JoinAnswer,
  JoinRequest,
  KeysView,
  SecretRequest,
  SecretView,
  TokenAnswer,
  TokenOptions,
  TokenView,
} from "./views.ts";

/** The handlers that need the host's credentials. */
interface Desks {
  readonly trust: HostTrust;
  readonly tokens: TokenDesk;
  readonly keys: KeyDesk;
  readonly rotation: AuthorityDesk;
  readonly secrets: SecretDesk;
  readonly authorities: TargetAuthorities;
}

/** Handles joining, leaving, contexts and credential maintenance. A simulated agent has no credentials, and refuses. */
export class TrustDesk {
  readonly #context: ServicesContext;
  readonly #audit: AuditTrail;
  readonly #desks: Desks | undefined;
  readonly #random: Random;
  readonly #onLeft: () => void;

  constructor(
    context: ServicesContext,
    trust: HostTrust | undefined,
    random: Random,
    onLeft: () => void,
  ) {
    this.#context = context;
    this.#audit = new AuditTrail(context);
    this.#random = random;
    this.#onLeft = onLeft;
    this.#desks = trust && {
      trust,
      tokens: new TokenDesk(context, trust, random),
      keys: new KeyDesk(context, trust, random),
      rotation: new AuthorityDesk(context, trust),
      secrets: new SecretDesk(context, trust, random),
      authorities: new TargetAuthorities(context, trust, random),
    };
  }

  get host(): HostTrust | undefined {
    return this.#desks?.trust;
  }

  async join(request: JoinRequest): Promise<JoinAnswer> {
    const { trust, tokens } = this.#need();
    const { host, clock, cluster, stateFiles, options } = this.#context;
    await tokens.check(request.token, request.secret, request.host);
    checkClock(
      { host: request.host, nowMs: request.nowMs },
      { host, nowMs: clock.nowMs() },
    );
    if (request.cluster !== cluster.id) {
      fail("TRUST_OTHER_CLUSTER", {
        what: `Cannot join cluster "${cluster.name}"`,
        why:
          `The state of "${request.host}" is of cluster ${request.cluster}; ours is ${cluster.id}`,
        fix: "Mount the state of this cluster there, or use a token of the other cluster",
      });
    }
    if (trust.authorities.length > 1) {
      fail("TRUST_KEYS_UNFINISHED", {
        what: `Cannot join cluster "${cluster.name}" while its authority is being replaced`,
        fix: "Finish that: khutulun cluster authority rotate --confirm; then create a new token",
      });
    }
    const proof = proofPath(options.state, request.proof);
    if (!proof || !await stateFiles.stat(proof)) {
      fail("TRUST_STATE_DIFFERS", {
        what: `Cannot let "${request.host}" join: it does not see the same state as "${host}"`,
        why: `What it has written is not in "${options.state}" here: one of the two is a copy`,
        fix: "Mount the same shared directory on both hosts; name it with --state",
      });
    }
    const contracts = await contractsOf(stateFiles, proof);
    await refuseOlderHost({ name: request.host, contracts }, this.#context);
    await this.#refuseTakenName(request.host);
    await tokens.use(request.token, request.secret, request.host);
    const { ring, ...shared } = trust.share();
    return { ...shared, ring: formatRing(ring), by: host };
  }

  async #refuseTakenName(name: string): Promise<void> {
    const { host, membership, store } = this.#context;
    if (name !== host && !(await store.hosts()).includes(name)) return;
    const liveness = membership.liveness(name);
    if (name !== host && (liveness === "dead" || liveness === "left")) return;
    const spec = await store.host(name).read();
    if (!spec) return;
    fail("TRUST_NAME_TAKEN", {
      what: `Cannot join as "${name}": there is a host of that name, and it is ${liveness}`,
      why: `It is at ${spec.address}`,
      fix: "Give this machine another name (hostnamectl hostname NAME), then join again; " +
        "if it is the same host, join again once the others see it as down",
    });
  }

  async leave({ by }: Asking = {}): Promise<void> {
    const { host, recorder, store, membership, files, own, options } = this.#context;
    // An unreachable host with a running heartbeat counts as live. For a removed host, all other hosts look like that.
    const isGone = ({ liveness }: OtherHost) => liveness === "dead" || liveness === "left";
    if ((await otherHosts(this.#context)).every(isGone)) {
      fail("TRUST_HOST_USED", {
        what: `Cannot leave: "${host}" is the last live host of its cluster`,
        why: "Its services would keep running without an agent",
        fix:
          "To end the cluster, delete its services and end the agent (where it is installed: khutulun uninstall), then: " +
          `rm -rf ${options.state} ${options.config}/agent.yaml ${options.own}/trust`,
      });
    }
    for (const ref of await store.services()) {
      const placed = (await store.graph(ref).newest())?.spec.instances ?? [];
      const here = placed.find((each) => each.host === host && each.want !== "absent");
      if (!here) continue;
      fail("TRUST_HOST_USED", {
        what: `Cannot leave: instance "${here.id}" of service "${ref.service}" is on this host`,
        why: "The instances of a host must move away first",
        fix: `Drain it: khutulun host drain ${host}`,
      });
    }
    await recorder.record({ type: "host-left", by, data: { host: options.hostName } });
    await membership.leave();
    await own.agent.remove();
    await HostTrust.remove(files, options);
    this.#onLeft();
  }

  createToken(options: TokenOptions, by: string): Promise<TokenAnswer> {
    return this.#need().tokens.create(options, by);
  }

  tokens(): Promise<TokenView[]> {
    return this.#need().tokens.list();
  }

  revokeToken(id: string): Promise<TokenView> {
    return this.#need().tokens.revoke(id);
  }

  keys(): Promise<KeysView> {
    return this.#need().keys.view();
  }

  rotateKeys(): Promise<KeysView> {
    return this.#need().keys.rotate();
  }

  async rotateAuthority(): Promise<AuthorityView> {
    const { keys, rotation } = this.#need();
    const view = await rotation.rotate();
    await keys.rotate();
    return view;
  }

  takeAuthority(pem: { readonly certificate: string; readonly privateKey: string }): Promise<void> {
    return this.#need().rotation.take(pem);
  }

  async createContext({ request, ttlMs }: ContextRequest): Promise<ContextAnswer> {
    const { trust } = this.#need();
    const { clock, cluster } = this.#context;
    const { authority, ring } = trust;
    const { name, role } = (await openRequest(request)).subject;
    if (role !== "admin" && role !== "reader") {
      fail("TRUST_REQUEST_INVALID", {
        what: "Cannot make a context",
        why: "The request is for a host",
        fix: "Use: khutulun context create",
      });
    }
    const certificate = await authority.issue(request, {
      nowMs: issueTimeMs(role, name, ring.revoked ?? [], clock.nowMs()),
      lifeMs: Math.min(ttlMs ?? certificateValidityMs, certificateValidityMs * 4),
    });
    await authority.verify(certificate, clock.nowMs());
    return {
      certificate,
      authority: authority.certificate,
      cluster: { id: cluster.id, name: cluster.name },
      endpoints: await liveEndpoints(this.#context),
    };
  }

  revokeContext(name: string): Promise<KeysView> {
    return this.#need().keys.revoke("admin", name);
  }

  /**
   * Locks a removed host out: revokes its certificates and rotates the gossip key. Returns the problem if that fails.
   */
  async evict(host: string): Promise<Problem | undefined> {
    if (!this.#desks) return undefined;
    const { keys } = this.#desks;
    try {
      await keys.revoke("host", host);
      await keys.rotate({ without: host });
      return undefined;
    } catch (error) {
      if (error instanceof ProblemError) return error.problem;
      throw error;
    }
  }

  async setSecret(ref: SecretRef, request: SecretRequest, by: string): Promise<SecretView> {
    const set = await this.#need().secrets.set(ref, request, by);
    await this.#tellReaders(ref).catch((error) => {
      const { what, why } = toProblem(error, "tell hosts of a secret");
      this.#context.logger.log("warning", what, { why });
    });
    return set;
  }

  /** Reconciles the services that read a secret, so that the new value is in place before their next start. */
  async #tellReaders(secret: SecretRef): Promise<void> {
    const { bus, membership, store } = this.#context;
    for (const ref of await usersOfSecret(secret, store)) {
      const generation = (await store.graph(ref).listed())?.generation;
      if (generation === undefined) continue;
      bus.requestReconcile(ref, "secret");
      membership.hint({ ref, generation });
    }
  }

  secrets(namespace?: string): Promise<SecretView[]> {
    return this.#need().secrets.list(namespace);
  }

  async revealSecret(ref: SecretRef): Promise<{ readonly base64: string }> {
    return { base64: (await this.#need().secrets.open(ref)).value.toBase64() };
  }

  removeSecret(ref: SecretRef): Promise<void> {
    return this.#need().secrets.remove(ref);
  }

  audit(entry: Omit<AuditEntry, "at" | "host">): Promise<void> {
    return this.#audit.note(entry);
  }

  audited(limit: number): Promise<AuditEntry[]> {
    return this.#audit.read(limit);
  }

  /** Returns the serialized key ring, after adopting `offered` if that ring is newer. */
  async ring(offered?: string): Promise<string> {
    const { trust } = this.#need();
    return formatRing(
      offered === undefined ? trust.ring : await trust.takeRing(parseRing(offered)),
    );
  }

  get authorities(): TargetAuthorities {
    return this.#need().authorities;
  }

  seals(): HostSeals {
    return new HostSeals(this.#context, this.#need().trust, this.#random);
  }

  async openSecret(ref: SecretRef): Promise<Uint8Array> {
    return (await this.#need().secrets.open(ref)).value;
  }

  /** Periodic maintenance: renews the host's certificate, syncs the key ring, and re-encrypts secrets for new hosts. */
  async keep(): Promise<void> {
    if (!this.#desks) return;
    const { trust, tokens, keys, secrets, authorities } = this.#desks;
    const { store, host, logger } = this.#context;
    if (await trust.renewWhereDue()) {
      const until = new Date(trust.facts.notAfterMs).toISOString();
      logger.log("info", "The host's certificate was renewed", { until });
    }
    const { certificate } = trust.sealKey;
    if ((await store.sealOf(host).read())?.certificate !== certificate) {
      await store.sealOf(host).write({ certificate });
    }
    const before = trust.refusal;
    await keys.learn();
    await this.#makeRingWhereAlone(trust);
    if (trust.refusal && !before) {
      const { what, why, fix } = trust.refusal;
      logger.log("warning", `Other hosts refuse this one: ${what}: ${why}`, { fix });
    }
    await secrets.resealWhereMissing();
    await authorities.resealWhereMissing();
    await tokens.forgetWhereDue();
  }

  /** A single host that has lost its gossip keys has no peer to fetch them from, so it creates new keys. */
  async #makeRingWhereAlone(trust: HostTrust): Promise<void> {
    if (!isLostRing(trust.ring) || (await this.#context.store.hosts()).length > 1) return;
    await trust.takeRing(createRing(this.#random));
  }

  #need(): Desks {
    return this.#desks ?? fail("TRUST_MATERIAL_MISSING", {
      what: "Cannot do that: the agent has no certificate of its cluster",
      why: "It was started without one",
      fix:
        "Start the agent again (systemctl restart khutulun, where it is installed): it renews what " +
        "the cluster's authority can renew, and tells how to restore the rest, or how to join again",
    });
  }
}
