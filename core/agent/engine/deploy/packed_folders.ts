/** Adds the images that came with a template to its graph. */
import { folderType, type Outcome, problem } from "../../../base/mod.ts";
import { type Artifact, type Clout, imageSourceOf, type Vertex } from "../../../clout/mod.ts";
import { sha256 } from "../../../store/mod.ts";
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
