/** Helpers for the `doctor` verb. */
import { Request } from "../../plugin-pdk/assemblyscript/mod";

export const needsSystemd = "Cannot run here: they need systemd";

/** Returns the path of a program that the manifest lists under `host_checks.doctor`, or "" if it is not installed. */
export function programPath(request: Request, program: string): string {
  return request.options.objectOr("programs").textOr(program, "");
}

/** Collects the packages of programs that are not installed. */
export class MissingPackages {
  private readonly debian: string[] = [];
  private readonly fedora: string[] = [];

  constructor(private readonly request: Request) {}

  need(program: string, debian: string, fedora: string = debian): MissingPackages {
    if (programPath(this.request, program) != "" || this.debian.includes(debian)) return this;
    this.debian.push(debian);
    this.fedora.push(fedora);
    return this;
  }

  get isEmpty(): bool {
    return this.debian.length == 0;
  }

  /** The instruction that installs the packages on the host's distribution. */
  get fix(): string {
    const names = this.request.host.facts.textOr("distribution", "").split(" ");
    const debian = this.debian.join(" ");
    if (names.includes("debian")) return `Run, as root: apt-get install ${debian}`;
    return names.includes("fedora") || names.includes("rhel") || names.includes("centos")
      ? `Run, as root: dnf install ${this.fedora.join(" ")}`
      : `Install the package ${debian}`;
  }

  /** `fix` for use inside a sentence. */
  get clause(): string {
    const fix = this.fix;
    return fix.charAt(0).toLowerCase() + fix.slice(1);
  }

  get summary(): string {
    return this.isEmpty ? "Can run" : `Cannot run here yet: ${this.clause}`;
  }
}

/** Whether a version such as `4.3.1` is older than `major.minor`. An unreadable version is not older. */
export function isBefore(version: string, major: i32, minor: i32): bool {
  const parts = version.split(".");
  if (parts.length == 0) return false;
  const first = parseInt(parts[0]);
  return first < major || (first == major && parts.length > 1 && parseInt(parts[1]) < minor);
}
