import { type Problem, problem, ProblemError, type ServiceRef } from "../../../../base/mod.ts";
import type { Item } from "../../../../plugin/mod.ts";
import {
  type Clock,
  FileError,
  type Files,
  type Logger,
  type Random,
} from "../../../../ports/mod.ts";
import { sha256 } from "../../../../store/mod.ts";
import { readCertificate } from "../../../../trust/mod.ts";
import type { CertificateNeed, TrustedNeeds } from "../../../services/state/trusted_ends.ts";
import {
  type CheckHolder,
  type EndCertificate,
  findRevoked,
  formatEnd,
  formatRevocationList,
  type InstanceEnd,
  issueEnds,
  isValidFor,
  renewalTimeMs,
} from "./end_certificate.ts";
import type { ReaderFiles } from "./reader_files.ts";
import {
  type FrontSecrets,
  SiteFiles,
  type SiteFilesSummary,
  type SitePem,
  withSitePaths,
} from "./site_files.ts";
import type { TargetAuthorities, TargetNode } from "./target_authorities.ts";
import { type EndFolder, TrustedFolders } from "./trusted_folders.ts";

/** An instance, and the certificates that it needs. */
export interface TrustedItem {
  readonly item: Item;
  readonly trusted?: TrustedNeeds;
}

/** The current certificate of a Certificate node, as PEM. */
export interface NodeCertificate {
  readonly certificate: string;
  readonly issuers: string;
  readonly key: string;
  readonly renewals: number;
  /** The wall-clock time at which to check for a newer certificate. */
  readonly dueMs: number;
}

export interface TrustedFilesOptions {
  readonly clock: Pick<Clock, "nowMs" | "monotonicMs">;
  readonly files: Files;
  readonly random: Random;
  readonly logger: Logger;
  readonly readers: ReaderFiles;
  readonly host: string;
  /** The data directory. */
  readonly data: string;
  readonly systemd: "system" | "user" | "none";
  readonly authorities: () => TargetAuthorities;
  readonly certificateOf: (ref: ServiceRef, need: CertificateNeed) => Promise<NodeCertificate>;
  readonly siteCredentialsOf: (
    ref: ServiceRef,
    need: CertificateNeed,
    sites: NonNullable<CertificateNeed["sites"]>,
    isNewFront: boolean,
  ) => Promise<SiteCredentials>;
}

interface SiteCredentials extends Pick<FrontSecrets, "logins">, Pick<NodeCertificate, "dueMs"> {
  /** By host name. A name whose certificate is unavailable is left out. */
  readonly certificates: ReadonlyMap<string, SitePem>;
  /** The reason why a name is left out. */
  readonly problem?: Problem;
}

/** The expiry of an installed certificate. */
interface Expiry {
  readonly name: string;
  readonly isSite: boolean;
  readonly notAfterMs: number;
}

/** The outcome of the last update of the certificates of an instance that already has files. */
export interface Delivery {
  readonly instance: string;
  readonly problem?: Problem;
  readonly expired: readonly Expiry[];
}

/** One end of an instance's connections, with its folder. */
interface InspectedEnd extends InstanceEnd {
  readonly folder: EndFolder;
  /** Whether the existing certificate can be kept. */
  readonly isFresh: boolean;
}

/** The certificates that an instance must have. */
interface DesiredFiles {
  readonly ends: readonly InspectedEnd[];
  /** The certificates of Certificate nodes. */
  readonly nodeCertificates: readonly DesiredCertificate[];
}

interface DesiredCertificate extends NodeCertificate {
  readonly need: CertificateNeed;
  readonly folder: EndFolder;
  /** Set if the node has `for_sites`. */
  readonly sites?: SiteCredentials;
}

/** A summary of the files that were written for an instance. */
interface WrittenFiles {
  /** Changes whenever a file changes. */
  readonly digest: string;
  readonly renewals: number;
  readonly dueMs: number;
  /** Whether a client certificate will be revoked once its holder has stopped. */
  readonly hasLeaving: boolean;
  /** The files of sites, by Certificate node. */
  readonly sites: ReadonlyMap<string, SiteFilesSummary>;
  /** The certificates of Certificate nodes, without those of sites. */
  readonly expiries: readonly Expiry[];
  /** The reason why the last update has failed, completely or for a site. */
  readonly problem?: Problem;
}

/** The poll interval while a former client is still stopping. */
const leavingPollMs = 15_000;

const firstPassWaitMs = 20_000;
const firstPassPollMs = 250;

const requeueMsMax = 24 * 60 * 60 * 1_000;

/** A change of this variable restarts a program that cannot reload its renewed certificates. */
const renewalsVariable = "KHUTULUN_CERTIFICATES";

/**
 * Writes the key, certificate and CA for each end of a mutual TLS connection. Keys never leave their host. The files
 * are on disk so that programs can start without the agent; that disk already holds the cluster's CA.
 */
export class TrustedFiles {
  readonly #options: TrustedFilesOptions;
  readonly #folders: TrustedFolders;
  readonly #siteFiles: SiteFiles;
  /** The files that were written for each instance, by item name. */
  readonly #written = new Map<string, WrittenFiles>();

  constructor(options: TrustedFilesOptions) {
    this.#options = options;
    this.#folders = new TrustedFolders(options.files, options.readers, options.data);
    this.#siteFiles = new SiteFiles(options);
  }

  /** Writes the items' files, and returns the problems by item id. Until the expiry, only `deliveries` reports a failed renewal. */
  async provide(
    items: readonly TrustedItem[],
    checkerFor: (target: TargetNode) => CheckHolder,
  ): Promise<ReadonlyMap<string, Problem>> {
    const problems = await this.#update(items, checkerFor);
    for (const { item, trusted } of items) {
      const found = problems.get(item.id);
      if (found === undefined || trusted === undefined) continue;
      const before = await this.#summarizeExisting(item, trusted).catch(() => undefined);
      const known = before ?? this.#written.get(item.name);
      if (known) this.#written.set(item.name, { ...known, dueMs: 0, problem: found });
      if (before === undefined) continue;
      this.#options.logger.log("warning", found.what, { why: found.why });
      problems.delete(item.id);
    }
    return problems;
  }

  deliveries(items: readonly TrustedItem[]): Delivery[] {
    const nowMs = this.#options.clock.nowMs();
    return items.flatMap(({ item }) => {
      const made = this.#written.get(item.name);
      if (made === undefined || item.want !== "running") return [];
      const expired = expiriesOf(made).filter(({ notAfterMs }) => notAfterMs <= nowMs);
      return [{ instance: item.id, problem: made.problem, expired }];
    });
  }

  /** Summarizes an instance's existing certificates. Returns `undefined` if any of them is missing or has expired. */
  async #summarizeExisting(
    item: Item,
    { ends, certificates }: TrustedNeeds,
  ): Promise<WrittenFiles | undefined> {
    const nowMs = this.#options.clock.nowMs();
    let renewals = 0;
    for (const { folder } of [...ends, ...certificates]) {
      const known = await this.#folders.certificate(item, folder);
      if (known === undefined || known.facts.notAfterMs <= nowMs) return undefined;
      renewals += known.renewals;
    }
    const sites = new Map<string, SiteFilesSummary>();
    for (const { node, folder, sites: wanted } of certificates) {
      const path = this.#folders.pathOf(item, folder);
      if (wanted) sites.set(node, await this.#siteFiles.summarize(path, wanted.names));
    }
    return {
      sites,
      digest: this.#written.get(item.name)?.digest ?? "",
      renewals,
      dueMs: 0,
      hasLeaving: false,
      expiries: [],
    };
  }

  async #update(
    items: readonly TrustedItem[],
    checkerFor: (target: TargetNode) => CheckHolder,
  ): Promise<Map<string, Problem>> {
    const problems = new Map<string, Problem>();
    const attempt = async <T>(affected: readonly Item[], act: () => Promise<T>) => {
      try {
        return await act();
      } catch (error) {
        if (!(error instanceof ProblemError) && !(error instanceof FileError)) throw error;
        for (const item of affected) problems.set(item.id, problemOf(item, error));
      }
    };
    const desiredByItem = new Map<Item, DesiredFiles>();
    for (const { item, trusted } of items) {
      const found = await attempt(
        [item],
        () =>
          item.want !== "absent" && trusted ? this.#inspect(item, trusted) : this.remove(item.name),
      );
      if (found) desiredByItem.set(item, found);
    }
    const inspected = [...desiredByItem.values()].flatMap(({ ends }) => ends);
    const made = new Map<InspectedEnd, EndCertificate>();
    for (const group of Map.groupBy(inspected, ({ authority }) => authority.certificate).values()) {
      const missing = group.filter(({ isFresh }) => !isFresh);
      await attempt(missing.map(({ item }) => item), async () => {
        const issuer = { ...this.#options, authorities: this.#options.authorities() };
        for (const [each, issued] of await issueEnds(issuer, missing)) made.set(each, issued);
      });
    }
    for (const [item, desired] of desiredByItem) {
      if (problems.has(item.id) || desired.ends.length + desired.nodeCertificates.length === 0) {
        continue;
      }
      await attempt([item], async () => {
        this.#written.set(item.name, await this.#write(item, desired, made, checkerFor));
      });
    }
    return problems;
  }

  /**
   * Adds the paths of the sites' certificates, and the property that makes a plugin reload or restart an instance after
   * its certificates have changed.
   */
  describe<T extends TrustedItem>(items: readonly T[]): readonly T[] {
    return items.map((given) => {
      const { item, trusted } = given;
      if (trusted === undefined) return given;
      const made = this.#written.get(item.name);
      const built = { ...given, trusted: withSitePaths(trusted, made?.sites) };
      if (made === undefined) return built;
      const sites = [...made.sites.values()].map(({ digest }) => `-${digestOf(digest)}`).join("");
      const { environment, reload_signal: signal } = item.properties;
      // Only systemd can send the reload signal.
      const canReload = typeof signal === "string" && this.#options.systemd !== "none";
      if (!canReload && made.renewals === 0 && sites === "") return built;
      const properties = canReload ? { trusted_files: made.digest + sites } : {
        environment: { ...environment as object, [renewalsVariable]: made.renewals + sites },
      };
      return { ...built, item: { ...item, properties: { ...item.properties, ...properties } } };
    });
  }

  /**
   * After the agent's start, waits until `provide` has read the items' existing certificates. Until then, `describe` lacks their
   * digests, and a plan would show reloads that never happen.
   */
  async untilDescribed(
    items: readonly TrustedItem[],
    sleep: (ms: number) => Promise<void>,
  ): Promise<void> {
    let leftMs = firstPassWaitMs;
    for (const { item, trusted } of items) {
      const first = trusted?.ends[0] ?? trusted?.certificates[0];
      if (
        !first || item.want !== "running" || item.owned.length === 0 || this.#written.has(item.name)
      ) continue;
      // The pass reports a certificate that cannot be read.
      if (!await this.#folders.certificate(item, first.folder).catch(() => undefined)) continue;
      for (; leftMs > 0 && !this.#written.has(item.name); leftMs -= firstPassPollMs) {
        await sleep(firstPassPollMs);
      }
    }
  }

  /** Returns the delay until the items' certificates must be checked again. */
  requeueAfterMs(items: readonly TrustedItem[]): number | undefined {
    const nowMs = this.#options.clock.nowMs();
    const waits = items.flatMap(({ item }) => {
      const made = this.#written.get(item.name);
      if (made === undefined) return [];
      const dueMs = expiriesOf(made).reduce(
        (min, { notAfterMs }) => notAfterMs > nowMs ? Math.min(min, notAfterMs) : min,
        made.dueMs,
      );
      return made.hasLeaving ? [leavingPollMs] : [Math.max(dueMs - nowMs, leavingPollMs)];
    });
    return waits.length === 0 ? undefined : Math.min(requeueMsMax, ...waits);
  }

  /** Removes an item's files, if it has any. */
  async remove(name: string): Promise<undefined> {
    this.#written.delete(name);
    await this.#folders.remove(name);
  }

  async #inspect(item: Item, { ends, certificates, names }: TrustedNeeds): Promise<DesiredFiles> {
    const { authorities, certificateOf, siteCredentialsOf, clock } = this.#options;
    const nowMs = clock.nowMs();
    const folders = await this.#folders.prepare(
      item,
      [...ends, ...certificates].map(({ folder }) => folder),
    );
    const ref = { namespace: item.namespace, service: item.service };
    const shown = await Promise.all(certificates.map(async (need, index) => {
      const wanted = await certificateOf(ref, need);
      const known = await this.#folders.certificate(item, need.folder);
      // Counted per instance: after a change of names, the stored count belongs to another certificate.
      const renewals = known
        ? known.renewals + Number(known.certificate.trim() !== wanted.certificate.trim())
        : wanted.renewals;
      const sites = need.sites &&
        await siteCredentialsOf(ref, need, need.sites, known === undefined);
      return { ...wanted, need, renewals, sites, folder: folders[ends.length + index] };
    }));
    const all = ends.map((end, index) => ({ end, folder: folders[index] }));
    const open = all.filter(({ end }) => !end.isBarred);
    const inspected = await Promise.all(open.map(async ({ end, folder }): Promise<InspectedEnd> => {
      const target = { namespace: item.namespace, ...end.target };
      const found = await authorities().of(target);
      const known = await this.#folders.certificate(item, end.folder);
      const isFresh = known !== undefined &&
        await isValidFor(known, { authority: found.authority, names, nowMs }) &&
        nowMs < renewalTimeMs(known.facts, spreadOf(item)) &&
        (end.side === "target" || found.issued[known.facts.serial] !== undefined);
      return { ...found, item, end, target, names, folder, existing: known, isFresh };
    }));
    return { ends: inspected, nodeCertificates: shown };
  }

  async #write(
    item: Item,
    { ends, nodeCertificates: shown }: DesiredFiles,
    made: ReadonlyMap<InspectedEnd, EndCertificate>,
    checkerFor: (target: TargetNode) => CheckHolder,
  ): Promise<WrittenFiles> {
    const nowMs = this.#options.clock.nowMs();
    const digestParts: string[] = [];
    let [renewals, dueMs, hasLeaving] = [0, Infinity, false];
    for (const each of ends) {
      const current = made.get(each) ?? each.existing!;
      await this.#folders.write(each.folder, "authority", each.authority.certificate);
      await this.#folders.write(each.folder, "key", current.key);
      await this.#folders.write(each.folder, "certificate", formatEnd(current));
      if (each.end.side === "target") {
        const revoked = await findRevoked(each, checkerFor(each.target), nowMs);
        const before = await this.#folders.read(each.folder, "revoked");
        const text = await formatRevocationList(each, revoked, before);
        await this.#folders.write(each.folder, "revoked", text);
        hasLeaving ||= revoked.hasLeaving;
        digestParts.push(revoked.heading);
      }
      digestParts.push(each.authority.facts.fingerprint, current.facts.fingerprint);
      renewals += current.renewals;
      dueMs = Math.min(dueMs, renewalTimeMs(current.facts, spreadOf(each.item)));
    }
    // If the sites cannot be read, their files stay as they are.
    const siteFiles = new Map(this.#written.get(item.name)?.sites);
    const expiries: Expiry[] = [];
    for (const { need, sites, folder, certificate, issuers, ...each } of shown) {
      const chain = formatEnd({ ...each, certificate: certificate + issuers });
      await this.#folders.write(folder, "authority", issuers);
      await this.#folders.write(folder, "key", each.key);
      await this.#folders.write(folder, "certificate", chain);
      digestParts.push(certificate);
      renewals += each.renewals;
      dueMs = Math.min(dueMs, each.dueMs);
      if (!need.wish.forSites) {
        await this.#siteFiles.remove(folder.path);
        const { notAfterMs } = readCertificate(certificate);
        expiries.push({ name: need.wish.names[0], isSite: false, notAfterMs });
      }
      if (need.sites === undefined || sites === undefined) continue;
      const { names } = need.sites;
      siteFiles.set(
        need.node,
        await this.#siteFiles.write(folder, names, sites.certificates, sites.logins),
      );
      dueMs = Math.min(dueMs, sites.dueMs);
    }
    for (const node of siteFiles.keys()) {
      if (!shown.some(({ need }) => need.node === node && need.wish.forSites)) {
        siteFiles.delete(node);
      }
    }
    const digest = digestOf(digestParts.join("\n"));
    const problem = shown.find(({ sites }) => sites?.problem)?.sites?.problem;
    return { digest, renewals, dueMs, hasLeaving, sites: siteFiles, expiries, problem };
  }
}

function expiriesOf({ expiries, sites }: WrittenFiles): Expiry[] {
  const ofSites = [...sites.values()].flatMap((each) => [...each.expiries]);
  return [
    ...expiries,
    ...ofSites.map(([name, notAfterMs]) => ({ name, isSite: true, notAfterMs })),
  ];
}

function digestOf(text: string): string {
  return sha256(text).slice("sha256:".length).slice(0, 16);
}

/** Returns a stable pseudo-random number from 0 to 1 for an item, to spread renewals over time. */
function spreadOf({ name }: Pick<Item, "name">): number {
  return parseInt(digestOf(name).slice(0, 8), 16) / 2 ** 32;
}

function problemOf(item: Item, error: ProblemError | FileError): Problem {
  const what = `Cannot give "${item.id}" its certificates`;
  const where = { subject: item.id };
  if (error instanceof FileError) {
    const fix = "Check that the host's disk is writable and has free space";
    return problem("TRUST_CONNECTION", { what, where, why: error.message, fix });
  }
  const { code, why, fix } = error.problem;
  // Here, TRUST_SECRET_INVALID means that the workload's user does not exist.
  if (code === "TRUST_SECRET_INVALID") {
    return problem("TRUST_CONNECTION", { what, where, why, fix });
  }
  return { ...error.problem, where: { ...error.problem.where, ...where } };
}
