/**
 * Remembers that a service's ports, packages and networks need no steps. A release takes several passes, on the service's hosts and
 * on every front, and each would probe these resources again.
 *
 * Only a pass that continues earlier work reuses the responses. Programs and directories are observed in every pass.
 */
import { stableJson } from "../../../base/mod.ts";
import { type ItemResponse, passiveTypes, type Verb } from "../../../plugin/mod.ts";
import type { BuiltItem } from "../../services/items/built_item.ts";
import type { PluginResponses } from "./plugin_responses.ts";
import { sha256 } from "../../../store/mod.ts";

interface Entry {
  readonly isNetwork: boolean;
  readonly byVerb: Map<Verb, { readonly input: string; readonly response: ItemResponse }>;
}

export class SettledResponses {
  /** By the item's name, which is also the name of its unit. */
  readonly #entries = new Map<string, Entry>();

  /** Calls `ask` with the items that have no response for their current input. */
  async answer(
    verb: Verb,
    items: readonly BuiltItem[],
    ask: (items: readonly BuiltItem[]) => Promise<PluginResponses>,
  ): Promise<PluginResponses> {
    // If an entry is forgotten during the call, the response is stored in the discarded entry.
    const candidates = items.filter(isPassive).map((built) => ({
      id: built.item.id,
      input: sha256(stableJson([built.plugin.digest, built.item])),
      ...this.#entries.getOrInsert(built.item.name, {
        isNetwork: passiveTypeOf(built)?.isNetwork === true,
        byVerb: new Map(),
      }),
    }));
    const reused = new Map<string, ItemResponse>();
    for (const { byVerb, id, input } of candidates) {
      const known = byVerb.get(verb);
      if (known?.input === input) reused.set(id, known.response);
    }
    const answers = await ask(items.filter(({ item }) => !reused.has(item.id)));
    const changing = new Set(answers.steps.flatMap(({ besides = [], item }) => [item, ...besides]));
    for (const { byVerb, id, input } of candidates.filter(({ id }) => !reused.has(id))) {
      const response = answers.responses.get(id);
      const isSettled = response !== undefined && response.again === undefined &&
        !changing.has(id) &&
        (verb === "place" || response.phase === "ready");
      if (isSettled) byVerb.set(verb, { input, response });
      else if (verb !== "place") byVerb.clear();
    }
    return { ...answers, responses: new Map([...reused, ...answers.responses]) };
  }

  /** Forgets an item whose unit has changed, and the networks, which podman sets up for their running containers. */
  forget(name: string): void {
    for (const [key, { isNetwork }] of this.#entries) {
      if (isNetwork || key === name) this.#entries.delete(key);
    }
  }
}

function isPassive(built: BuiltItem): boolean {
  const { kind, properties, want } = built.item;
  // The plugin looks up the other hosts of a network, so they are not part of its input.
  const spansHosts = properties.overlay || properties.across_hosts;
  return kind === "instance" && want === "running" && !spansHosts &&
    passiveTypeOf(built) !== undefined;
}

export function passiveTypeOf(
  { item, plugin: { manifest } }: BuiltItem,
): typeof passiveTypes[number] | undefined {
  return passiveTypes.find(({ plugin, type }) =>
    plugin === manifest.name && item.types.includes(type)
  );
}
