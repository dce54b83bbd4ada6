/**
 * Host planning. `HostPlanner` renders a service's files, asks plugins for each item's steps, and orders the steps
 * into a `HostPlan`. `PluginResults` avoids repeated plugin calls.
 */

import {
  type JsonObject,
  lowerFirst,
  message,
  type Problem,
  problem,
  ProblemError,
  sameJson,
  type ServiceRef,
  theTemplate,
  toProblem,
  type WaitReason,
} from "../../../base/mod.ts";
import {
  arrangeHostPlan,
  type HostPlan,
  type Instance,
  type keepData,
  type Wait,
} from "../../../plan/mod.ts";
import type { HostFacts, Item, ItemResponse, Verb } from "../../../plugin/mod.ts";
import type { BuiltItem, ServiceSnapshot } from "../../services/items/built_item.ts";
import { remoteDependencies } from "../../services/items/remote_dependencies.ts";
import { buildItems } from "../../services/items/items.ts";
import type { CommandCache, PluginInvoker } from "../../../plugin_host/mod.ts";
import type { PinnedPlugin, PluginResolver } from "../../services/packages/plugin_resolver.ts";
import { HookChain } from "../hook_chain.ts";
import type { PlanHooks, PlannedRemovals } from "../hooks.ts";
import { enterInstances } from "./enter_instances.ts";
import { handoversOn, withoutHeld } from "./handover_items.ts";
import type { PluginResponses } from "./plugin_responses.ts";
import type { PluginResults } from "./plugin_results.ts";
import {
  hasUnknownUsers,
  inUse,
  leavingPrograms,
  notReplaceable,
  releasedOf,
  replacedOf,
  waitingForOldPrograms,
} from "./released.ts";
import { type RenderedFiles, withTexts } from "./rendered_files.ts";
import { withRepeatedSetups } from "./repeated_setups.ts";
import { describeDrainWaits } from "./drain_descriptions.ts";
import { finishedRemovals } from "./finished_removals.ts";

/** Limits the rounds of attribute propagation, in case the items form a cycle. */
const predictionRoundsMax = 16;

/** A plugin's memory, its deadline and its commands' timeouts are limited per call, so one call has at most this many items. */
const itemsPerCallMax = 256;

/** If a check of the host has failed, each retry with a single item may last as long as the check's timeout. */
const slowRetriesMax = 4;

/** The retry interval for a plugin server that is unavailable. */
const pluginRetryMs = 3_000;
/** Cache options that store new responses and reuse stored responses. */
const cached = { keeps: true, takes: true };

/**
 * Builds the plan for one host by asking each item's plugin for its steps. It has no side effects, so the same code
 * produces the plans that are printed and the plans that are executed.
 */
export class HostPlanner {
  readonly #invoker: Pick<PluginInvoker, "call">;
  readonly #pluginResults: PluginResults | undefined;
  readonly hooks: HookChain<PlanHooks>;
  readonly #renderedFiles: RenderedFiles | undefined;
  /** Caches the items of each snapshot, because a reconcile pass requests them repeatedly. */
  readonly #built = new WeakMap<ServiceSnapshot, readonly BuiltItem[]>();

  constructor(
    invoker: Pick<PluginInvoker, "call">,
    readonly host: HostFacts,
    { pluginResults, renderedFiles, hooks = new HookChain() }: {
      readonly pluginResults?: PluginResults;
      readonly renderedFiles?: RenderedFiles;
      readonly hooks?: HookChain<PlanHooks>;
    } = {},
  ) {
    this.#invoker = invoker;
    this.#pluginResults = pluginResults;
    this.#renderedFiles = renderedFiles;
    this.hooks = hooks;
  }

  items(snapshot: ServiceSnapshot): readonly BuiltItem[] {
    const built = this.#built.get(snapshot) ?? buildItems(snapshot, this.host);
    this.#built.set(snapshot, built);
    return this.hooks.all.reduce(
      (items, hooks) => hooks.describeItems?.(items, snapshot.clout) ?? items,
      built,
    );
  }

  /**
   * Predicts the attributes that follow from placement and claims (verb `place`), and propagates them between items
   * until they are stable.
   */
  async predictAttributes(
    before: ServiceSnapshot,
    { settledOf }: Pick<CacheUse, "settledOf"> = {},
  ): Promise<{ snapshot: ServiceSnapshot; answers: PluginResponses }> {
    let snapshot = await this.#predictRemoteAttributes(before);
    const asked = new Map<string, Item>();
    const responses = new Map<string, ItemResponse>();
    const problems = new Map<string, Problem>();
    for (let round = 0; round < predictionRoundsMax; round++) {
      const items = this.items(snapshot).filter(({ item }) => item.want !== "absent");
      const changed = items.filter(({ item }) => {
        const hasChanged = !sameJson(asked.get(item.id), item);
        if (hasChanged) asked.set(item.id, item);
        return hasChanged;
      });
      if (changed.length === 0) break;
      const answers = await this.#askCached("place", snapshot, changed, { ...cached, settledOf });
      for (const [id, response] of answers.responses) responses.set(id, response);
      for (const [id, each] of answers.problems) problems.set(id, each);
      const attributes = mergeAttributes(snapshot.attributes, answers.responses);
      if (attributes === undefined) break;
      snapshot = { ...snapshot, attributes };
    }
    return { snapshot, answers: { responses, steps: [], problems } };
  }

  /** Adds the predicted attributes of the remote instances that local items are related to. */
  async #predictRemoteAttributes(snapshot: ServiceSnapshot): Promise<ServiceSnapshot> {
    const attributes = new Map(snapshot.attributes);
    for (const { host, items } of remoteDependencies(snapshot, this.host)) {
      const answers = await this.#askCached("place", snapshot, items, { ...cached, host });
      for (const [id, response] of answers.responses) attributes.set(id, response.attributes ?? {});
    }
    return { ...snapshot, attributes };
  }

  /**
   * Returns the steps that bring the host to the snapshot's desired state, except for the items in `held`. A draft
   * caches the plugin responses (`keeps`), and the reconcile pass that follows reuses them (`takes`).
   */
  async plan(
    snapshot: ServiceSnapshot,
    held: ReadonlyMap<string, WaitReason> = new Map(),
    use: CacheUse & {
      /** Whether an item is known to be down. */
      readonly isDown?: (item: string) => boolean;
      /** Whether an item is known to have never started. */
      readonly isUnstarted?: (item: string) => boolean;
    } = {},
  ): Promise<{ plan: HostPlan; items: readonly BuiltItem[]; answers: PluginResponses }> {
    const built = this.items(snapshot);
    const { items: rendered, texts } = await this.#renderedFiles?.render(built, snapshot) ??
      { items: built, texts: new Map() };
    let items = rendered;
    for (const hooks of this.hooks.all) items = await hooks.beforePlan?.(items, snapshot) ?? items;
    const later: HostPlan["later"][number][] = items.flatMap(({ item, waitsFor }) =>
      waitsFor === undefined ? [] : [{ item: item.id, code: "WAIT_VALUE", why: waitsFor }]
    );
    for (const { item } of items) {
      const reason = held.get(item.id);
      if (reason) later.push({ item: item.id, code: reason.code, why: reason.why });
    }
    for (const { item, leaving = [] } of items) {
      const hosts = leaving.map((host) => `"${host}"`).join(", ");
      const why = `the port will be closed to ${hosts} after the programs there have been updated`;
      if (hosts !== "") later.push({ item: item.id, code: "WAIT_USED", why });
    }
    const askable = items.filter((each) =>
      each.waitsFor === undefined && each.problem === undefined && !held.has(each.item.id)
    );
    const removals = askable.filter(({ item }) => item.want === "absent");
    const staying = askable.filter(({ item }) => item.want !== "absent");
    const moved = movedAway(removals.map(({ item }) => item.id), snapshot.instances);
    const here = snapshot.instances.filter(({ host }) => host === this.host.id);
    const resting = new Set(here.filter(({ rests }) => rests).map(({ id }) => id));
    const handovers = handoversOn(here);
    // A program that serves until its successor is ready delays no other item.
    const unserving = items.filter(({ item }) => !handovers.serving.has(item.id));
    const released = releasedOf(unserving, new Set([...moved, ...resting, ...handovers.first]));
    const finished = finishedRemovals(snapshot, removals, this.host.id);
    const unfinished = removals.filter(({ item }) => !finished.responses.has(item.id));
    const all = mergeResponses(
      finished,
      ...await Promise.all([
        this.#askCached("remove", snapshot, unfinished, use),
        this.#askCached("reconcile", snapshot, staying, use),
      ]),
    );
    const planned = new Set(
      askable.map(({ item }) => item.id).filter((id) =>
        !all.problems.has(id) && all.responses.get(id)?.again !== true
      ),
    );
    const isPlannedOrDown = (id: string) => planned.has(id) || use.isDown?.(id) === true;
    const used = inUse(released, isPlannedOrDown);
    const replaced = replacedOf(
      unserving,
      (id) => handovers.waiting.has(id) || !!use.isUnstarted?.(id),
    );
    const kept = replaced.programs.size > 0 ? notReplaceable(items, all.problems, held) : undefined;
    const waiting = new Map([
      ...[...waitingForOldPrograms(unserving, isPlannedOrDown)].filter(([id]) =>
        !handovers.first.has(id)
      ),
      ...[...used ? released.items : []].map((id) => [id, used!] as const),
      ...[...kept ? replaced.going : []].map((id) => [id, kept!] as const),
    ]);
    const answers = waiting.size > 0 ? withoutItems(all, waiting) : all;
    for (const [item, why] of waiting) if (!held.has(item)) later.push({ item, ...why });
    for (const [id, response] of answers.responses) {
      if (response.again !== undefined) {
        const why = response.why ?? "its plugin plans more steps after these steps have run";
        later.push({ item: id, code: "WAIT_PLUGIN", why });
      }
    }
    const requested = await withRepeatedSetups(
      withTexts(answers.steps, texts),
      items,
      planned,
      async (others) =>
        (await this.ask("reconcile", snapshot.resolver, others, { repeat: true })).steps,
    );
    const { steps, stays } = await this.keepData({
      ref: snapshot.ref,
      steps: await describeDrainWaits(requested, snapshot, this.host),
      items: items.map(({ item }) => item),
      moved,
      purged: new Set(here.filter(({ purges }) => purges).map(({ id }) => id)),
      purgedKept: new Set(here.filter(({ purgesKept }) => purgesKept).map(({ id }) => id)),
      resting,
    });
    const asked = askable.filter(({ item: { id } }) =>
      !answers.problems.has(id) && !waiting.has(id)
    );
    const enter = enterInstances(this, snapshot.resolver);
    const start = { asked, items, clout: snapshot.clout, enter };
    let wrapped = steps;
    for (const hooks of this.hooks.all) {
      wrapped = await hooks.wrapSteps?.(wrapped, start) ?? wrapped;
    }
    const obstacles = items.flatMap((each) => obstacleProblem(each, this.host.id));
    // A failed check does not refuse a deploy, because the agent repeats the check before it changes anything.
    const failures = [...new Set(answers.problems.values())].map((each): Problem =>
      each.code === "PLUGIN_CANNOT_CHECK" ? { ...each, severity: "warning" } : each
    );
    const problems = [...obstacles, ...failures];
    const unordered = {
      host: this.host.id,
      ref: snapshot.ref,
      steps: wrapped,
      ...(stays.length > 0 && { stays }),
      waits: withoutHeld(waitsOf(items), handovers, held),
      later,
      problems,
    };
    const plan = arrangeHostPlan(unordered, released, replaced, handovers);
    return { plan, items, answers: { ...answers, responses: asGone(answers.responses, resting) } };
  }

  /** Lets features rewrite removal steps, so that the data of services is kept. */
  async keepData(planned: PlannedRemovals): Promise<ReturnType<typeof keepData>> {
    return await this.hooks.first("protectData", planned) ?? { steps: planned.steps, stays: [] };
  }

  /** Calls the plugins through the response cache. */
  async #askCached(
    verb: Verb,
    { ref, resolver: { pins } }: Pick<ServiceSnapshot, "ref" | "resolver">,
    items: readonly BuiltItem[],
    { keeps, takes, commands, settledOf, host = this.host }: CacheUse & {
      readonly host?: HostFacts;
    },
  ): Promise<PluginResponses> {
    const pluginResults = this.#pluginResults;
    const ask = () => this.#askAll({ verb, pins, host, commands, settledOf }, items);
    if (pluginResults === undefined || items.length === 0) return await ask();
    const asked = items.map(({ item, plugin }) => [plugin.manifest.name, plugin.digest, item]);
    const query = [verb, pins, pluginResults.plugins.upgradeCount, host.id, asked];
    const known = takes ? pluginResults.find(ref, query) : undefined;
    if (known) return known;
    const answers = await ask();
    const isComplete = answers.problems.size === 0;
    if (keeps && isComplete) pluginResults.store(ref, query, answers, { isOnce: verb !== "place" });
    return answers;
  }

  /** Calls each plugin with its items, in order. */
  ask(
    verb: Verb,
    { pins }: Pick<PluginResolver, "pins">,
    items: readonly BuiltItem[],
    options?: JsonObject,
    caches: Pick<CacheUse, "commands" | "settledOf"> = {},
  ): Promise<PluginResponses> {
    return this.#askAll({ verb, pins, options, ...caches, host: this.host }, items);
  }

  async #askAll(
    { settledOf, ...query }: PluginQuery,
    items: readonly BuiltItem[],
  ): Promise<PluginResponses> {
    const settled = settledOf && this.#pluginResults?.settled(settledOf);
    if (settled) {
      return await settled.answer(query.verb, items, (rest) => this.#askAll(query, rest));
    }
    if (items.length > 0) await this.hooks.run("beforePluginCall");
    const groups = Map.groupBy(items, ({ plugin }) => plugin);
    const seen = items[0]?.seen;
    const calls = [...groups].map(([plugin, group]) =>
      this.#askInBatches(plugin, { ...query, seen }, group.map(({ item }) => item))
    );
    return mergeResponses(...await Promise.all(calls));
  }

  /**
   * Calls a plugin once for each batch of items. If the only batch fails, its items are retried one by one, so that a bad item blocks
   * no other item. With more batches, these retries would take too long.
   */
  async #askInBatches(
    plugin: PinnedPlugin,
    query: PluginQuery,
    items: readonly Item[],
  ): Promise<PluginResponses> {
    const ask = async (size: number): Promise<PluginResponses> => {
      const all: PluginResponses[] = [];
      for (let at = 0; at < items.length; at += size) {
        all.push(await this.#askOnce(plugin, query, items.slice(at, at + size)));
      }
      return mergeResponses(...all);
    };
    const answers = await ask(itemsPerCallMax);
    const isSlow = answers.problems.values().some(({ code }) => code === "PLUGIN_CANNOT_CHECK");
    const canRetry = items.length > 1 &&
      items.length <= (isSlow ? slowRetriesMax : itemsPerCallMax);
    return canRetry && answers.problems.size > 0 ? await ask(1) : answers;
  }

  async #askOnce(
    plugin: PinnedPlugin,
    query: PluginQuery,
    items: Item[],
  ): Promise<PluginResponses> {
    const { verb, pins, options, seen, host, commands } = query;
    try {
      const { response, steps } = await this.#invoker.call(
        { name: plugin.manifest.name, digest: plugin.digest },
        { verb, host, items, options, round: 0 },
        { pinned: pins, commands, ...(seen && { seen }) },
      );
      const responses = new Map(response.items.map((each) => [each.id, each]));
      return { responses, steps, problems: new Map() };
    } catch (error) {
      const canWait = verb !== "interact" && verb !== "logs" && verb !== "place";
      if (canWait && error instanceof ProblemError && error.problem.code === "PLUGIN_AWAY") {
        // The plugin server is unavailable, for example during its restart. The items keep their resources.
        const { why: cause = "", fix } = error.problem;
        const why = `It waits for plugin "${plugin.manifest.name}": ${lowerFirst(cause)}`;
        const pending = { phase: "pending", fix, again: { afterMs: pluginRetryMs }, why } as const;
        const responses = new Map(items.map(({ id, owned }) => [id, { id, owned, ...pending }]));
        return { responses, steps: [], problems: new Map() };
      }
      const found = toProblem(error, `ask plugin "${plugin.manifest.name}" to ${verb}`);
      const where = found.where ?? { host: host.id, subject: items[0]?.id };
      const problems = new Map(items.map(({ id }) => [id, { ...found, where }]));
      return { responses: new Map(), steps: [], problems };
    }
  }
}

/** Merges the responses' attributes into the known attributes. Returns `undefined` if nothing changes. */
function mergeAttributes(
  known: ServiceSnapshot["attributes"],
  responses: PluginResponses["responses"],
): ServiceSnapshot["attributes"] | undefined {
  const changed = [...responses].flatMap(([id, response]) => {
    const before = known.get(id);
    const after = { ...before, ...response.attributes };
    return before && sameJson(before, after) ? [] : [[id, after] as const];
  });
  return changed.length > 0 ? new Map([...known, ...changed]) : undefined;
}

interface CacheUse {
  readonly keeps?: boolean;
  readonly takes?: boolean;
  readonly commands?: CommandCache;
  /** The service whose settled responses are reused. */
  readonly settledOf?: ServiceRef;
}

interface PluginQuery extends Pick<CacheUse, "commands" | "settledOf"> {
  readonly verb: Verb;
  readonly pins: Readonly<Record<string, string>>;
  readonly host: HostFacts;
  readonly options?: JsonObject;
  readonly seen?: BuiltItem["seen"];
}

/** Returns the removed items that are wanted on another host. */
export function movedAway(
  removals: readonly string[],
  instances: readonly Instance[],
): ReadonlySet<string> {
  const wanted = new Set(instances.filter(({ want }) => want !== "absent").map(({ id }) => id));
  return new Set(removals.filter((id) => wanted.has(id)));
}

/**
 * Returns the ordering constraints: an item starts after its dependencies, and stops after its local and remote
 * dependents that also stop.
 */
export function waitsOf(items: readonly BuiltItem[]): Wait[] {
  const waits: Wait[] = [];
  const stopping = new Set(
    items.filter(({ item }) => item.want !== "running").map(({ item }) => item.id),
  );
  const dependents = new Map<string, string[]>();
  // A pod's client also waits for the members that make the pod healthy.
  const members = Map.groupBy(
    items.filter(({ item, pod }) => pod?.sharesCheck && item.want === "running"),
    ({ pod }) => pod!.id,
  );
  for (const { item, needs, pod } of items) {
    if (needs.length > 0 && !stopping.has(item.id)) {
      const serving = needs.flatMap((id) => id !== pod?.id && members.get(id) || []);
      waits.push({
        item: item.id,
        gate: "start",
        for: [...needs, ...serving.map(({ item }) => item.id)],
      });
    }
    for (const need of needs) {
      if (stopping.has(item.id)) dependents.set(need, [...dependents.get(need) ?? [], item.id]);
    }
  }
  const runners = leavingPrograms(items).map(({ item }) => item.id);
  for (const each of items.filter(hasUnknownUsers)) {
    const { id } = each.item;
    const needed = allNeeds(each, items);
    const users = runners.filter((runner) => !needed.has(runner));
    dependents.set(id, [...new Set([...dependents.get(id) ?? [], ...users])]);
  }
  for (const { item, remoteUsers } of items) {
    const before = [...dependents.get(item.id) ?? [], ...remoteUsers];
    if (stopping.has(item.id) && before.length > 0) {
      waits.push({ item: item.id, gate: "stop", for: before });
    }
  }
  return waits;
}

/** Returns an item's transitive dependencies. */
function allNeeds({ needs }: BuiltItem, items: readonly BuiltItem[]): ReadonlySet<string> {
  const found = new Set(needs);
  for (const id of found) {
    for (const need of items.find(({ item }) => item.id === id)?.needs ?? []) found.add(need);
  }
  return found;
}

function obstacleProblem(built: BuiltItem, host: string): Problem[] {
  if (built.problem === undefined) return [];
  return [problem("AGENT_VALUE_WRONG", {
    severity: built.mayPass ? "warning" : "error",
    what: `Cannot create instance "${built.item.id}" from its template`,
    where: { host, subject: built.item.id },
    why: built.problem,
    fix: message("Correct ", theTemplate, ", then deploy again"),
  })];
}

/** Reports resting items as absent, regardless of their plugin's response, because their resources stay in place. */
function asGone(
  responses: PluginResponses["responses"],
  resting: ReadonlySet<string>,
): PluginResponses["responses"] {
  if (resting.size === 0) return responses;
  return new Map([...responses].map(([id, response]) => [
    id,
    resting.has(id) ? { id, phase: "absent", owned: [] } : response,
  ]));
}

function withoutItems(
  answers: PluginResponses,
  items: ReadonlyMap<string, unknown>,
): PluginResponses {
  return {
    ...answers,
    responses: new Map([...answers.responses].filter(([id]) => !items.has(id))),
    steps: answers.steps.filter(({ item }) => !items.has(item)),
  };
}

function mergeResponses(...all: readonly PluginResponses[]): PluginResponses {
  return {
    responses: new Map(all.flatMap((each) => [...each.responses])),
    steps: all.flatMap((each) => [...each.steps]),
    problems: new Map(all.flatMap((each) => [...each.problems])),
  };
}
