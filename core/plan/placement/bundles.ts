import type { WantedInstance } from "../instances/instantiate.ts";
import type { GroupPolicy, Tie } from "../policies/placement_policies.ts";

/**
 * Groups instances into bundles that must share a host: an instance with its followers, and instances joined by a
 * strict Colocation policy.
 */
export class Bundles {
  readonly #of = new Map<string, WantedInstance[]>();
  readonly #strict: readonly GroupPolicy[];

  constructor(instances: readonly WantedInstance[], colocation: readonly GroupPolicy[]) {
    this.#strict = colocation.filter(({ strictness }) => strictness === "strict");
    for (const each of instances) {
      const leader = each.follows && this.#of.get(each.follows);
      if (leader) leader.push(each);
      this.#of.set(each.id, leader || [each]);
    }
    for (const policy of this.#strict) {
      for (const each of byIndex(policy, instances)) this.#join(each);
    }
  }

  /** All distinct bundles, in the order of their first members. */
  get all(): ReadonlySet<readonly WantedInstance[]> {
    return new Set(this.#of.values());
  }

  of(id: string): readonly WantedInstance[] {
    return this.#of.get(id)!;
  }

  /**
   * Returns the shortest chain of policies that ties two members of a bundle together. The chain is empty if one member
   * follows the other.
   */
  ties(from: WantedInstance, to: WantedInstance): readonly GroupPolicy[] {
    const left = new Set(this.of(from.id));
    left.delete(from);
    const ways: { readonly at: WantedInstance; readonly by: readonly GroupPolicy[] }[] = [
      { at: from, by: [] },
    ];
    for (const { at, by } of ways) {
      if (at === to) return [...new Set(by)];
      for (const other of left) {
        const tie = this.#tie(at, other);
        if (tie === undefined) continue;
        left.delete(other);
        ways.push({ at: other, by: tie === "follows" ? by : [...by, tie] });
      }
    }
    return [];
  }

  /** Returns the reason of the network or directory that ties most of a bundle's instances together. */
  tieOf(bundle: readonly WantedInstance[]): Tie | undefined {
    const ties = this.#strict.filter(({ tie }) => tie).map(({ templates, tie }) => ({
      tie,
      count: bundle.filter(({ vertex }) => templates.includes(vertex.name)).length,
    }));
    return ties.filter(({ count }) => count > 1).sort((a, b) => b.count - a.count)[0]?.tie;
  }

  #tie(a: WantedInstance, b: WantedInstance): GroupPolicy | "follows" | undefined {
    if (a.follows === b.id || b.follows === a.id) return "follows";
    return this.#strict.find((policy) =>
      groupOf(policy, a) === groupOf(policy, b) && policy.templates.includes(a.vertex.name) &&
      policy.templates.includes(b.vertex.name)
    );
  }

  #join([first, ...others]: readonly WantedInstance[]): void {
    for (const other of others) {
      const [bundle, joined] = [this.#of.get(first.id)!, this.#of.get(other.id)!];
      if (bundle === joined) continue;
      bundle.push(...joined);
      for (const each of joined) this.#of.set(each.id, bundle);
    }
  }
}

/**
 * Returns the groups of instances that a Colocation policy keeps together. Instances are grouped by index, or by host
 * for `each_host` nodes. If the policy stands for a single-host node, all its instances form one group.
 */
export function byIndex(
  policy: GroupPolicy,
  instances: readonly WantedInstance[],
): WantedInstance[][] {
  const groups = new Map<number | string, WantedInstance[]>();
  const byTemplate = Map.groupBy(instances, ({ vertex }) => vertex.name);
  for (const each of policy.templates.flatMap((template) => byTemplate.get(template) ?? [])) {
    const key = groupOf(policy, each);
    const group = groups.get(key);
    if (group) group.push(each);
    else groups.set(key, [each]);
  }
  return [...groups.values()];
}

function groupOf({ tie }: GroupPolicy, { index, home }: WantedInstance): number | string {
  return home ?? (tie ? 0 : index);
}
