/**
 * Confines a namespace without a lock:
 *
 * 1. Write the stage `checking`. From now on, planners and hosts apply the rules.
 * 2. Check the stored services. A deploy that was planned before step 1 and is written after this check is held by its hosts.
 * 3. Write the stage `confined`, which admits deployers, or restore the earlier document.
 */

import {
  commonNamespace,
  defaultNamespace,
  formatServiceRef,
  hasErrors,
  message,
  type Problem,
  problem,
  suggest,
} from "../../../base/mod.ts";
import { withoutLogin } from "../../../backup/mod.ts";
import type { ConfinementGrants, ConfinementSpec } from "../../../store/mod.ts";
import { askedNow } from "../../engine/deploy/write_draft.ts";
import type { Kernel } from "../../engine/mod.ts";
import type { RequestedBy } from "../../runtime/context/progress.ts";
import { unenforcingHosts } from "./unenforcing_hosts.ts";
import { confinementProblems } from "./violations.ts";
import type { DoctorFinding } from "../../services/overview/views.ts";
import { readServiceState, serviceProgress } from "../../services/state/service_state.ts";
import { reconcileOnAllHosts } from "../security/reconcile_on_all_hosts.ts";
import type { ConfinementView, ConfineRequest } from "./views.ts";
import { readReservations, total } from "./reservations.ts";
import { sharesInState, shareWarnings } from "./share_grants.ts";
import { overlapWarnings } from "./overlapping_grants.ts";
import type { ConfinementCache } from "./confinement_cache.ts";

const noGrants: ConfinementGrants = { backupPlaces: [], certificateNames: [] };

/** The namespaces that the whole cluster depends on. */
const reservedNamespaces: ReadonlyMap<string, string> = new Map([
  [commonNamespace, "All namespaces use its templates"],
  [defaultNamespace, "It holds the secrets of alert receivers"],
]);

export type ExamineGuard = () => Promise<readonly DoctorFinding[]>;

export class ConfinementHandler {
  constructor(
    private readonly kernel: Kernel,
    private readonly cache: ConfinementCache,
    private readonly examineGuard: ExamineGuard,
  ) {}

  async show(namespace: string): Promise<ConfinementView> {
    const spec = (await this.#document(namespace).newest())?.spec;
    if (spec === undefined || spec.stage === "unconfined") return viewOf(namespace, spec, []);
    const what = `Namespace "${namespace}" is not fully confined`;
    const view = viewOf(namespace, spec, [
      ...await unenforcingHosts(this.kernel.store, what, spec),
      ...await this.#serviceProblems(namespace, spec, { mustBeSettled: false }),
    ]);
    return spec.quotas
      ? {
        ...view,
        reserved: total([...(await readReservations(this.kernel.store, namespace)).values()]),
      }
      : view;
  }

  /** If the response has errors, the confinement is unchanged. */
  async confine(
    namespace: string,
    { by, ...request }: ConfineRequest & RequestedBy,
  ): Promise<ConfinementView> {
    const document = this.#document(namespace);
    const before = await document.newest();
    const grants = { ...noGrants, ...request };
    const options = { mustBeSettled: before?.spec.stage !== "confined" };
    // The first check spares the services a period with rules that they break.
    const problems = [
      ...await this.#clusterProblems(namespace, grants),
      ...await this.#serviceProblems(namespace, grants, options),
    ];
    if (hasErrors(problems)) return viewOf(namespace, before?.spec, problems);
    const spec = { ...grants, ...askedNow(this.kernel, by) };
    const checking = await document.write({ ...spec, stage: "checking" }, before?.generation ?? 0);
    const late = await this.#serviceProblems(namespace, grants, options);
    const after: ConfinementSpec = late.length === 0
      ? { ...spec, stage: "confined" }
      : before?.spec ?? { ...askedNow(this.kernel, by), ...noGrants, stage: "unconfined" };
    await document.write(after, checking.generation);
    await this.#notifyHosts(namespace);
    return viewOf(
      namespace,
      after,
      late.length > 0 ? late : [
        ...await this.#guardWarnings(),
        ...await shareWarnings(this.kernel, grants),
        ...await overlapWarnings(this.kernel.store, namespace, grants),
      ],
    );
  }

  async unconfine(namespace: string, { by }: RequestedBy = {}): Promise<ConfinementView> {
    const document = this.#document(namespace);
    const before = await document.newest();
    if (before === undefined || before.spec.stage === "unconfined") {
      return viewOf(namespace, before?.spec, []);
    }
    // The document stays, so that a restore of the state can tell this change from a missing document.
    const spec = { ...noGrants, ...askedNow(this.kernel, by), stage: "unconfined" } as const;
    await document.write(spec, before.generation);
    await this.#notifyHosts(namespace);
    return viewOf(namespace, spec, []);
  }

  #document(namespace: string) {
    return this.kernel.store.maintenance.confinement(namespace);
  }

  /** Each host checks the services with the new rules, and adds the document to its mirror. */
  async #notifyHosts(namespace: string): Promise<void> {
    this.cache.invalidate(namespace);
    for (const ref of await this.kernel.store.services(namespace)) {
      await reconcileOnAllHosts(this.kernel, ref, "confinement");
    }
  }

  async #clusterProblems(namespace: string, grants: ConfinementGrants): Promise<Problem[]> {
    const { catalog, options, store } = this.kernel;
    const what = `Cannot confine namespace "${namespace}"`;
    const reasons = [reservedNamespaces.get(namespace)];
    for (const each of await store.namespaces()) {
      for (const plugin of await store.packages.currents(each, "plugin")) {
        const server = (await catalog.read(plugin)).manifest.servedBy?.ref;
        if (server?.namespace !== namespace) continue;
        reasons.push(`Its service "${server.service}" serves the plugin "${plugin.name}"`);
      }
    }
    const fix = "Give the team a namespace of its own";
    return [
      ...reasons.flatMap((why) => why ? [problem("AGENT_CONFINEMENT", { what, why, fix })] : []),
      ...sharesInState(what, options.state, grants),
      ...await unenforcingHosts(store, what, grants),
    ];
  }

  /** Only this host's guard is checked, because other hosts do not publish the state of their firewalls. */
  async #guardWarnings(): Promise<Problem[]> {
    const findings = (await this.examineGuard()).filter(({ status }) => status !== "ok");
    return findings.map(({ check, fix, message }) =>
      problem("AGENT_CONFINEMENT", {
        severity: "warning",
        what: `The check "${check}" did not pass, so the confinement may not hold`,
        where: { host: this.kernel.options.hostName },
        why: message,
        fix,
      })
    );
  }

  /** @param mustBeSettled Also reports services in which instances of an earlier, unchecked template may still run. */
  async #serviceProblems(
    namespace: string,
    grants: ConfinementGrants,
    { mustBeSettled }: { readonly mustBeSettled: boolean },
  ): Promise<Problem[]> {
    const { catalog, membership, store } = this.kernel;
    const problems: Problem[] = [];
    for (const ref of await store.services(namespace)) {
      const state = await readServiceState(store, ref, membership, "newest");
      if (state.graph === undefined) continue;
      const name = formatServiceRef(ref);
      const { clout, serviceGeneration } = state.graph.spec;
      const request = await store.asked(ref).at(serviceGeneration) ?? state.asked;
      const resolver = await catalog.pinned(namespace, request?.spec.plugins ?? {});
      const found = confinementProblems(clout, { ref, grants, resolver });
      const fix = `Deploy a changed template, or delete the service "${name}"`;
      problems.push(...found.map((each) => ({ ...each, what: `${name}: ${each.what}`, fix })));
      if (found.length > 0 || !mustBeSettled || serviceProgress(state).phase === "ready") continue;
      problems.push(problem("AGENT_CONFINEMENT", {
        what: `Cannot confine namespace "${namespace}"`,
        why: `Service "${name}" is not ready, so instances of an earlier template may still run`,
        fix: message("Wait for the service, or see: ", suggest(`why ${name}`)),
      }));
    }
    return problems;
  }
}

function viewOf(
  namespace: string,
  spec: ConfinementSpec | undefined,
  problems: readonly Problem[],
): ConfinementView {
  const backupPlaces = spec?.backupPlaces.map(withoutLogin) ?? [];
  return { namespace, stage: "unconfined", ...noGrants, ...spec, backupPlaces, problems };
}
