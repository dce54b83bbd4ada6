import { fail } from "../../base/mod.ts";
import { Draft, type DraftResult, type ImportFiles, type ImportOptions } from "../draft/mod.ts";
import { importQuadlets } from "./import_quadlets.ts";
import { importServices } from "./import_services.ts";
import type { UnitFile } from "./unit_file.ts";
import { UnitReader } from "./unit_reader.ts";

/** Converts either quadlets or systemd services to a template draft. A timer stands for the unit that it starts. */
export async function importUnits(
  files: ImportFiles,
  paths: readonly string[],
  options: ImportOptions,
): Promise<DraftResult> {
  const reader = new UnitReader(files, new Draft(), paths);
  const named = new Set<UnitFile>();
  for (const path of paths) {
    const unit = await reader.read(path);
    named.add(unit.type === "timer" ? await reader.targetOf(unit) : unit);
  }
  const services = [...named].filter(({ type }) => type === "service");
  if (services.length === 0) return await importQuadlets(reader, [...named], options);
  if (services.length === named.size) return await importServices(reader, services, options);
  fail("IMPORT_FORM", {
    what: `Cannot import ${paths.map((path) => `"${path}"`).join(", ")} together`,
    why: "They are of different kinds: compose files, quadlets, units",
    fix: "Run a separate import for each kind of file",
  });
}
