/** The `doctor` checks that plugins contribute. */
import { formatServiceRef, messageOf, toProblem, upperFirst } from "../../../../base/mod.ts";
import {
  type HostRequirement,
  optional,
  readList,
  readMap,
  readOneOf,
  readText,
} from "../../../../plugin/mod.ts";
import { skipDamaged } from "../../../../store/mod.ts";
import type { EngineContext } from "../../../engine/engine_context.ts";
import type { DoctorFinding } from "../../../services/overview/views.ts";
import type { HostCheckPlugins } from "../../../services/packages/host_check_plugins.ts";
import { instancesOf } from "../../../services/state/service_state.ts";
import { failed, ok, problemMessage, warning } from "../../../services/overview/finding.ts";

type Parts = Pick<EngineContext, "host" | "processes" | "requirementChecker" | "store">;

type WantedInstance = { readonly name: string; readonly types: string[] };

/** Checks each plugin's requirements, and calls its verb `doctor` if it has one. A plugin that fails yields a warning. */
export async function examinePlugins(
  parts: Parts,
  plugins: HostCheckPlugins,
): Promise<DoctorFinding[]> {
  const wanted = await wantedInstances(parts);
  const findings: DoctorFinding[] = [];
  for (const plugin of await plugins.all()) {
    const { hostChecks, name, realises } = plugin.manifest;
    const instances = wanted.filter(({ types }) => types.some((t) => realises.nodes.includes(t)));
    const { basic, features } = await examineRequirements(
      parts,
      hostChecks?.requirements ?? [],
      instances,
    );
    if (basic.length > 0 || hostChecks?.doctor === undefined) {
      findings.push(...basic.length > 0 ? basic : features);
      continue;
    }
    const programs: Record<string, string> = {};
    for (const program of hostChecks.doctor.programs) {
      const path = await parts.processes.which(program);
      if (path !== undefined) programs[program] = path;
    }
    try {
      findings.push(...readFindings(await plugins.call(plugin, "doctor", { programs, instances })));
    } catch (error) {
      const found = toProblem(error, `run the checks of plugin "${name}"`);
      findings.push(warning(`plugin ${name}`, problemMessage(found), messageOf(found, "fix")));
    }
    findings.push(...features);
  }
  return findings;
}

/**
 * Reports a plugin's unmet requirements. `basic` has those that all its instances need, which are failures only if such
 * instances should run here. `features` has the optional requirements.
 */
async function examineRequirements(
  { requirementChecker }: Parts,
  requirements: readonly HostRequirement[],
  instances: readonly WantedInstance[],
): Promise<Record<"basic" | "features", DoctorFinding[]>> {
  const [basic, features]: DoctorFinding[][] = [[], []];
  const unmet = await requirementChecker.unmet(requirements, { namesFeature: false });
  for (const { id, why, fix } of unmet) {
    const { feature: check, isOptional } = requirements.find((each) => each.id === id)!;
    const names = instances.map(({ name }) => name).join(", ");
    (isOptional ? features : basic).push(
      isOptional || names === ""
        ? ok(check, `Unavailable, because ${why}: ${fix}`)
        : failed(check, `${upperFirst(why)}: ${names} cannot start`, upperFirst(fix)),
    );
  }
  return { basic, features };
}

/** Returns the instances that should run on this host. Skips unreadable services, which another check reports. */
async function wantedInstances({ host, store }: Parts): Promise<WantedInstance[]> {
  const found: WantedInstance[] = [];
  for (const ref of await store.services()) {
    const graph = await store.graph(ref).listed().catch(skipDamaged);
    for (const { id, host: on, vertex, want } of instancesOf(graph)) {
      const node = graph!.spec.clout.vertexes.get(vertex);
      if (on !== host || want !== "running" || !node) continue;
      found.push({ name: `${formatServiceRef(ref)}/${id}`, types: [...node.types] });
    }
  }
  return found;
}

function readFindings(data: unknown): DoctorFinding[] {
  return readList(readMap(data, "data").findings, "data.findings").map((each, index) => {
    const path = `data.findings[${index}]`;
    const map = readMap(each, path, ["check", "status", "message", "fix"]);
    const fix = optional(map.fix, `${path}.fix`, readText);
    return {
      check: readText(map.check, `${path}.check`),
      status: readOneOf(map.status, `${path}.status`, ["ok", "warning", "failed", "skipped"]),
      message: readText(map.message, `${path}.message`),
      ...(fix && { fix }),
    };
  });
}
