/** Checks the reservations of a namespace's services against its quotas. */
import {
  formatBytes,
  formatServiceRef,
  message,
  type Problem,
  problem,
  suggest,
} from "../../../base/mod.ts";
import type { Clout } from "../../../clout/mod.ts";
import { type Instance, isProgram, requestsOf } from "../../../plan/mod.ts";
import type { Quotas, Store } from "../../../store/mod.ts";
import type { ValidatedDraft } from "../../engine/deploy_hooks.ts";
import { instancesOf } from "../../services/state/service_state.ts";

type Amounts = Required<Quotas>;

const holdersMax = 5;
const resources = {
  memoryBytes: { name: "memory", format: formatBytes },
  cpus: { name: "CPU", format: (cpus: number): string => `${+cpus.toFixed(2)} CPUs` },
  tasks: { name: "task", format: (tasks: number): string => `${tasks} tasks` },
} as const;

/** Each program reserves one task. The extra replica of a start-first update is free, so that a full namespace can be updated. */
function reservationsOf({ vertexes }: Clout, instances: readonly Instance[]): Amounts {
  return total(instances.flatMap(({ surge, vertex: id, want }) => {
    const vertex = vertexes.get(id);
    return vertex && want !== "absent" && surge === undefined
      ? [{ ...requestsOf(vertex), tasks: Number(isProgram(vertex)) }]
      : [];
  }));
}

export function total(all: readonly Amounts[]): Amounts {
  const sum = (key: keyof Amounts): number =>
    +all.reduce((amount, each) => amount + each[key], 0).toFixed(6);
  return { memoryBytes: sum("memoryBytes"), cpus: sum("cpus"), tasks: sum("tasks") };
}

/** Returns the reservations by service name. */
export async function readReservations(
  store: Store,
  namespace: string,
): Promise<Map<string, Amounts>> {
  const found = new Map<string, Amounts>();
  for (const ref of await store.services(namespace)) {
    const graph = await store.graph(ref).newest();
    if (graph) found.set(ref.service, reservationsOf(graph.spec.clout, instancesOf(graph)));
  }
  return found;
}

/** Refuses only growth, so that a namespace above its quota can still fail over, be updated and shrink. */
export async function quotaProblems(
  store: Store,
  quotas: Quotas,
  { clout, instances = [], state }: ValidatedDraft,
): Promise<Problem[]> {
  const { graph, ref } = state;
  const wanted = reservationsOf(clout, instances);
  const before = graph ? reservationsOf(graph.spec.clout, state.instances) : total([]);
  const growing = (["memoryBytes", "cpus", "tasks"] as const).filter((key) =>
    quotas[key] !== undefined && wanted[key] > before[key]
  );
  if (growing.length === 0) return [];
  const others = await readReservations(store, ref.namespace);
  others.delete(ref.service);
  return growing.filter((key) => total([wanted, ...others.values()])[key] > quotas[key]!).map(
    (key) => {
      const { name, format } = resources[key];
      const holders = [...others].filter(([, each]) => each[key] > 0).sort(([, a], [, b]) =>
        b[key] - a[key]
      )
        .slice(0, holdersMax).map(([service, each]) => `${service} (${format(each[key])})`);
      const held = `. Other services reserve ${format(total([...others.values()])[key])}: ${
        holders.join(", ")
      }`;
      return problem("PLAN_QUOTA", {
        what: `Service "${formatServiceRef(ref)}" would exceed the ${name} quota of its namespace`,
        why: `It would reserve ${format(wanted[key])}, and the quota is ${format(quotas[key]!)}${
          holders.length > 0 ? held : ""
        }`,
        fix: message(
          "Reserve less, delete another service, or ask an administrator for a larger quota. See: ",
          suggest(`namespace show ${ref.namespace}`),
        ),
      });
    },
  );
}
