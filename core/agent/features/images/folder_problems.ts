import { hasCapability, olderAgentProblem, type Problem, problem } from "../../../base/mod.ts";
import { kernelArchitecture } from "../../../plan/mod.ts";
import type { Store } from "../../../store/mod.ts";
import type { ValidatedDraft } from "../../engine/deploy_hooks.ts";
import { sourceIn } from "../../services/images/source_folders.ts";
import { indexKeyOf, isFolder } from "../../services/items/artifact_names.ts";

/**
 * Reports folders that the package lacks, and hosts that cannot use the folders of their instances. Placement never chooses such
 * a host, but an instance may remain on a host that is down.
 */
export async function folderProblems(
  store: Store,
  { clout, artifacts, instances = [] }: ValidatedDraft,
): Promise<Problem[]> {
  const problems = new Map<string, Problem>();
  const add = (found: Problem): void => void problems.set(found.what, found);
  for (const { vertex: id, host, want } of instances) {
    const vertex = want === "absent" ? undefined : clout.vertexes.get(id);
    const folders = [...vertex?.artifacts ?? []].filter(([, each]) => isFolder(each));
    const hasSecrets = vertex?.properties.has("build_secrets");
    const spec = folders.length > 0 || hasSecrets ? await store.host(host).read() : undefined;
    if (vertex === undefined || spec === undefined) continue;
    const what = `Cannot run "${vertex.name}" on host "${spec.name}"`;
    const where = { host: spec.name, subject: vertex.name };
    if (!hasCapability(spec, "folders")) {
      add(olderAgentProblem(spec, "folders", { what, where }));
      continue;
    }
    if (sourceIn(vertex.artifacts) && !hasCapability(spec, "source-folders")) {
      add(olderAgentProblem(spec, "source-folders", { what, where }));
    }
    if (hasSecrets && !hasCapability(spec, "builds")) {
      add(olderAgentProblem(spec, "builds", { what, where }));
    }
    for (const [name, artifact] of folders) {
      const [wanted, has] = [artifact.properties.get("architecture"), spec.facts.architecture];
      if (!artifacts.has(indexKeyOf(name, artifact))) {
        add(problem("AGENT_UPLOAD_INVALID", {
          what: `Cannot find the files of the artifact "${name}" of "${vertex.name}"`,
          why: 'The folder was not uploaded with the patterns that "exclude" has now',
          fix: 'Write "exclude" in the artifact itself, as a list of plain strings',
        }));
      } else if (
        name === "image" && typeof wanted === "string" && typeof has === "string" &&
        kernelArchitecture(wanted) !== has
      ) {
        add(problem("AGENT_PACKED_IMAGE", {
          what,
          where,
          why: `Its image is for ${kernelArchitecture(wanted)}, but the host is ${has}`,
          fix: "Take the image again with --platform, or restrict the node to matching hosts",
        }));
      }
    }
  }
  return [...problems.values()];
}
