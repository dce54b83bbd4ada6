import {
  type Message,
  message,
  policySetting,
  type Problem,
  problem,
  suggest,
} from "../../base/mod.ts";
import type { CurrentService } from "../service/current_service.ts";
import { dataStaysOnHost } from "../service/data_problems.ts";
import type { WantedInstance } from "./instantiate.ts";
import { partsOfInstanceId } from "./names.ts";
import {
  formatPolicy,
  type NamedPolicy,
  type PlacementPolicies,
  whereOf,
} from "../policies/placement_policies.ts";

interface EachHostInput {
  readonly instances: readonly WantedInstance[];
  readonly policies: PlacementPolicies;
  /** The hosts that a user has chosen, by instance id. */
  readonly sentTo?: ReadonlyMap<string, string>;
  /** The instances for which another host is being sought. */
  readonly unbound?: ReadonlySet<string>;
}

/** Validates the policies and move requests for `each_host` nodes. */
export function eachHostProblems(
  { instances, policies, sentTo, unbound }: EachHostInput,
): Problem[] {
  const exclusive = new Set(
    instances.filter(({ vertex }) => vertex.properties.get("exclusive") === true)
      .map(({ vertex }) => vertex.name),
  );
  const refused = [...policies.eachHost].flatMap(([template, policy]) => {
    const reason = exclusive.has(template)
      ? {
        why:
          `"${template}" is exclusive, which applies only to instances that can fail over to another host`,
        fix: message(
          `Remove "exclusive" from "${template}", or "each_host" from `,
          policySetting(policy.name),
        ),
      }
      : whyNotOnEach(policies, template);
    return reason === undefined ? [] : [problem("PLAN_POLICY", {
      what: `Cannot run "${template}" on each host`,
      where: whereOf(policy),
      ...reason,
    })];
  });
  const names = new Set(instances.map(({ vertex }) => vertex.name));
  const nowhere = [...policies.eachHost].filter(([template]) =>
    !names.has(template) &&
    !policies.placement.some((each) => each.isOptional && each.templates.includes(template))
  );
  const sent = instances.filter(({ id, home }) =>
    home !== undefined && (unbound?.has(id) || (sentTo?.get(id) ?? home) !== home)
  );
  return [
    ...refused,
    ...nowhere.map(([template, policy]) =>
      problem("PLAN_POLICY", {
        severity: "warning",
        what: `"${template}" runs on no host`,
        where: whereOf(policy),
        why: message("No schedulable host matches ", formatPolicy(policy, "policy ")),
        fix: `Label or uncordon a host: "${template}" then starts there automatically`,
      })
    ),
    ...sent.map(({ id, vertex }) =>
      problem("PLAN_POLICY", {
        what: `Cannot move "${id}" to another host`,
        where: { subject: id },
        why: message(
          formatPolicy(policies.eachHost.get(vertex.name)!, "Policy "),
          " requires one instance on each host",
        ),
        fix: message("To free its host, drain it: ", suggest("host drain HOST")),
      })
    ),
  ];
}

function whyNotOnEach(
  { placement, distribution, colocation, eachHost }: PlacementPolicies,
  template: string,
): { readonly why: Message; readonly fix: Message } | undefined {
  const isOfIt = ({ templates }: NamedPolicy) => templates.includes(template);
  const few = placement.find((each) => isOfIt(each) && (each.count ?? each.ratio) !== undefined);
  if (few !== undefined) {
    return {
      why: message(formatPolicy(few, "Policy "), " allows only some of the hosts that match"),
      fix: `Remove "count" and "ratio" from it; to choose hosts, use "hosts" or "labels"`,
    };
  }
  const shared = distribution.find((each) => isOfIt(each) && each.strictness === "strict");
  if (shared !== undefined) {
    return {
      why: message(
        formatPolicy(shared, "Policy "),
        ` limits its instances for each value of "${shared.label}"`,
      ),
      fix: `Take "${template}" out of its targets, or give it the mode "preferred"`,
    };
  }
  const tie = colocation.find((each) =>
    isOfIt(each) && each.strictness === "strict" && each.templates.some((it) => !eachHost.has(it))
  );
  if (tie === undefined) return undefined;
  const other = tie.templates.find((each) => !eachHost.has(each))!;
  return {
    why: message(
      formatPolicy(tie),
      ` keeps it on one host with "${other}", which is not on each host${
        tie.tie ? `; ${tie.tie.why}` : ""
      }`,
    ),
    fix: tie.tie
      ? message(`Run "${other}" on each host too, or `, tie.tie.fix)
      : `Take "${template}" out of the targets of "${tie.name}", or give it the mode "preferred"`,
  };
}

/** Warns about data left on hosts that lose their replica of an `each_host` node, for example in a drain. */
export function dataLeftBehind(
  { instances, policies }: EachHostInput,
  { hosts, held, instances: before }: Pick<CurrentService, "hosts" | "held" | "instances">,
): Problem[] {
  const wanted = new Set(instances.map(({ vertex, home }) => `${vertex.id} ${home}`));
  return [...before.values()].flatMap(({ id, vertex, host }) => {
    const isGoing = policies.eachHost.has(partsOfInstanceId(id).node) &&
      !wanted.has(`${vertex} ${host}`);
    const known = hosts.get(host);
    return isGoing && known !== undefined && held.has(id) ? [dataStaysOnHost(id, known)] : [];
  });
}
