import { fail } from "../../../base/mod.ts";
import type { Clout } from "../../../clout/mod.ts";
import { isRendered } from "../../services/items/artifact_names.ts";
import { moduleFilesIn } from "../../services/items/module_files.ts";
import type { PackageFiles } from "../../services/packages/upload.ts";

/**
 * Returns the text of the uploaded files that hosts need for planning, because the upload is not in shared storage yet.
 */
export function unstoredOf(clout: Clout, files: PackageFiles): { jinja?: Record<string, string> } {
  const jinja: Record<string, string> = { ...moduleFilesIn(clout, files) };
  const artifacts = [...clout.vertexes.values()].flatMap((each) => [...each.artifacts.values()]);
  for (const { file } of artifacts.filter(isRendered)) {
    const found = files.get(file);
    if (found?.large) {
      fail("PLATFORM_TEMPLATE", {
        what: `Cannot render "${file}"`,
        why: `It has ${found.large.sizeBytes} bytes, which is too large for a Jinja template`,
        fix: "If the file needs no rendering, use an artifact of type File",
      });
    }
    if (found) jinja[file] = new TextDecoder().decode(found.bytes);
  }
  return Object.keys(jinja).length > 0 ? { jinja } : {};
}
