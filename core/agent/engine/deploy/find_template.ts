import { commonNamespace, fail } from "../../../base/mod.ts";
import type { PackageRef, Store } from "../../../store/mod.ts";
import { entryOf, type PackageFiles } from "../../services/packages/upload.ts";

/** A template's files, and the package that stores or will store them. */
export interface TemplateSource {
  readonly ref: PackageRef & { readonly entry: string };
  readonly files: PackageFiles;
  readonly upload?: PackageFiles;
}

type Packages = Pick<Store["packages"], "current" | "files" | "list">;

/** Resolves the name of a registered template in the given namespace, then in the common namespace. */
export async function findTemplate(
  packages: Pick<Packages, "current">,
  within: string,
  name: string,
): Promise<PackageRef> {
  for (const namespace of new Set([within, commonNamespace])) {
    const found = await packages.current({ namespace, kind: "template", name });
    if (found) return found;
  }
  fail("AGENT_PACKAGE_UNKNOWN", {
    what: `There is no template "${name}"`,
    fix: "See: khutulun template list. Or name a folder or a file",
  });
}

export async function readTemplate(
  packages: Packages,
  found: PackageRef,
): Promise<TemplateSource> {
  const files = await packages.files(found);
  const facts = (await packages.list(found.namespace, "template")).find((each) =>
    each.digest === found.digest && each.name === found.name
  )?.facts;
  const entry = entryOf(files, facts?.entry as string | undefined);
  return { ref: { ...found, entry }, files };
}
