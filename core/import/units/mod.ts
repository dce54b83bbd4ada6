/**
 * Converts podman quadlets and systemd units, including their drop-ins, to a template draft. `UnitReader` finds the
 * files, and `UnitFile` reports every setting that no converter consumed. Quadlets become containers through the
 * Compose converter, and services become `Process` nodes.
 */
export { importUnits } from "./import_units.ts";
