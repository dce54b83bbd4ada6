import { fail } from "../../../base/mod.ts";
import type { Clout } from "../../../clout/mod.ts";
import { isRendered } from "../../services/items/artifact_names.ts";
import { moduleFilesIn } from "../../services/items/module_files.ts";
import type { PackageFiles } from "../../services/packages/upload.ts";

/**
 * Returns the text of the uploaded files that hosts need for planning, because the upload is not in shared storage yet.
 */
export function unstoredOf(clout: Clout, files: PackageFiles): { jinja?: Record<string, string> } {
  const jinja = { ...moduleFilesIn(clout, files), ...jinjaIn(clout, files) };
  return Object.keys(jinja).length > 0 ? { jinja } : {};
}

/** Returns the text of the Jinja templates that the graph uses. */
function jinjaIn({ vertexes }: Clout, files: PackageFiles): Record<string, string> {
  const texts: Record<string, string> = {};
  for (const { artifacts } of vertexes.values()) {
    for (const artifact of artifacts.values()) {
      const found = isRendered(artifact) ? files.get(artifact.file) : undefined;
      if (found?.large) {
        fail("PLATFORM_TEMPLATE", {
          what: `Cannot render "${artifact.file}"`,
          why: `It has ${found.large.sizeBytes} bytes, which is too much for a Jinja file`,
          fix: "Use an artifact of type File for what is not to be rendered",
        });
      }
      if (found) texts[artifact.file] = new TextDecoder().decode(found.bytes);
    }
  }
  return texts;
}
