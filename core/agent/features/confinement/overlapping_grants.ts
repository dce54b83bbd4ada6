/** Warns about grants with which one team could take the ports, backups or sites of another namespace. */
import { type Problem, problem } from "../../../base/mod.ts";
import { sitesIn } from "../../../plan/mod.ts";
import type { ConfinementGrants, Store } from "../../../store/mod.ts";
import { readConfinement } from "./read_confinement.ts";
import { coversName } from "./value_checks.ts";

export async function overlapWarnings(
  store: Store,
  namespace: string,
  own: ConfinementGrants,
): Promise<Problem[]> {
  const problems: Problem[] = [];
  for (
    const other of new Set([
      ...await store.namespaces(),
      ...await store.maintenance.confinedNamespaces(),
    ])
  ) {
    if (other === namespace) continue;
    const { backupPlaces = [], certificateNames = [], ports } =
      await readConfinement(store, other) ?? {};
    const names = [
      ...certificateNames,
      ...own.certificateNames.length > 0 ? await siteNames(store, other) : [],
    ];
    const [from, to] = ports && own.ports
      ? [Math.max(ports.from, own.ports.from), Math.min(ports.to, own.ports.to)]
      : [1, 0];
    const shared = [
      ...from <= to ? [`the ports ${from}-${to}`] : [],
      ...backupPlaces.some((each) => own.backupPlaces.includes(each)) ? ["a backup place"] : [],
      ...new Set(
        names.filter((name) =>
          own.certificateNames.some((each) => coversName(each, name) || coversName(name, each))
        ),
      ),
    ];
    if (shared.length === 0) continue;
    problems.push(problem("AGENT_CONFINEMENT", {
      severity: "warning",
      what: `The grants overlap with namespace "${other}"`,
      why: `Both namespaces can use ${shared.join(", ")}`,
      fix: "Unless one team owns both namespaces, repeat the command with other grants",
    }));
  }
  return problems;
}

async function siteNames(store: Store, namespace: string): Promise<string[]> {
  const graphs = await Promise.all(
    (await store.services(namespace)).map((ref) => store.graph(ref).listed()),
  );
  return graphs.flatMap((graph) => graph ? sitesIn(graph.spec.clout).map(({ name }) => name) : []);
}
