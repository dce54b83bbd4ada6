import {
  joinMessages,
  type Message,
  message,
  policySetting,
  type Problem,
  problem,
  setting,
} from "../../base/mod.ts";
import { Bundles } from "../placement/bundles.ts";
import type { WantedInstance } from "../instances/instantiate.ts";
import type { HostInventory } from "../placement/inventory.ts";
import {
  formatPolicy,
  type GroupPolicy,
  type NamedPolicy,
  type PlacementPolicies,
  type SelectorPolicy,
  whereOf,
} from "./placement_policies.ts";

export interface ContradictionsInput {
  readonly instances: readonly WantedInstance[];
  readonly policies: PlacementPolicies;
  /** Used only to map host names to ids. */
  readonly hosts: readonly HostInventory[];
}

/** With more instances than this, the matching check is skipped and the placer detects any shortage of hosts. */
const matchedMax = 500;

const thesePolicies = setting("these policies", "these settings");

/** A strict anti-affinity rule: instances with different `sideOf` values must be on different hosts. */
interface AntiAffinityRule {
  readonly policy: GroupPolicy;
  readonly templates: readonly string[];
  readonly sideOf: (instance: WantedInstance) => string;
}

/** A policy's constraint on a host: the allowed host ids, or the allowed values of a label. */
interface HostConstraint {
  readonly policy: NamedPolicy;
  readonly values: ReadonlySet<string>;
}

/**
 * An instance or node that needs a host of its own. `hosts` lists the hosts that policies allow, and is absent if all
 * hosts are allowed.
 */
interface SeparatedMember {
  readonly name: string;
  readonly selectors: readonly SelectorPolicy[];
  readonly hosts?: ReadonlySet<string>;
}

/**
 * Finds strict policies of a service that contradict each other, so that no cluster could satisfy them. Each problem
 * names the policies and their positions.
 *
 * The check has no false positives. It misses some cases (ratios, combinations of many policies), which the placer then
 * reports per host.
 */
export function contradictions(input: ContradictionsInput): Problem[] {
  return new ContradictionFinder(input).find();
}

class ContradictionFinder {
  readonly #policies: PlacementPolicies;
  readonly #instances: readonly WantedInstance[];
  readonly #bundles: Bundles;
  readonly #idsOf: ReadonlyMap<string, readonly string[]>;
  readonly #problems = new Map<string, Problem>();

  constructor({ instances, policies, hosts }: ContradictionsInput) {
    this.#policies = policies;
    this.#instances = instances;
    this.#bundles = new Bundles(instances, policies.colocation);
    this.#idsOf = new Map(
      [...Map.groupBy(hosts, ({ id, name }) => name ?? id)]
        .map(([name, named]) => [name, named.map(({ id }) => id)]),
    );
  }

  find(): Problem[] {
    const rules = antiAffinityRules(this.#policies);
    const seen = new Set<string>();
    for (const bundle of this.#bundles.all) {
      for (const rule of rules) this.#checkColocatedButSeparated(bundle, rule);
      const templates = templatesOf(bundle).join("\n");
      if (!seen.has(templates)) this.#checkCommonHost(bundle);
      seen.add(templates);
    }
    for (const rule of rules) {
      const parts = this.#partsOf(rule);
      this.#checkHostCount(rule, parts);
      this.#checkNamedHosts(rule, parts);
    }
    return [...this.#problems.values()];
  }

  /** Reports instances that must share a host but must also be on different hosts. */
  #checkColocatedButSeparated(bundle: readonly WantedInstance[], rule: AntiAffinityRule): void {
    if (bundle.length < 2) return;
    const { policy, templates, sideOf } = rule;
    const [one, ...others] = bundle.filter(({ vertex }) => templates.includes(vertex.name));
    const other = others.find((each) => sideOf(each) !== sideOf(one));
    if (other === undefined) return;
    const ties = this.#bundles.ties(one, other);
    const node = ties.find(({ tie }) => tie)?.tie;
    const pair = `"${one.id}" and "${other.id}"`;
    const together = ties.length === 0
      ? `"${one.id}" is always on the host of "${other.id}", because one belongs to the other`
      : message(listed(ties), ` ${ties.length > 1 ? "keep" : "keeps"} ${pair} on one host`);
    this.#add([policy, ...ties], {
      why: message(
        together,
        ", and ",
        formatPolicy(policy),
        ` keeps them on different hosts${node ? `; ${node.why}` : ""}`,
      ),
      fix: ties.length === 0
        ? `Take "${one.vertex.name}" or "${other.vertex.name}" out of the targets of ` +
          `"${policy.name}", or give it the mode "preferred"`
        : node !== undefined
        ? message(`Give "${policy.name}" the mode "preferred", or `, node.fix)
        : message("Remove one of ", thesePolicies, ', or give one the mode "preferred"'),
    });
  }

  /** Reports a bundle whose policies have no host in common. */
  #checkCommonHost(bundle: readonly WantedInstance[]): void {
    const templates = templatesOf(bundle);
    const [who, where] = templates.length > 1
      ? [`${quoted(templates)}, which are on one host`, "leave them no host in common"]
      : [`"${templates[0]}"`, "leave it no host"];
    const selectors = this.#selectorsOf(bundle);
    const hosts = conflictingConstraints(
      selectors.flatMap((each) => this.#hostConstraint(each) ?? []),
    );
    const byLabel = Map.groupBy(
      labelConstraints(selectors, this.#policies, templates),
      ({ label }) => label,
    );
    for (const [label, constraints] of [["", hosts], ...labelsOf(byLabel)] as const) {
      if (constraints.length === 0) continue;
      const of = label === "" ? "host" : `label "${label}"`;
      const wants = constraints.map(({ policy, values }) =>
        message(
          formatPolicy(policy),
          ` wants ${of} ${quoted([...values].map((each) => this.#nameOf(each)), "or")}`,
        )
      );
      const tie = this.#bundles.tieOf(bundle);
      this.#add(constraints.map(({ policy }) => policy), {
        why: message(
          `For ${who}, `,
          joinMessages(wants, ", and "),
          `: they ${where}${tie ? `; ${tie.why}` : ""}`,
        ),
        fix: templates.length > 1
          ? message(
            "Give ",
            thesePolicies,
            " a host or value in common, or ",
            tie?.fix ?? "do not keep the nodes together",
          )
          : message("Remove one of ", thesePolicies, ", or give them a host or value in common"),
      });
    }
  }

  /** Reports more separated instances than the host `count` of a Placement policy allows. */
  #checkHostCount({ policy }: AntiAffinityRule, parts: readonly SeparatedMember[]): void {
    for (const selector of this.#policies.placement) {
      const of = parts.filter(({ selectors }) => selectors.includes(selector));
      if (selector.count === undefined || of.length <= selector.count) continue;
      const hosts = `${selector.count} host${selector.count > 1 ? "s" : ""}`;
      this.#add([policy, selector], {
        why: message(
          formatPolicy(policy),
          ` needs ${of.length} separate hosts (${namesOf(of)}), and `,
          formatPolicy(selector),
          ` allows ${hosts}`,
        ),
        fix:
          `Raise the count of "${selector.name}" to ${of.length} or more, reduce the number of ` +
          `instances, or give "${policy.name}" the mode "preferred"`,
      });
    }
  }

  /** Reports more separated instances than the number of hosts that Placement policies name. */
  #checkNamedHosts({ policy }: AntiAffinityRule, parts: readonly SeparatedMember[]): void {
    const bound = parts.filter(({ hosts }) => hosts !== undefined);
    // An instance with no allowed host is reported by a separate check.
    if (bound.length > matchedMax || bound.some(({ hosts }) => hosts!.size === 0)) return;
    const unmatched = unmatchableMembers(bound);
    if (unmatched.length === 0) return;
    const hosts = new Set(unmatched.flatMap((each) => [...each.hosts!]));
    const naming = [...new Set(unmatched.flatMap(({ selectors }) => selectors))]
      .filter((each) => each.hosts.length > 0);
    const names = [...hosts].slice(0, namesMax).map((host) => this.#nameOf(host));
    const others = hosts.size > namesMax ? ` and ${hosts.size - namesMax} more` : "";
    const allow = naming.length > 1 ? "allow" : "allows";
    this.#add([policy, ...naming], {
      why: message(
        formatPolicy(policy),
        ` needs ${unmatched.length} separate hosts (${namesOf(unmatched)}), and `,
        listed(naming),
        ` ${allow} host${hosts.size > 1 ? "s" : ""} ${quoted(names)}${others} only`,
      ),
      fix: `Let ${naming.length > 1 ? "one of them" : `"${naming[0].name}"`} name more hosts, ` +
        `reduce the number of instances, or give "${policy.name}" the mode "preferred"`,
    });
  }

  /**
   * Returns the members that a rule certainly separates. For a single template, these are all its instances. For
   * several templates, these are the instance with the fewest allowed hosts from each template.
   */
  #partsOf({ templates, sideOf }: AntiAffinityRule): SeparatedMember[] {
    const parts = new Map<string, SeparatedMember>();
    for (const each of this.#instances) {
      if (each.isOptional || !templates.includes(each.vertex.name)) continue;
      const selectors = this.#selectorsOf(this.#bundles.of(each.id));
      const constraints = selectors.flatMap((selector) =>
        this.#hostConstraint(selector)?.values ?? []
      );
      const hosts = constraints.reduce<ReadonlySet<string> | undefined>(
        (all, values) => all?.intersection(values) ?? values,
        undefined,
      );
      const side = sideOf(each);
      const known = parts.get(side);
      const size = (it: ReadonlySet<string> | undefined) => it?.size ?? Infinity;
      if (known && size(known.hosts) <= size(hosts)) continue;
      parts.set(side, { name: side, selectors, ...(hosts && { hosts }) });
    }
    return [...parts.values()];
  }

  #selectorsOf(bundle: readonly WantedInstance[]): SelectorPolicy[] {
    const templates = templatesOf(bundle);
    return this.#policies.placement.filter((selector) =>
      selector.templates.some((each) => templates.includes(each))
    );
  }

  /** Returns the hosts that a policy allows, with host names resolved to ids. */
  #hostConstraint(policy: SelectorPolicy): HostConstraint | undefined {
    if (policy.hosts.length === 0) return undefined;
    return {
      policy,
      values: new Set(policy.hosts.flatMap((host) => this.#idsOf.get(host) ?? host)),
    };
  }

  #nameOf(id: string): string {
    return [...this.#idsOf].find(([, ids]) => ids.includes(id))?.[0] ?? id;
  }

  /** Adds a problem, at most once per set of policies. */
  #add(policies: readonly NamedPolicy[], { why, fix }: { why: Message; fix: Message }): void {
    const names = policies.map(({ name }) => name);
    const key = names.toSorted().join("\n");
    if (this.#problems.has(key)) return;
    const [first, ...others] = names;
    this.#problems.set(
      key,
      problem("PLAN_POLICY", {
        what: others.length > 0
          ? message(
            "Cannot apply ",
            policySetting(first),
            " together with ",
            joinMessages(others.map((name) => policySetting(name, `"${name}"`)), " and "),
            ": they contradict each other",
          )
          : message(
            "Cannot apply ",
            policySetting(first),
            ": it separates nodes that belong together",
          ),
        where: whereOf(policies[0]),
        why,
        fix,
      }),
    );
  }
}

function antiAffinityRules({ separation, scattering }: PlacementPolicies): AntiAffinityRule[] {
  const isStrict = ({ strictness }: GroupPolicy) => strictness === "strict";
  return [
    ...separation.filter(isStrict).map((policy): AntiAffinityRule => ({
      policy,
      templates: policy.templates,
      sideOf: policy.templates.length === 1 ? ({ id }) => id : ({ vertex }) => vertex.name,
    })),
    ...scattering.filter(isStrict).flatMap((policy) =>
      policy.templates.map((template): AntiAffinityRule => ({
        policy,
        templates: [template],
        sideOf: ({ id }) => id,
      }))
    ),
  ];
}

/**
 * Returns the label constraints: the values that a Placement policy lists, and the values that have a share in a strict
 * Distribution policy.
 */
function labelConstraints(
  selectors: readonly SelectorPolicy[],
  { distribution }: PlacementPolicies,
  templates: readonly string[],
): (HostConstraint & { readonly label: string })[] {
  const chosen = selectors.flatMap((policy) =>
    [...policy.labels].filter(([, values]) => values.length > 0 && !values.includes("*"))
      .map(([label, values]) => ({ policy, label, values: new Set(values) }))
  );
  const shared = distribution
    .filter(({ strictness, ratio }) => strictness === "strict" && ratio.size > 0)
    .filter((policy) => policy.templates.some((each) => templates.includes(each)))
    .map((policy) => {
      const values = [...policy.ratio].filter(([, share]) => share > 0).map(([value]) => value);
      return { policy, label: policy.label, values: new Set(values) };
    });
  return [...chosen, ...shared];
}

function labelsOf(
  byLabel: ReadonlyMap<string, readonly HostConstraint[]>,
): [string, readonly HostConstraint[]][] {
  return [...byLabel].map(([label, constraints]) => [label, conflictingConstraints(constraints)]);
}

/**
 * Returns constraints that cannot be satisfied together: a conflicting pair if possible, otherwise all constraints.
 * Returns an empty list if the constraints are satisfiable.
 */
function conflictingConstraints(constraints: readonly HostConstraint[]): readonly HostConstraint[] {
  for (const [at, one] of constraints.entries()) {
    const other = constraints.slice(at + 1).find(({ values }) => values.isDisjointFrom(one.values));
    if (other) return [one, other];
  }
  if (constraints.length < 3) return [];
  const common = constraints.map(({ values }) => values).reduce((all, each) =>
    all.intersection(each)
  );
  return common.size === 0 ? constraints : [];
}

/**
 * Bipartite matching (Kuhn's algorithm): returns a subset of members that has fewer allowed hosts than members, or an
 * empty list if every member can get its own host. By Hall's theorem, exactly one of the two cases applies.
 */
function unmatchableMembers(parts: readonly SeparatedMember[]): readonly SeparatedMember[] {
  const holder = new Map<string, SeparatedMember>();
  for (const part of parts) {
    const tried = new Set<string>();
    if (!findHost(part, holder, tried)) {
      return parts.filter((each) =>
        each === part || [...tried].some((host) => holder.get(host) === each)
      );
    }
  }
  return [];
}

/** Searches for an augmenting path that gives the member a host. Every visited host is added to `tried`. */
function findHost(
  part: SeparatedMember,
  holder: Map<string, SeparatedMember>,
  tried: Set<string>,
): boolean {
  for (const host of part.hosts!) {
    if (tried.has(host)) continue;
    tried.add(host);
    const other = holder.get(host);
    if (other !== undefined && !findHost(other, holder, tried)) continue;
    holder.set(host, part);
    return true;
  }
  return false;
}

function templatesOf(bundle: readonly WantedInstance[]): string[] {
  return [...new Set(bundle.map(({ vertex }) => vertex.name))];
}

const namesMax = 5;

function namesOf(parts: readonly SeparatedMember[]): string {
  const more = parts.length > namesMax ? ` and ${parts.length - namesMax} more` : "";
  return parts.slice(0, namesMax).map(({ name }) => `"${name}"`).join(", ") + more;
}

function listed(policies: readonly NamedPolicy[]): Message {
  return joinMessages(policies.map((each) => formatPolicy(each)), " and ");
}

function quoted(words: Iterable<string>, by = "and"): string {
  return [...words].map((each) => `"${each}"`).join(` ${by} `);
}
