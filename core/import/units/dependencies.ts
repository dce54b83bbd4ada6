/** Converts the dependencies in [Unit] to `dependency` requirements. */
import type { UnitFile } from "./unit_file.ts";
import type { Setting } from "./unit_syntax.ts";

/** Units of the operating system that are up before Khutulun starts a service. */
const bootUnit =
  /^((systemd|network|dbus|podman-user-wait)\b.*|(local-fs|remote-fs|basic|sysinit|multi-user|default|nss-lookup|nss-user-lookup|syslog|time-sync|timers|sockets)\.target)$/;

/**
 * Adds the dependencies between `units`, and reports dependencies on other units. `imported` also has the pods,
 * networks, volumes and images, whose order follows from the template.
 */
export function addDependencies(
  units: ReadonlySet<UnitFile>,
  imported: ReadonlySet<UnitFile>,
): void {
  const byName = new Map<string, UnitFile>();
  for (const unit of imported) byName.set(unit.fileName, unit).set(unit.systemdName, unit);
  const edges = new Map([...units].map((unit) => [unit, new Set<UnitFile>()]));
  const dependsOn = (from: UnitFile, to: UnitFile) => {
    const reached = new Set([from]);
    for (const unit of reached) for (const next of edges.get(unit)!) reached.add(next);
    return reached.has(to);
  };
  // Ordering comes first, because a unit may require a unit that starts after it.
  for (const key of ["After", "Before", "Requires", "BindsTo", "Wants"]) {
    const isOrdering = key === "After" || key === "Before";
    for (const unit of imported) {
      for (const [name, setting] of namesOf(unit, key)) {
        const other = byName.get(name);
        if (bootUnit.test(name) && !other && key !== "Before") continue;
        if (other && !units.has(other)) continue;
        if (other && unit.type === "pod" && other.peek("Container", "Pod") === unit.fileName) {
          continue;
        }
        if (!other || !units.has(unit)) {
          const reason = other
            ? `because ${unit.fileName} cannot have one`
            : "which was not imported";
          const what = `the dependency on "${name.replace(/\.service$/, "")}", ${reason}`;
          unit.addNote("lost", setting, what);
          continue;
        }
        const [from, to] = key === "Before" ? [other, unit] : [unit, other];
        if (key === "BindsTo") {
          unit.addNote("differs", setting, `the service keeps running if "${other.name}" stops`);
        }
        if (!dependsOn(to, from)) {
          edges.get(from)!.add(to);
          const place = unit.draft.nodes.get(from.name)!.require("dependency", to.name);
          unit.draft.recordOrigin(setting.at, place);
        } else if (isOrdering) {
          unit.addNote("lost", setting, `${key}=${name}, which would form a dependency cycle`);
        }
      }
    }
  }
}

/** Returns the unit names in a dependency key. An empty assignment does not reset dependencies (systemd.unit(5)). */
function namesOf(unit: UnitFile, key: string): readonly (readonly [string, Setting])[] {
  return unit.assignments("Unit", key).flatMap((setting) =>
    (unit.expandSpecifiers(setting.value, setting).match(/\S+/g) ?? [])
      .map((name) => [name, setting] as const)
  );
}
