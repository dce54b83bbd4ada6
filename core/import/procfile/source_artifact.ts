/** Builds the `SourceFolder` artifact, and the `Package` nodes that the artifact needs. */
import { joinPath, relativePath } from "../../base/mod.ts";
import type { Writable } from "../../yaml/mod.ts";
import {
  type Draft,
  encodingOf,
  type ImportFiles,
  literal,
  type SourceLine,
} from "../draft/mod.ts";
import { existing, lockFiles, proposeBuilds, type Source } from "./build_proposals.ts";

export interface SourceArtifact {
  readonly artifact: Writable;
  /** The variables that every process needs. */
  readonly variables: Readonly<Record<string, string>>;
}

/** `folder` is the source folder as the user named it, and `templateFolder` is absolute. */
export async function addSourceArtifact(
  files: ImportFiles,
  draft: Draft,
  { folder, templateFolder, at }: Record<"folder" | "templateFolder", string> & { at: SourceLine },
): Promise<SourceArtifact> {
  const source = sourceIn(files, folder);
  const proposals = await proposeBuilds(source);
  const place = ["node_templates"];
  if (proposals.length === 0) {
    draft.addNote("decide", {
      at,
      place,
      key: "no-build",
      what: `no build command is proposed, because the folder has none of ${lockFiles.join(", ")}`,
      fix: 'If the program needs a build, give "source" the property "install" or "build"',
    });
  }
  for (const item of await existing(source, proposals.flatMap((each) => each.versionFiles))) {
    const what = "is ignored: the language's version is that of the host's distribution";
    const at = { file: joinPath(folder, item), line: 1 };
    draft.addNote("differs", { at, place, key: "language-version", item, what });
  }
  const packages = proposals.flatMap((each) => Object.entries(each.packages)).map(
    ([name, names]) => {
      const node = draft.node(draft.freeName(name, `${name}-package`), "Package");
      node.properties.set("names", names);
      return node.name;
    },
  );
  if (packages.length > 0) {
    const remark = "In a confined namespace, remove the packages: the hosts must already have them";
    draft.remarks.push([["node_templates", packages[0]], remark]);
  }
  const inputs = proposals.flatMap(({ inputs = [] }) => inputs).map(literal);
  const properties = {
    install: scriptOf(proposals.flatMap(({ install, inputs }) => inputs ? install : [])),
    install_inputs: inputs.length > 0 ? inputs : undefined,
    build: scriptOf(
      proposals.flatMap(({ install, inputs, build = [] }) => [inputs ? [] : install, build].flat()),
    ),
    packages,
  };
  // `relativePath` expects the path of a file.
  const file = relativePath(templateFolder, files.absolute(joinPath(folder, "file")))
    .replace(/\/?file$/, "") || ".";
  return {
    artifact: {
      type: "SourceFolder",
      file,
      properties: proposals.length > 0 ? properties : undefined,
    },
    variables: Object.assign({}, ...proposals.map(({ variables }) => variables)),
  };
}

function scriptOf(lines: readonly string[]): string | undefined {
  return lines.length > 1 ? `${lines.join("\n")}\n` : lines[0];
}

/** A lock file may exceed the size limit of an imported file, and is only searched for ASCII text. */
function sourceIn(files: ImportFiles, folder: string): Source {
  return {
    has: async (path) => await files.kind(joinPath(folder, path)) !== undefined,
    async text(path) {
      const bytes = await files.read(joinPath(folder, path)) ?? new Uint8Array();
      return new TextDecoder(encodingOf(bytes)).decode(bytes).replaceAll(/\r\n?/g, "\n");
    },
  };
}
