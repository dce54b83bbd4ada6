/** Validates the key `host_checks` of a manifest. */
import { optional, readBoolean, readMap, readText, readTexts, ShapeError } from "./_shape.ts";
import { classifyCommand } from "./classify_command.ts";
import type { HostChecks, HostRequirement, Manifest } from "./manifest.ts";

export function readHostChecks(value: unknown, manifest: Manifest): HostChecks {
  const map = readMap(value, "host_checks", [
    "doctor",
    "checkDrift",
    "findContainer",
    "requirements",
  ]);
  const requirements = optional(
    map.requirements,
    "host_checks.requirements",
    (each, path) =>
      Object.entries(readMap(each, path)).map(([name, entry]) =>
        readRequirement(name, entry, manifest)
      ),
  );
  return {
    ...(requirements && { requirements }),
    findContainer: optional(map.findContainer, "host_checks.findContainer", readBoolean),
    doctor: optional(map.doctor, "host_checks.doctor", (each, path) => {
      const { programs } = readMap(each, path, ["programs"]);
      return { programs: optional(programs, `${path}.programs`, readTexts) ?? [] };
    }),
    checkDrift: optional(map.checkDrift, "host_checks.checkDrift", (each, path) => {
      const drift = readMap(each, path, ["resources", "probe"]);
      const probe = optional(drift.probe, `${path}.probe`, readTexts);
      if (probe && classifyCommand(probe, manifest.commands) !== "observe") {
        throw new ShapeError(`${path}.probe`, 'must match an "observe" rule under "commands"');
      }
      const resources = Array.isArray(drift.resources)
        ? readTexts(drift.resources, `${path}.resources`)
        : [readText(drift.resources, `${path}.resources`)];
      return { resources, probe };
    }),
  };
}

function readRequirement(name: string, value: unknown, manifest: Manifest): HostRequirement {
  const path = `host_checks.requirements.${name}`;
  const map = readMap(value, path, [
    "feature",
    "optional",
    "programs",
    "version",
    "apt",
    "dnf",
    "kernel_module",
  ]);
  const text = (key: string): string | undefined => optional(map[key], `${path}.${key}`, readText);
  const programs = optional(map.programs, `${path}.programs`, readTexts) ?? [];
  const [version, kernelModule] = [text("version"), text("kernel_module")];
  if (version !== undefined && !/^\d+(\.\d+)*$/.test(version)) {
    throw new ShapeError(`${path}.version`, `must be a version such as "4.3", found "${version}"`);
  }
  if (
    version && classifyCommand([programs[0] ?? "", "--version"], manifest.commands) !== "observe"
  ) {
    throw new ShapeError(
      `${path}.version`,
      'needs an "observe" rule for the first program with --version',
    );
  }
  if (kernelModule !== undefined && !/^\w+$/.test(kernelModule)) {
    throw new ShapeError(`${path}.kernel_module`, 'must be letters, digits and "_"');
  }
  return {
    id: `${manifest.name}/${name}`,
    feature: text("feature") ?? name,
    isOptional: optional(map.optional, `${path}.optional`, readBoolean) ?? false,
    ...{ programs, version, kernelModule, apt: text("apt"), dnf: text("dnf") },
  };
}
