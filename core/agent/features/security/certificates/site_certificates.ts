import {
  LruCache,
  mapConcurrently,
  type Problem,
  ProblemError,
  stableJson,
} from "../../../../base/mod.ts";
import type { CertificateSettings } from "../../../../plan/mod.ts";
import type { AgentContext } from "../../../runtime/context/agent_context.ts";
import { clearMaintenanceFailures } from "../../../services/overview/failures.ts";
import type { NodeCertificate } from "../trust/trusted_files.ts";
import { type CertificateController, failureKey } from "./certificate_controller.ts";
import { KeyListing } from "./key_listing.ts";
import { type CertificateNode, keyName, siteCertificate } from "./renewal.ts";

/** The certificate that a front presents for a name that is not a site. No client accepts it (RFC 6761, section 6.4). */
export const fallbackSettings: CertificateSettings = { names: ["unknown-site.invalid"] };

/** The number of certificates that are read or created concurrently. */
const readsMax = 8;

/** The number of Certificate nodes whose certificates are cached. */
const cachedNodesMax = 8;

interface CachedCertificate {
  /** The generation of the key in shared storage before the certificate was read. */
  readonly generation: number | undefined;
  readonly certificate: NodeCertificate;
}

/**
 * Provides one certificate for each host name of a Certificate node with `for_sites`.
 *
 * Every change of a site or replica causes a pass of the front, so certificates are cached. A pass lists the keys once,
 * and reads and decrypts only the keys that have changed or are due.
 */
export class SiteCertificates {
  readonly #context: Pick<AgentContext, "clock" | "logger" | "store">;
  readonly #controller: Pick<CertificateController, "current" | "isPending">;
  /** The certificates by host name, for each node with its settings. */
  readonly #cache = new LruCache<ReadonlyMap<string, CachedCertificate>>({
    entriesMax: cachedNodesMax,
  });

  constructor(
    context: Pick<AgentContext, "clock" | "logger" | "store">,
    controller: Pick<CertificateController, "current" | "isPending">,
  ) {
    this.#context = context;
    this.#controller = controller;
  }

  /**
   * Returns the certificates by host name. A certificate that cannot be read is left out, so that it blocks no other.
   *
   * @param isNewFront A new front waits until its host can decrypt all keys, because it would present the fallback certificate.
   * @param onProblem Receives the problem of the first certificate that is left out.
   */
  async current(
    target: CertificateNode,
    names: readonly string[],
    isNewFront = false,
    onProblem?: (problem: Problem) => void,
  ): Promise<ReadonlyMap<string, NodeCertificate>> {
    const { clock, logger, store } = this.#context;
    const cacheKey = stableJson(JSON.parse(JSON.stringify(target)));
    const before = this.#cache.get(cacheKey);
    const listing = new KeyListing(store);
    const generations = await listing.generations();
    const problems: ProblemError[] = [];
    const found = await mapConcurrently(names, readsMax, async (name) => {
      const site = siteCertificate(target, name);
      const generation = generations.get(keyName(site.ref, site.wish));
      const cached = before?.get(name);
      const isCurrent = cached !== undefined && cached.generation === generation &&
        (clock.nowMs() < cached.certificate.dueMs || this.#controller.isPending(site));
      if (isCurrent) return [[name, cached] as const];
      try {
        const certificate = await this.#controller.current(site, listing);
        return [[name, { generation, certificate }] as const];
      } catch (error) {
        if (!(error instanceof ProblemError)) throw error;
        problems.push(error);
        return [];
      }
    });
    const undecryptable = problems.find(({ problem }) => problem.code === "TRUST_CONNECTION");
    if (isNewFront && undecryptable) throw undecryptable;
    if (problems.length > 0) {
      const { what, why } = problems[0].problem;
      logger.log("warning", what, { ...target.ref, why, certificates: problems.length });
      onProblem?.(problems[0].problem);
    }
    this.#cache.set(cacheKey, new Map(found.flat()));
    await this.#clearFailuresOfRemovedSites(target, names);
    return new Map(found.flat().map(([name, { certificate }]) => [name, certificate]));
  }

  #clearFailuresOfRemovedSites(target: CertificateNode, names: readonly string[]): Promise<void> {
    const prefix = failureKey({ ...target, site: "" });
    const wanted = new Set(names);
    return clearMaintenanceFailures(
      this.#context.store,
      (key) => key.startsWith(prefix) && !wanted.has(key.slice(prefix.length)),
    );
  }
}
