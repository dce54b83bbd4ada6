import { shellQuote } from "../../../../base/mod.ts";
import { ifMissing } from "../../../../ports/mod.ts";
import type { EngineContext } from "../../../engine/engine_context.ts";
import type { DoctorFinding } from "../../../services/overview/views.ts";
import { installedPaths } from "../../../../install/mod.ts";
import { failed, ok, orUnknown, warning } from "../../../services/overview/finding.ts";

type Parts = Pick<EngineContext, "files" | "options" | "processes">;

/** Checks the operating system: distribution, systemd version, linger and SELinux. */
export async function examineSystem(parts: Parts): Promise<DoctorFinding[]> {
  return [
    await examineDistribution(parts),
    ...await examineSystemd(parts),
    ...await examineLinger(parts),
    ...await orUnknown("SELinux", examineSelinux(parts)),
  ];
}

/** The first file that exists identifies the distribution; see os-release(5). */
const releasePaths = ["/etc/os-release", "/usr/lib/os-release"];

async function examineDistribution({ files }: Parts): Promise<DoctorFinding> {
  const check = "distribution";
  for (const path of releasePaths) {
    const text = await files.readText(path).catch(() => undefined);
    const message = text && distributionOf(text);
    if (message) return ok(check, message);
  }
  return ok(check, `Unknown: there is no ${releasePaths[0]}`);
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
const systemdLimitations = [
  { before: 248, lacks: "environment variables with control characters are rejected" },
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
    return [warning(check, "systemd did not report its version", `See why: ${argv.join(" ")}`)];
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
  const lacks = systemdLimitations.filter(({ before, mode }) =>
    version < before && (mode === undefined || mode === systemd)
  ).map((each) => `; before ${each.before}, ${each.lacks}`);
  return [ok(check, `systemd ${version}${lacks.join("")}`)];
}

/** Without linger, systemd stops the user's manager and all its services when the last session ends. */
async function examineLinger({ files, options, processes }: Parts): Promise<DoctorFinding[]> {
  if (options.systemd !== "user") return [];
  const user = (await processes.run({ argv: ["id", "-un"], timeoutMs: 10_000 })).stdout.trim();
  if (user === "") return [];
  const check = "linger";
  if (await files.stat(`/var/lib/systemd/linger/${user}`) !== undefined) {
    return [ok(check, `On: services run while "${user}" is logged out`)];
  }
  const message = `Off: services stop when "${user}" logs out, and do not start at boot`;
  return [warning(check, message, `Run, as root: loginctl enable-linger ${user}`)];
}

/**
 * SELinux types that systemd may not execute. A file that was moved from a home directory or /tmp keeps such a type.
 */
const dataLabel = /^[^:]*:[^:]*:(\w*(?:home|tmp|var_lib)_t)\b/;

/** Under SELinux, systemd may not execute a template's files directly, so units start them through `env`. */
async function examineSelinux({ files, options, processes }: Parts): Promise<DoctorFinding[]> {
  const check = "SELinux";
  const enforce = await files.readText("/sys/fs/selinux/enforce").catch(ifMissing(undefined));
  if (enforce === undefined) return [ok(check, "Off")];
  const mode = enforce.trim() === "1" ? "Enforcing" : "Permissive";
  if (options.systemd !== "system") return [ok(check, mode)];
  const message = `${mode}: programs that are bundled with a template start through /usr/bin/env`;
  const findings = [
    await files.stat("/usr/bin/env") !== undefined
      ? ok(check, message)
      : failed(check, `${message}, which is missing`, "Install coreutils"),
  ];
  const { executable } = installedPaths("system", "");
  if (await files.stat(executable) === undefined) return findings;
  const argv = ["stat", "--format=%C", "--", executable];
  const { stdout } = await processes.run({ argv, timeoutMs: 10_000 });
  const label = stdout.match(dataLabel)?.[1];
  if (label === undefined) return findings;
  const denied = `${mode}: systemd may not start "${executable}", which is labelled ${label}`;
  const report = mode === "Enforcing" ? failed : warning;
  return [...findings, report(check, denied, `restorecon -v ${shellQuote(executable)}`)];
}
