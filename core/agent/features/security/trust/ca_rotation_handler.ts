import { fail, mapConcurrently, message, ProblemError, suggest } from "../../../../base/mod.ts";
import type { RotationSpec, StateDocument } from "../../../../store/mod.ts";
import { type Authority, createAuthority, openAuthority } from "../../../../trust/mod.ts";
import { type AgentContext, formatRfc3339 } from "../../../runtime/context/agent_context.ts";
import { requestMaintenance } from "../../../runtime/members/peer_requests.ts";
import { otherHosts } from "../../../runtime/members/other_hosts.ts";
import type { UpkeepRequest } from "../../../runtime/members/maintenance_requests.ts";
import type { HostTrust } from "./host_trust.ts";
import type { AuthorityView } from "./views.ts";

const nextStage = { add: "use", use: "drop", drop: "done" } as const;
const requestConcurrency = 16;

/** Rotates the cluster's CA in three stages: all hosts accept the new CA, then use it, then drop the old CA. */
export class CaRotationHandler {
  readonly #context: AgentContext;
  readonly #trust: HostTrust;

  constructor(context: AgentContext, trust: HostTrust) {
    this.#context = context;
    this.#trust = trust;
  }

  /** Starts or resumes a rotation. Every host must respond, because a skipped host would be locked out. */
  async rotate(): Promise<AuthorityView> {
    const document = this.#context.store.maintenance.rotation();
    await this.#sendToAll({ ask: "look" });
    let { rotation, authority } = await this.#begin(await document.newest());
    const { certificate, privateKey, facts } = authority;
    for (let { stage } = rotation.spec; stage !== "done"; stage = nextStage[stage]) {
      await this.applyStage(authority);
      await this.#sendToAll({ ask: "authority", certificate, privateKey });
      const next = { fingerprint: facts.fingerprint, stage: nextStage[stage] };
      rotation = await document.write(next, rotation.generation);
    }
    return { fingerprint: facts.fingerprint, until: formatRfc3339(facts.notAfterMs) };
  }

  /**
   * Applies the current stage locally. The new CA must match shared storage, so a stolen certificate cannot add a CA.
   */
  async applyStage(pem: Pick<Authority, "certificate" | "privateKey">): Promise<void> {
    const { host, store } = this.#context;
    const trust = this.#trust;
    const authority = await openAuthority(pem.certificate, pem.privateKey);
    const { fingerprint, stage } = (await store.maintenance.rotation().newest())?.spec ?? {};
    if (fingerprint !== authority.facts.fingerprint) {
      fail("STATE_CONFLICT", {
        what: "Cannot install the new certificate authority: another rotation has started",
        fix: "Wait for the other rotation to finish",
      });
    }
    const others = trust.authorities.filter(({ facts }) => facts.fingerprint !== fingerprint);
    const isUsed = trust.authority.facts.fingerprint === fingerprint;
    await trust.replaceAuthorities(
      stage === "add" && !isUsed
        ? [trust.authority, authority]
        : stage === "add" || stage === "use"
        ? [authority, ...others]
        : [authority],
    );
    await store.sealOf(host).write({ certificate: trust.sealKey.certificate });
  }

  /** Resumes the stored rotation, or starts a new one if this host lacks the new CA and no host uses that CA yet. */
  async #begin(before: StateDocument<RotationSpec> | undefined) {
    const { clock, cluster, store } = this.#context;
    const { fingerprint, stage = "done" } = before?.spec ?? {};
    const known = this.#trust.authorities.find(({ facts }) => facts.fingerprint === fingerprint);
    if (known && stage !== "done") return { rotation: before!, authority: known };
    if (stage === "use" || stage === "drop") {
      fail("TRUST_KEYS_UNFINISHED", {
        what: "Cannot resume the rotation of the certificate authority",
        why: "This host does not have the new certificate authority",
        fix: "Run the command on another host",
      });
    }
    const authority = await createAuthority({ cluster: cluster.id, nowMs: clock.nowMs() });
    const firstStage = { fingerprint: authority.facts.fingerprint, stage: "add" } as const;
    const rotation = await store.maintenance.rotation().write(firstStage, before?.generation ?? 0);
    return { rotation, authority };
  }

  async #sendToAll(request: UpkeepRequest): Promise<void> {
    const hosts = (await otherHosts(this.#context)).filter(({ liveness }) => liveness !== "left");
    await mapConcurrently(hosts, requestConcurrency, async ({ id }) => {
      try {
        await requestMaintenance(this.#context, id, request, "rotate the certificate authority");
      } catch (error) {
        if (!(error instanceof ProblemError)) throw error;
        const { what, why = what } = error.problem;
        fail("TRUST_KEYS_UNFINISHED", {
          what: `Cannot rotate the certificate authority without host "${id}"`,
          where: { host: id },
          why,
          fix: message(
            "Nothing is lost. Start or upgrade that host, or remove it (",
            suggest(`host remove ${id}`),
            "); then run the command again",
          ),
        });
      }
    });
  }
}
