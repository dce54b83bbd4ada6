/** Helpers for the `doctor` verb. */
import { Request } from "../../plugin-pdk/assemblyscript/mod";

export const needsSystemd = "Cannot run here: they need systemd";

/** Returns the path of a program that the manifest lists under `host_checks.doctor`, or "" if it is not installed. */
export function programPath(request: Request, program: string): string {
  return request.options.objectOr("programs").textOr(program, "");
}

/** Whether a version such as `4.3.1` is older than `major.minor`. An unreadable version is not older. */
export function isBefore(version: string, major: i32, minor: i32): bool {
  const parts = version.split(".");
  if (parts.length == 0) return false;
  const first = parseInt(parts[0]);
  return first < major || (first == major && parts.length > 1 && parseInt(parts[1]) < minor);
}
