/**
 * Converts podman quadlets and systemd units, including their drop-ins, to a template draft. `UnitReader` parses the
 * files. Quadlets become containers through the compose converter, and services become `Process` nodes.
 */
export { importQuadlets } from "./import_quadlets.ts";
export { importUnits } from "./import_units.ts";
