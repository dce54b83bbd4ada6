/** Adds the images that came with a template to its graph, and checks that hosts can use the graph's folders. */
import {
  folderType,
  hasCapability,
  olderAgentProblem,
  type Outcome,
  type Problem,
  problem,
} from "../../../base/mod.ts";
import { type Artifact, type Clout, imageSourceOf, type Vertex } from "../../../clout/mod.ts";
import { type Instance, kernelArchitecture } from "../../../plan/mod.ts";
import { sha256, type Store } from "../../../store/mod.ts";
import { indexKeyOf, isFolder } from "../../services/items/artifact_names.ts";
import type { ArtifactIndex } from "../../services/items/snapshots.ts";
import { folderIndexOf } from "../../services/packages/folder_index.ts";
import type { PackageFiles } from "../../services/packages/upload.ts";

/** Gives each node its packed image as the artifact `image`, which takes precedence over a pull or a build. */
export function withPackedImages(clout: Clout, files: PackageFiles): Outcome<Clout> {
  const { images } = folderIndexOf(files);
  if (images === undefined) return { value: clout, problems: [] };
  const outdated = new Set<string>();
  const vertexes = [...clout.vertexes].map(([id, vertex]): [string, Vertex] => {
    if (!Object.hasOwn(images, vertex.name)) return [id, vertex];
    const source = sha256(imageSourceOf(vertex));
    const image = images[vertex.name].find((each) => each.source === source);
    if (image === undefined) {
      outdated.add(vertex.name);
      return [id, vertex];
    }
    const properties = new Map([["architecture", image.architecture]]);
    const artifact: Artifact = { types: [folderType], file: image.folder, properties };
    return [id, { ...vertex, artifacts: new Map([...vertex.artifacts, ["image", artifact]]) }];
  });
  const problems = [...outdated].map((subject) =>
    problem("AGENT_PACKED_IMAGE", {
      severity: "warning",
      what: `The image that came with the template is not used for "${subject}"`,
      where: { subject },
      why: "The inputs select another image, so hosts must pull or build that image",
      fix: "To send that image, deploy from the source with these inputs and --with-images",
    })
  );
  return { value: { ...clout, vertexes: new Map(vertexes) }, problems };
}

/**
 * Reports folders that the package lacks, and hosts that cannot use the folders of their instances. Placement never chooses such
 * a host, but an instance may remain on a host that is down.
 */
export async function folderProblems(
  store: Store,
  { clout, artifacts }: { readonly clout: Clout; readonly artifacts: ArtifactIndex },
  instances: readonly Instance[],
): Promise<Problem[]> {
  const problems = new Map<string, Problem>();
  const add = (found: Problem): void => void problems.set(found.what, found);
  for (const { vertex: id, host, want } of instances) {
    const vertex = want === "absent" ? undefined : clout.vertexes.get(id);
    const folders = [...vertex?.artifacts ?? []].filter(([, each]) => isFolder(each));
    const spec = folders.length > 0 ? await store.host(host).read() : undefined;
    if (vertex === undefined || spec === undefined) continue;
    const what = `Cannot run "${vertex.name}" on host "${spec.name}"`;
    const where = { host: spec.name, subject: vertex.name };
    if (!hasCapability(spec, "folders")) {
      add(olderAgentProblem(spec, "folders", { what, where }));
      continue;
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
