/** The files that a generated node needs beside its template or compose file. */
import type { Node } from "../cases/model.ts";
import { fileTextOf, imageOf } from "./names.ts";

export function programFiles(id: string, node: Node): Record<string, string> {
  const { properties, revision = 0 } = node;
  return {
    ...properties.files !== undefined && { [`${id}.conf`]: fileTextOf(id, node) },
    ...properties.environment_files !== undefined &&
      { [`${id}.env`]: `LAW_REVISION=${revision}\n` },
    ...node.isBuilt && {
      [`${id}/Containerfile`]: `FROM ${imageOf(node)}\nCOPY built /built\n`,
      [`${id}/built`]: fileTextOf(id, node),
    },
  };
}
