/**
 * Credentials of hosts and workloads.
 *
 * `HostTrust` holds this host's keys. `TrustHandler` serves the API, with handlers for contexts, join tokens, gossip keys, CA
 * rotation and secrets. `SecretFiles`, `TrustedFiles` and `DataAccess` give instances their secrets, mutual TLS
 * certificates and file access.
 */
import {
  fail,
  formatServiceRef,
  message,
  type Problem,
  ProblemError,
  shellQuote,
  suggest,
  toProblem,
} from "../../../../base/mod.ts";
import { type AuditEntry, removeTree, type SecretRef } from "../../../../store/mod.ts";
import {
  checkClock,
  createRing,
  formatRing,
  isLostRing,
  parseRing,
  ringKeys,
} from "../../../../trust/mod.ts";
import type { RequestedBy } from "../../../runtime/context/progress.ts";
import type { Membership } from "../../../runtime/members/membership.ts";
import { type OtherHost, otherHosts } from "../../../runtime/members/other_hosts.ts";
import { refuseOlderHost } from "../../../services/packages/host_versions.ts";
import type { ServicesContext } from "../../../services/services_context.ts";
import { usersOfSecret } from "../../../services/state/secrets_read.ts";
import { reconcileOnAllHosts } from "../reconcile_on_all_hosts.ts";
import { AuditTrail } from "./audit_trail.ts";
import { CaRotationHandler } from "./ca_rotation_handler.ts";
import { ContextHandler } from "./context_handler.ts";
import { HostSeals } from "./host_seals.ts";
import { HostTrust } from "./host_trust.ts";
import type { TrustTasks } from "./trust_controller.ts";
import { GossipKeyHandler } from "./gossip_key_handler.ts";
import { usesOtherAuthority } from "./outdated_keys.ts";
import { contractsOf, proofPath } from "./proof.ts";
import { type NewSecret, SecretHandler } from "./secret_handler.ts";
import { TargetAuthorities } from "./target_authorities.ts";
import { TokenHandler } from "./token_handler.ts";
import type { AuthorityView, JoinAnswer, JoinRequest, SecretView } from "./views.ts";
import { checkValue, siteUsesOf } from "../site_secrets/secret_checks.ts";
import { readSiteHolders } from "../../sites/site_claims.ts";

/** The handlers that need the host's credentials. */
interface Handlers {
  readonly trust: HostTrust;
  readonly tokens: TokenHandler;
  readonly keys: GossipKeyHandler;
  readonly contexts: ContextHandler;
  readonly rotation: CaRotationHandler;
  readonly seals: HostSeals;
  readonly secrets: SecretHandler;
  readonly authorities: TargetAuthorities;
}

/** Handles joining, leaving and credential maintenance. A simulated agent has no credentials, and refuses. */
export class TrustHandler {
  readonly #context: ServicesContext;
  readonly #audit: AuditTrail;
  readonly #handlers: Handlers | undefined;

  constructor(
    context: ServicesContext,
    trust: HostTrust | undefined,
  ) {
    this.#context = context;
    this.#audit = new AuditTrail(context);
    if (trust === undefined) return;
    const tokens = new TokenHandler(context, trust);
    const keys = new GossipKeyHandler(context, trust);
    this.#handlers = {
      trust,
      tokens,
      keys,
      contexts: new ContextHandler(context, trust, keys, tokens),
      rotation: new CaRotationHandler(context, trust),
      seals: new HostSeals(context, trust),
      secrets: new SecretHandler(context, trust),
      authorities: new TargetAuthorities(context, trust),
    };
  }

  get host(): HostTrust | undefined {
    return this.#handlers?.trust;
  }

  async join(request: JoinRequest): Promise<JoinAnswer> {
    const { trust, tokens } = this.require();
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
          `The state on "${request.host}" belongs to cluster ${request.cluster}, not to ${cluster.id}`,
        fix: "Mount the state of this cluster there, or use a token of the other cluster",
      });
    }
    if (trust.authorities.length > 1) {
      fail("TRUST_KEYS_UNFINISHED", {
        what:
          `Cannot join cluster "${cluster.name}" while its certificate authority is being replaced`,
        fix: message(
          "Finish the rotation: ",
          suggest("cluster authority rotate --confirm"),
          "; then create a new token",
        ),
      });
    }
    const proof = proofPath(options.state, request.proof);
    if (!proof || !await stateFiles.stat(proof)) {
      fail("TRUST_STATE_DIFFERS", {
        what: `Cannot let "${request.host}" join: it does not see the same state as "${host}"`,
        why:
          `The joining host's test file is missing from "${options.state}" here, so one of the two directories is a copy`,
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
    // A host with outdated keys stays suspect until it has joined again.
    const { authorities } = this.require().trust;
    if (liveness === "suspect" && await usesOtherAuthority(this.#context, authorities, name)) {
      return;
    }
    const spec = await store.host(name).read();
    if (!spec) return;
    fail("TRUST_NAME_TAKEN", {
      what: `Cannot join as "${name}": a host with that name exists, and is ${liveness}`,
      why: `It is at ${spec.address}`,
      fix: "Give this machine another name (hostnamectl hostname NAME), then join again; " +
        "if it is the same host, join again once the others see it as down",
    });
  }

  async leave({ by }: RequestedBy = {}): Promise<void> {
    const { host, recorder, store, membership, files, own, options } = this.#context;
    // An unreachable host with a running heartbeat counts as live. A removed host sees all other hosts in that state.
    const isGone = ({ liveness }: OtherHost) => liveness === "dead" || liveness === "left";
    if ((await otherHosts(this.#context)).every(isGone)) {
      fail("TRUST_HOST_USED", {
        what: `Cannot leave: "${host}" is the last live host of its cluster`,
        why: "Its services would keep running without an agent",
        fix: message(
          "To end the cluster, delete its services and stop the agent (where it is installed: ",
          suggest("uninstall"),
          `), then: rm -rf ${shellQuote(options.state)} ${shellQuote(options.config)}/agent.yaml ${
            shellQuote(options.own)
          }/trust`,
        ),
      });
    }
    for (const ref of await store.services()) {
      const placed = (await store.graph(ref).newest())?.spec.instances ?? [];
      const here = placed.find((each) => each.host === host && each.want !== "absent");
      if (!here) continue;
      const service = formatServiceRef(ref);
      fail("TRUST_HOST_USED", {
        what: `Cannot leave: instance "${here.id}" of service "${service}" is on this host`,
        why: "The instances of a host must move away first",
        fix: message("Drain it: ", suggest(`host drain ${host}`)),
      });
    }
    await recorder.record({ type: "host-left", by, data: { host: options.hostName } });
    await membership.leave();
    await own.agent.remove();
    await HostTrust.remove(files, options);
    // The backups contain the inputs and templates of all services.
    const { cluster, shutdown, stateBackupLock } = this.#context;
    await stateBackupLock.run(async () => {
      if (options.stateBackups) {
        await removeTree({ files }, `${options.stateBackups}/${cluster.id}`);
      }
      shutdown.abort();
    });
  }

  async rotateAuthority(): Promise<AuthorityView> {
    const { keys, rotation } = this.require();
    const view = await rotation.rotate();
    await keys.rotate();
    return view;
  }

  /**
   * Locks a removed host out: revokes its certificates and rotates the gossip key. Returns the problem if that fails.
   */
  async evict(host: string): Promise<Problem | undefined> {
    if (!this.#handlers) return undefined;
    const { keys } = this.#handlers;
    try {
      await keys.revoke("host", host);
      await keys.rotate({ without: host });
      return undefined;
    } catch (error) {
      if (error instanceof ProblemError) return error.problem;
      throw error;
    }
  }

  async setSecret(ref: SecretRef, request: NewSecret, by: string): Promise<SecretView> {
    const { clock, store } = this.#context;
    const siteUses = await siteUsesOf(store, ref);
    // A deploy has checked its values against its own sites.
    for (const use of request.service === undefined ? siteUses : []) {
      checkValue(use, Uint8Array.fromBase64(request.base64), clock.nowMs());
    }
    const set = await this.require().secrets.set(ref, request, by);
    await this.#notifyReaders(ref, siteUses.length > 0).catch((error) => {
      const { what, why } = toProblem(error, "notify hosts of a changed secret");
      this.#context.logger.log("warning", what, { why });
    });
    return set;
  }

  /** Reconciles the services that read a secret, so that the new value is in place before their next start. */
  async #notifyReaders(secret: SecretRef, isForFronts: boolean): Promise<void> {
    const { store } = this.#context;
    const fronts = isForFronts
      ? (await readSiteHolders(store)).filter(({ isFront }) => isFront)
      : [];
    for (const { namespace, service } of [...fronts, ...await usersOfSecret(secret, store)]) {
      await reconcileOnAllHosts(this.#context, { namespace, service }, "secret");
    }
  }

  audit(entry: Omit<AuditEntry, "at" | "host">): Promise<void> {
    return this.#audit.record(entry);
  }

  /** Returns the serialized key ring, after adopting `offered` if that ring is newer. */
  async ring(offered?: string): Promise<string> {
    const { trust } = this.require();
    return formatRing(
      offered === undefined ? trust.ring : await trust.adoptRing(parseRing(offered)),
    );
  }

  async openSecret(ref: SecretRef, generation?: number): Promise<Uint8Array> {
    return (await this.require().secrets.open(ref, generation)).value;
  }

  /** Periodic maintenance: renews the host's certificate, syncs the key ring, and re-encrypts secrets for new hosts. */
  async maintain({ syncsKeys }: TrustTasks): Promise<void> {
    if (!this.#handlers) return;
    const { trust, tokens, keys, secrets, authorities } = this.#handlers;
    const { store, host, logger } = this.#context;
    if (await trust.renewIfDue()) {
      const until = new Date(trust.facts.notAfterMs).toISOString();
      logger.log("info", "The host's certificate was renewed", { until });
    }
    const { certificate } = trust.sealKey;
    if ((await store.sealOf(host).read())?.certificate !== certificate) {
      await store.sealOf(host).write({ certificate });
    }
    const before = trust.refusal;
    if (syncsKeys) await keys.sync();
    await this.#createRingIfAlone(trust);
    if (trust.refusal && !before) {
      const { what, why, fix } = trust.refusal;
      logger.log("warning", `Other hosts reject this host's certificate: ${what}: ${why}`, { fix });
    }
    await secrets.resealForNewHosts();
    await authorities.resealForNewHosts();
    await tokens.pruneIfDue();
  }

  /** A single host that has lost its gossip keys has no peer to fetch them from, so it creates new keys. */
  async #createRingIfAlone(trust: HostTrust): Promise<void> {
    if (!isLostRing(trust.ring) || (await this.#context.store.hosts()).length > 1) return;
    await trust.adoptRing(createRing(this.#context.random));
  }

  /** Returns the handlers that need credentials. Throws if the host has no credentials. */
  require(): Handlers {
    return this.#handlers ?? fail("TRUST_MATERIAL_MISSING", {
      what: "Cannot handle the request: the agent has no cluster certificate",
      why: "The agent was started without credentials",
      fix:
        "Start the agent again (systemctl restart khutulun, where it is installed): it regenerates " +
        "lost credentials if possible, and otherwise explains how to restore them or rejoin",
    });
  }
}

/** Updates the keys of the running gossip if the host's key ring changes. Returns the function that unsubscribes. */
export function followRing(trust: HostTrust, membership: Pick<Membership, "setKeys">): () => void {
  let before = formatRing(trust.ring);
  return trust.onChange(() => {
    const after = formatRing(trust.ring);
    if (after === before) return;
    before = after;
    membership.setKeys(ringKeys(trust.ring));
  });
}
