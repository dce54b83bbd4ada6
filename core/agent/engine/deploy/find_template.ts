import { commonNamespace, fail, formatServiceRef, message, suggest } from "../../../base/mod.ts";
import type { Clout } from "../../../clout/mod.ts";
import { packageDigest, type PackageRef, type Store } from "../../../store/mod.ts";
import { isRendered } from "../../services/items/artifact_names.ts";
import { moduleFilesIn } from "../../services/items/module_files.ts";
import { entryOf, type PackageFiles, readUpload } from "../../services/packages/upload.ts";
import type { ServiceState } from "../../services/state/service_state.ts";
import type { DeployRequest } from "./requests.ts";

/** A template's files, and the package that stores or will store them. */
export interface TemplateSource {
  readonly ref: PackageRef & { readonly entry: string };
  readonly files: PackageFiles;
  readonly upload?: PackageFiles;
}

/** Finds the template's files: in the upload, in the registry, or from the last deploy. */
export async function requestedTemplate(
  packages: Store["packages"],
  request: DeployRequest,
  state: ServiceState,
): Promise<TemplateSource> {
  const { ref, template } = request;
  if (template !== undefined && "upload" in template) {
    const upload = await readUpload(template.upload, packages);
    const where = { namespace: ref.namespace, kind: "template", name: ref.service } as const;
    const entry = entryOf(upload, template.upload.entry);
    return { ref: { ...where, digest: packageDigest(upload), entry }, files: upload, upload };
  }
  if (template === undefined) {
    const last = state.asked?.spec.template;
    if (last !== undefined) return await storedTemplate(packages, last);
    fail("AGENT_TEMPLATE_MISSING", {
      what: `Cannot deploy service "${formatServiceRef(ref)}" without a template`,
      why: "The service has not been deployed before, so there is no template to reuse",
      fix: "Specify a registered template, a folder or a file",
    });
  }
  const found = await findTemplate(packages, ref.namespace, template.name);
  return await readTemplate(packages, found);
}

export async function storedTemplate(
  packages: Store["packages"],
  ref: TemplateSource["ref"],
): Promise<TemplateSource> {
  return { ref, files: await packages.files(withoutEntry(ref)) };
}

export function withoutEntry({ namespace, kind, name, digest }: PackageRef): PackageRef {
  return { namespace, kind, name, digest };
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
