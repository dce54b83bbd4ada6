import { fail } from "../../../base/mod.ts";
import type { Clout } from "../../../clout/mod.ts";
import { isRendered } from "../../services/items/artifact_names.ts";
import { moduleFilesIn } from "../../services/items/module_files.ts";
import type { PackageFiles } from "../../services/packages/upload.ts";

/** Returns what hosts need of a template's files for their plans, as their request has it. */
export function unstoredOf(clout: Clout, files: PackageFiles): { jinja?: Record<string, string> } {
  const jinja = { ...moduleFilesIn(clout, files), ...jinjaIn(clout, files) };
  return Object.keys(jinja).length > 0 ? { jinja } : {};
}

/** Returns the texts of the files that hosts have to render for their plans. */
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
