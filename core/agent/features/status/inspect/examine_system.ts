import type { EngineContext } from "../../../engine/engine_context.ts";
import type { DoctorFinding } from "../../../services/overview/views.ts";
import { installedPaths } from "../../../../install/mod.ts";

type Parts = Pick<EngineContext, "files" | "options" | "processes">;

/** Checks the operating system: distribution, systemd version, linger and SELinux. */
export async function examineSystem(parts: Parts): Promise<DoctorFinding[]> {
  return [
    await examineDistribution(parts),
    ...await examineSystemd(parts),
    ...await examineLinger(parts),
    ...await examineSelinux(parts),
  ];
}

/** The first file that exists identifies the distribution; see os-release(5). */
const releasePaths = ["/etc/os-release", "/usr/lib/os-release"];

async function examineDistribution({ files }: Parts): Promise<DoctorFinding> {
  const check = "distribution";
  for (const path of releasePaths) {
    const text = await files.readText(path).catch(() => undefined);
    const message = text && distributionOf(text);
    if (message) return { check, status: "ok", message };
  }
  return { check, status: "ok", message: `Unknown: there is no ${releasePaths[0]}` };
}

/** Parses the distribution's name and version from an os-release file. */
export function distributionOf(release: string): string | undefined {
  const values = new Map(
    [...release.matchAll(/^([A-Z_]+)=(["']?)(.*)\2[ \t]*$/gm)]
      .map(([, name, , value]) => [name, value.replaceAll(/\\(["'$`\\])/g, "$1")]),
  );
  const name = values.get("NAME");
  const version = values.get("VERSION") ?? values.get("VERSION_ID");
  return name && version ? `${name} ${version}` : values.get("PRETTY_NAME") ?? name;
}

/** The oldest supported systemd release. It introduced `--collect` and `--output-fields`. */
const oldestSystemd = 236;

/** Limitations of older systemd releases. */
const systemdLacks = [
  { before: 248, lacks: "variables with control characters are refused" },
  { before: 250, mode: "system", lacks: "secrets are kept on this host without encryption" },
  { before: 256, mode: "user", lacks: "secrets are kept on this host without encryption" },
];

async function examineSystemd({ options, processes }: Parts): Promise<DoctorFinding[]> {
  const { systemd } = options;
  if (systemd === "none") return [];
  const manager = systemd === "user" ? ["--user"] : [];
  const argv = ["systemctl", ...manager, "show", "--property=Version"];
  const { stdout } = await processes.run({ argv, timeoutMs: 10_000 });
  const check = "systemd version";
  const version = Number(stdout.match(/^Version=\D*(\d+)/m)?.[1]);
  if (!version) {
    return [{
      check,
      status: "warning",
      message: "systemd does not tell its version",
      fix: `See why: ${argv.join(" ")}`,
    }];
  }
  if (version < oldestSystemd) {
    return [{
      check,
      status: "failed",
      message:
        `systemd ${version} is too old: "service logs" and "service exec" fail, and exclusive ` +
        "services keep running when this host is isolated",
      fix: `Upgrade the distribution to one with systemd ${oldestSystemd} or newer`,
    }];
  }
  const lacks = systemdLacks.filter(({ before, mode }) =>
    version < before && (mode === undefined || mode === systemd)
  ).map((each) => `; before ${each.before}, ${each.lacks}`);
  return [{ check, status: "ok", message: `systemd ${version}${lacks.join("")}` }];
}

/** Without linger, systemd stops the user's manager and all its services when the last session ends. */
async function examineLinger({ files, options, processes }: Parts): Promise<DoctorFinding[]> {
  const user = options.systemd === "user" ? await ownName(processes) : "";
  if (user === "") return [];
  const check = "linger";
  if (await files.stat(`/var/lib/systemd/linger/${user}`) !== undefined) {
    return [{ check, status: "ok", message: `On: services run while "${user}" is logged out` }];
  }
  return [{
    check,
    status: "warning",
    message: `Off: services stop when "${user}" logs out, and do not start at boot`,
    fix: `Run, as root: loginctl enable-linger ${user}`,
  }];
}

export async function ownName(processes: EngineContext["processes"]): Promise<string> {
  const { stdout } = await processes.run({ argv: ["id", "-un"], timeoutMs: 10_000 });
  return stdout.trim();
}

/**
 * SELinux types that systemd may not execute. A file that was moved from a home directory or /tmp keeps such a type.
 */
const dataLabel = /^[^:]*:[^:]*:(\w*(?:home|tmp|var_lib)_t)\b/;

/** Under SELinux, systemd may not execute a template's files directly, so units start them through `env`. */
async function examineSelinux({ files, options, processes }: Parts): Promise<DoctorFinding[]> {
  const check = "SELinux";
  const enforce = await files.readText("/sys/fs/selinux/enforce").catch(() => undefined);
  if (enforce === undefined) return [{ check, status: "ok", message: "Off" }];
  const how = enforce.trim() === "1" ? "Enforcing" : "Permissive";
  if (options.systemd !== "system") return [{ check, status: "ok", message: how }];
  const message = `${how}: programs that came with a template start through /usr/bin/env`;
  const findings: DoctorFinding[] = [
    await files.stat("/usr/bin/env") !== undefined ? { check, status: "ok", message } : {
      check,
      status: "failed",
      message: `${message}, which is missing`,
      fix: "Install coreutils",
    },
  ];
  const { executable } = installedPaths("system", "");
  if (await files.stat(executable) === undefined) return findings;
  const argv = ["stat", "--format=%C", "--", executable];
  const { stdout } = await processes.run({ argv, timeoutMs: 10_000 });
  const label = stdout.match(dataLabel)?.[1];
  if (label !== undefined) {
    findings.push({
      check,
      status: how === "Enforcing" ? "failed" : "warning",
      message: `${how}: systemd may not start "${executable}", which is labelled ${label}`,
      fix: `restorecon -v ${executable}`,
    });
  }
  return findings;
}
