import { commonNamespace, fail, message, suggest } from "../../../base/mod.ts";
import type { Clout } from "../../../clout/mod.ts";
import type { PackageRef, Store } from "../../../store/mod.ts";
import { isRendered } from "../../services/items/artifact_names.ts";
import { moduleFilesIn } from "../../services/items/module_files.ts";
import { entryOf, type PackageFiles } from "../../services/packages/upload.ts";

/** A template's files, and the package that stores or will store them. */
export interface TemplateSource {
  readonly ref: PackageRef & { readonly entry: string };
  readonly files: PackageFiles;
  readonly upload?: PackageFiles;
}

/** Resolves the name of a registered template in the given namespace, then in the common namespace. */
export async function findTemplate(
  packages: Store["packages"],
  within: string,
  name: string,
): Promise<PackageRef> {
  for (const namespace of new Set([within, commonNamespace])) {
    const found = await packages.current({ namespace, kind: "template", name });
    if (found) return found;
  }
  fail("AGENT_PACKAGE_UNKNOWN", {
    what: `There is no template "${name}"`,
    fix: message(
      "Specify a folder or a file, or list the registered templates: ",
      suggest("template list"),
    ),
  });
}

export async function readTemplate(
  packages: Store["packages"],
  found: PackageRef,
): Promise<TemplateSource> {
  const files = await packages.files(found);
  const facts = (await packages.list(found.namespace, "template")).find((each) =>
    each.digest === found.digest && each.name === found.name
  )?.facts;
  const entry = entryOf(files, facts?.entry as string | undefined);
  return { ref: { ...found, entry }, files };
}

/**
 * Returns the text of the uploaded files that hosts need for planning, because the upload is not in shared storage yet.
 */
export function inlineUploadedFiles(
  clout: Clout,
  files: PackageFiles,
): { jinja?: Record<string, string> } {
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
