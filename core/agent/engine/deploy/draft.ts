import {
  fail,
  formatServiceRef,
  hasErrors,
  isDnsLabel,
  type JsonObject,
  message,
  type Problem,
  type Redactor,
  type ServiceRef,
  suggest,
} from "../../../base/mod.ts";
import type { Clout } from "../../../clout/mod.ts";
import {
  clockChangeProblems,
  type HostPlan,
  hostZone,
  ineffectiveScaleProblems,
  type ServicePlan,
} from "../../../plan/mod.ts";
import type { PackageRef, ServiceSpec } from "../../../store/mod.ts";
import type { ArtifactIndex } from "../../services/items/snapshots.ts";
import type { PluginResolver } from "../../services/packages/plugin_resolver.ts";
import type { PackageFiles } from "../../services/packages/upload.ts";
import { usedPlugins, withPluginsOfNewTypes } from "../../services/packages/used_plugins.ts";
import { withJobSecrets } from "../../services/state/job_secrets.ts";
import { inputRedactor } from "../../services/state/secret_inputs.ts";
import { readServiceState, type ServiceState } from "../../services/state/service_state.ts";
import { commonProfilePins, pinnedRequest } from "../../services/state/package_pins.ts";
import type { EngineContext } from "../engine_context.ts";
import { childServiceWarnings } from "./child_services.ts";
import { type Compiled, compileRequest, type TemplateRequest } from "./compile_request.ts";
import { requestedTemplate, storedTemplate, type TemplateSource } from "./find_template.ts";
import { withPackageFiles } from "./package_files.ts";
import { compileWithProposedInputs } from "./proposed_inputs.ts";
import type { PlacementChange, PlacementRequest } from "./placement.ts";
import { plannedJobSecrets, type PlannedSecrets, planSecrets } from "./request_secrets.ts";
import type { DeployRequest } from "./requests.ts";
import { isSameGraph } from "./same_graph.ts";
import { type PlacedDraft, planUpdate } from "./start_first.ts";
import { withUpgradeHint } from "./upgrade_hint.ts";
import { hostPlans } from "./host_plans.ts";
import { placeGraph } from "./place_graph.ts";
import { hasSameSources, type RequestSettings, settingsOf } from "./request_settings.ts";
import { validateDraft } from "./validate_draft.ts";
import { accountSecrets, requireCreatedAccounts } from "./accounts.ts";

/** A planned deploy that has not been written yet. */
export interface Draft extends Omit<Compiled, "pins">, Pick<PlacedDraft, "restarting"> {
  readonly state: ServiceState;
  readonly template: PackageRef & { readonly entry: string };
  /** Template files that came with the request and must be stored first. */
  readonly upload?: PackageFiles;
  readonly inputs: JsonObject;
  /** The effects of the secrets that came with the request. */
  readonly secrets?: PlannedSecrets;
  /** The rest of the request, other than the template and inputs. */
  readonly settings: RequestSettings;
  readonly resolver: PluginResolver;
  readonly service: ServicePlan;
  readonly hosts: readonly HostPlan[];
  /** Hides the secret inputs of this request and of earlier requests. */
  readonly redactor: Redactor;
}

type DraftParts = Omit<Draft, "clout" | "service" | "hosts" | "problems" | "redactor">;

/** A draft before placement. `graph` is absent if the template has errors. */
export interface PreparedDraft {
  readonly parts: DraftParts;
  readonly graph?: PlacementRequest;
  readonly problems: readonly Problem[];
}

/** A change to a deployed service. `spec` replaces the service's request. */
export interface ServiceChange extends
  Omit<
    PlacementChange,
    "scale" | "isAsBefore" | "surges" | "replaced" | "promoted" | "onHold" | "spread"
  > {
  readonly updateAction?: PlacementRequest["updateAction"];
  readonly spec?: ServiceSpec;
  /** The secrets that a rollback restores. */
  readonly secrets?: PlannedSecrets;
  /** Inputs that instances have set keep their values, even if `spec` has other values. */
  readonly keepsProposedInputs?: boolean;
  readonly suppose?: PlacementRequest["suppose"];
  /** Only the hosts that receive instances check their steps, so that no other host delays or blocks the recovery. */
  readonly isFailover?: boolean;
}

interface DraftPurpose extends Pick<ServiceChange, "isFailover"> {
  readonly isRequested?: boolean;
}

export interface DraftBasis {
  readonly state?: ServiceState;
  /** The stored package to use, instead of resolving the request's template. */
  readonly source?: TemplateSource["ref"];
  /** Keeps the service's plugins, profiles and substituting templates, instead of taking their current versions. */
  readonly keepsVersions?: boolean;
}

/**
 * Plans a deploy, from the template to the steps of each host, without writing anything.
 *
 * Template, placement and host problems are returned in the draft. Errors that prevent any planning are thrown.
 */
export class Drafter {
  readonly #context: EngineContext;
  readonly #isFresh: boolean;

  /** With `isFresh`, hosts plan as if they had no resources of the service yet. */
  constructor(context: EngineContext, options: { readonly isFresh?: boolean } = {}) {
    this.#context = context;
    this.#isFresh = options.isFresh ?? false;
  }

  async draft(request: DeployRequest, known: DraftBasis = {}): Promise<Draft> {
    return await this.#finish(await this.prepare(request, known), { isRequested: true });
  }

  /** Resolves and compiles the requested template. Does not place instances. */
  async prepare(request: DeployRequest, known: DraftBasis = {}): Promise<PreparedDraft> {
    const { catalog, membership, snapshots, store } = this.#context;
    checkRef(request.ref);
    const state = known.state ??
      await readServiceState(store, request.ref, membership, "newest");
    if (request.update && state.graph === undefined) {
      fail("AGENT_SERVICE_UNKNOWN", {
        what: `Cannot update service "${formatServiceRef(request.ref)}"`,
        why: "There is no such service",
        fix: message(
          "Deploy the service first: ",
          suggest(`service deploy ${formatServiceRef(request.ref)} TEMPLATE`),
        ),
      });
    }
    const { namespace } = request.ref;
    const isDeploy = request.template !== undefined;
    const isScaling = request.scale && !isDeploy && !request.inputs;
    const kept = isScaling || known.keepsVersions ? pinnedRequest(state) : undefined;
    const [{ ref: template, files, upload }, current] = await Promise.all([
      known.source
        ? storedTemplate(store.packages, known.source)
        : requestedTemplate(store.packages, request, state),
      catalog.current(namespace, state.asked?.spec.plugins),
    ]);
    const available = kept ? await catalog.pinned(namespace, kept.plugins) : current;
    const { entry } = template;
    // An update, or a request without a template, inherits earlier inputs and instance counts, but not update settings.
    const inherited = !request.template || request.update ? state.asked?.spec : undefined;
    const given = { ...inherited?.inputs, ...request.inputs };
    const scale = { ...inherited?.scale, ...request.scale };
    const rebuilt = request.rebuild
      ? (state.asked?.generation ?? 0) + 1
      : state.asked?.spec.rebuilt;
    const update = request.turns ?? request.update;
    const compile = (inputs: JsonObject) =>
      this.#compile({ state, template, resolver: available }, {
        files,
        entry,
        inputs,
        rebuilt,
        isDeploy,
        kept,
      });
    const { inputs, ...compiled } = await compileWithProposedInputs(
      state.asked?.spec,
      { given },
      compile,
    );
    const { secrets, jobSecrets } = compiled.clout
      ? await this.#planSecrets(request, state, compiled.clout, Boolean(isScaling))
      : {};
    const { clout, comparable, profiles, pins } = withSecretVersions(compiled, jobSecrets);
    const resolver = clout === undefined
      ? available
      : kept
      ? withPluginsOfNewTypes(available, current, state, clout)
      : usedPlugins(available, state, clout, catalog.builtIn);
    const settings = {
      ...(Object.keys(scale).length > 0 && { scale }),
      ...(rebuilt && { rebuilt }),
      ...(update && { update }),
      ...pins,
      ...(jobSecrets && { jobSecrets }),
    };
    const parts = { state, template, upload, inputs, settings, resolver, comparable, profiles };
    const warnings = request.template && !known.source ? childServiceWarnings(state) : [];
    const problems = [...compiled.problems, ...warnings];
    if (clout === undefined) {
      return { parts, problems: await withUpgradeHint(this.#context, { problems, profiles }) };
    }
    // `apply` and a parent service repeat the stored counts, which must remain valid.
    const newCounts = Object.entries(request.scale ?? {})
      .filter(([node, count]) => isScaling || state.asked?.spec.scale?.[node] !== count);
    const ineffective = ineffectiveScaleProblems(clout, Object.fromEntries(newCounts));
    if (ineffective.length > 0) return { parts, problems: [...problems, ...ineffective] };
    const templateArtifacts = snapshots.indexOf(template, files);
    const isAsBefore = hasSameSources(state, {
      template,
      inputs,
      plugins: resolver.pins,
      ...settings,
      // A pin that an older request lacks is no change by itself.
      ...(pins?.profiles && state.graph &&
        isSameGraph(comparable ?? clout, state.graph.spec.clout) &&
        { profiles: commonProfilePins(pins.profiles, pinnedRequest(state)?.profiles) }),
    });
    const change = { isAsBefore, restartReasons: secrets?.restarts };
    // A new version replaces a held update. Scaling, or repeating the same request, leaves the hold in place.
    const isNewVersion = !isAsBefore && (request.template ?? request.inputs) !== undefined;
    const updateAction = request.hold ? "hold" : isNewVersion ? "release" : undefined;
    const graph = {
      ...await this.#graph(parts, clout, templateArtifacts, change),
      updateAction,
      ...(updateAction === "release" && { release: { update } }),
    } as const;
    return await this.#unlessRefused({ parts: { ...parts, secrets }, problems, graph }, {
      isRequested: true,
    });
  }

  async #planSecrets(
    request: DeployRequest,
    state: ServiceState,
    clout: Clout,
    isScaling: boolean,
  ): Promise<Pick<Draft, "secrets"> & Pick<ServiceSpec, "jobSecrets">> {
    await requireCreatedAccounts(this.#context.store, state, clout);
    const values = { ...request.secrets, ...await accountSecrets(this.#context, state.ref, clout) };
    const secrets = request.secrets || Object.keys(values).length > 0
      ? await planSecrets(this.#context, state, values)
      : undefined;
    const jobSecrets = await plannedJobSecrets(this.#context, state, clout, { secrets, isScaling });
    return { secrets, jobSecrets };
  }

  /** Plans a change to a deployed service. Compiles only if the change has different packages or inputs. */
  async draftChange(
    state: ServiceState,
    { isFailover, ...change }: ServiceChange = {},
  ): Promise<Draft> {
    return await this.#finish(await this.prepareChange(state, change), { isFailover });
  }

  async prepareChange(state: ServiceState, redraft: ServiceChange = {}): Promise<PreparedDraft> {
    const { catalog, snapshots } = this.#context;
    const {
      spec = pinnedRequest(state)!,
      keepsProposedInputs,
      secrets,
      suppose,
      updateAction,
      ...change
    } = redraft;
    const { template, plugins, rebuilt } = spec;
    const pinned = await catalog.pinned(state.ref.namespace, plugins);
    const deployed = state.graph?.spec;
    const compile = async (inputs: JsonObject): Promise<Compiled> => {
      const { files } = await storedTemplate(this.#context.store.packages, template);
      const request = {
        files,
        entry: template.entry,
        inputs,
        rebuilt,
        // An older request may lack the pin of a profile. The deployed version is then nearer than the current version.
        kept: { ...spec, profiles: { ...pinnedRequest(state)?.profiles, ...spec.profiles } },
      };
      const compiled = await this.#compile({ state, template, resolver: pinned }, request);
      return withSecretVersions(compiled, spec.jobSecrets);
    };
    const keptFrom = keepsProposedInputs ? state.asked!.spec : undefined;
    const { clout, comparable, profiles, problems, inputs, pins } = hasSameSources(state, spec)
      ? {
        ...deployed!,
        comparable: deployed!.clout,
        problems: [],
        inputs: spec.inputs,
        pins: { substitutes: spec.substitutes, profiles: spec.profiles },
      }
      : await compileWithProposedInputs(keptFrom, { earlier: spec.inputs }, compile);
    const next = { ...spec, inputs, substitutes: pins?.substitutes, profiles: pins?.profiles };
    const isAsBefore = hasSameSources(state, next);
    const settings = settingsOf(next);
    const resolver = clout && !isAsBefore
      ? withPluginsOfNewTypes(pinned, await catalog.current(state.ref.namespace), state, clout)
      : pinned;
    const parts = { state, template, inputs, secrets, settings, resolver, comparable, profiles };
    if (clout === undefined) return { parts, problems };
    const templateArtifacts = await snapshots.artifactsOf(template);
    const graph = await this.#graph(parts, clout, templateArtifacts, {
      restartReasons: secrets?.restarts,
      ...change,
      isAsBefore,
    });
    const supposed = { ...graph, updateAction, ...(suppose && { suppose }) };
    return await this.#unlessRefused({ parts, problems, graph: supposed });
  }

  async #compile(
    { state, template, resolver }: Pick<DraftParts, "state" | "template" | "resolver">,
    request: TemplateRequest,
  ): Promise<Compiled> {
    const compiled = await compileRequest(this.#context, state.ref, request, state.graph?.spec);
    const { files } = request;
    return await withPackageFiles(this.#context, state, compiled, { template, files, resolver });
  }

  /** Drops a graph that a feature refuses, so that no plugin or host receives the graph. */
  async #unlessRefused(
    draft: Required<PreparedDraft>,
    purpose: DraftPurpose = {},
  ): Promise<PreparedDraft> {
    const { graph, parts: { secrets } } = draft;
    const found = await validateDraft(this.#context, { ...purpose, graph, secrets });
    const problems = [...draft.problems, ...found];
    return hasErrors(found) ? { parts: draft.parts, problems } : { ...draft, problems };
  }

  async #graph(
    { state, resolver, comparable, settings: { scale } }: DraftParts,
    clout: Clout,
    templateArtifacts: ArtifactIndex,
    change: PlacementChange,
  ): Promise<PlacementRequest> {
    const artifacts = await this.#context.snapshots.withSubstitutes(templateArtifacts, clout);
    return { state, resolver, comparable, clout, artifacts, change: { ...change, scale } };
  }

  /** Places the graph, and asks the hosts for their steps. */
  async #finish(
    { parts, problems: before, graph }: PreparedDraft,
    purpose: DraftPurpose,
  ): Promise<Draft> {
    const { store } = this.#context;
    const { state } = parts;
    const redactor = await inputRedactor(store, state, graph?.clout);
    if (graph === undefined) {
      const service = emptyPlan(state);
      return { ...parts, clout: undefined, service, hosts: [], problems: before, redactor };
    }
    const placed = await planUpdate(store, graph, (choice) => {
      const change = { ...graph.change, ...choice };
      return this.#placeAndAsk(
        { parts, problems: before, graph: { ...graph, change } },
        purpose,
      );
    });
    return { ...parts, ...placed, clout: graph.clout, redactor };
  }

  async #placeAndAsk(draft: Required<PreparedDraft>, purpose: DraftPurpose): Promise<PlacedDraft> {
    const { clock, snapshots } = this.#context;
    const { parts, graph, graph: { clout } } = draft;
    const service = await placeGraph(this.#context, graph);
    const remote = await snapshots.elsewhere({ ref: parts.state.ref, clout });
    const problems = [
      ...draft.problems,
      ...remote.problems,
      ...service.problems,
      ...await validateDraft(
        this.#context,
        { ...purpose, graph, secrets: parts.secrets },
        service.instances,
      ),
      ...clockChangeProblems(clout, clock.nowMs(), hostZone),
    ];
    // The end of an update starts nothing, so no host has steps to check.
    const asked = purpose.isFailover || graph.change.promoted ? destinationsOf(service) : undefined;
    const hosts = hasErrors(problems) ? [] : await hostPlans(this.#context, {
      parts,
      graph,
      instances: service.instances,
      isFresh: this.#isFresh,
    }, asked);
    const hostProblems = uniqueProblems(hosts.flatMap((each) => each.problems));
    return { service, hosts, problems: [...problems, ...hostProblems] };
  }
}

function withSecretVersions(compiled: Compiled, ids: ServiceSpec["jobSecrets"]): Compiled {
  const [clout, comparable] = [compiled.clout, compiled.comparable]
    .map((each) => each && withJobSecrets(each, ids));
  return { ...compiled, clout, comparable };
}

function destinationsOf({ changes }: ServicePlan): string[] {
  const arriving = changes.filter(({ change }) => change === "move" || change === "create");
  return [...new Set(arriving.map(({ host }) => host))];
}

/** Removes duplicates, because several hosts may report the same problem for a node. */
function uniqueProblems(problems: readonly Problem[]): readonly Problem[] {
  return [...new Map(problems.map((each) => [JSON.stringify(each), each])).values()];
}

function checkRef(ref: ServiceRef): void {
  for (const [what, name] of [["namespace", ref.namespace], ["service", ref.service]]) {
    if (isDnsLabel(name)) continue;
    fail("AGENT_NAME_INVALID", {
      what: `Invalid ${what} name "${name}"`,
      why: "The name becomes part of unit and file names",
      fix:
        `Use lower-case letters, digits and "-", at most 63, with a letter or digit at both ends`,
    });
  }
}

/** Returns a plan that changes no instance. */
export function emptyPlan(state: ServiceState): ServicePlan {
  const baseGeneration = state.graph?.generation ?? 0;
  return { ref: state.ref, baseGeneration, instances: state.instances, changes: [], problems: [] };
}
