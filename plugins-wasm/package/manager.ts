import { exec, Host, panic, readFile } from "../../plugin-pdk/assemblyscript/mod";
import { failProbe, hasExited, probe } from "../_shared/probe";
import { requireSettled } from "./dpkg_lock";

/**
 * Shields a package manager from signals, which would leave packages half-configured. The manager gets its own session, so a stop of
 * the step reaches only the shell, and the shell waits for the manager.
 */
const shielded = 'trap exit TERM; setsid --wait "$@"';

/**
 * Like `shielded`, but first finishes an interrupted dpkg run. After a power loss, apt refuses to run until dpkg's
 * journal is empty.
 */
const aptShielded = "trap exit TERM; " +
  '[ -z "$(ls /var/lib/dpkg/updates)" ] || setsid --wait dpkg --force-confold --configure --pending; ' +
  'setsid --wait "$@"';

/**
 * Like `shielded`, for package files. `dnf install` upgrades and downgrades, but skips a file whose version is installed, and
 * `dnf reinstall` accepts only such a file.
 */
const dnfFiles = "trap exit TERM; for file; do " +
  'if rpm --query --quiet "$(rpm --query --package "$file")"; then ' +
  'setsid --wait dnf reinstall --assumeyes "$file" || exit; fi; done; ' +
  'setsid --wait dnf install --assumeyes --setopt=install_weak_deps=False "$@"';

/**
 * Runs a package manager so that it starts and enables no unit. The script runs in a private mount namespace, so unlike
 * a policy-rc.d file, it affects no other installation and leaves no file after a crash.
 *
 * - The preset keeps new units disabled. The package scripts of both apt and dnf apply presets.
 * - `SYSTEMD_OFFLINE` makes systemctl ignore requests to start a unit.
 * - The wrapper of update-rc.d disables SysV links, with which a later upgrade of the package would start the unit.
 * - The empty pg_createcluster prevents Debian's default PostgreSQL cluster, which would be assigned port 5432.
 */
const withoutUnits = "d=/run/systemd/system-preset; mkdir -p $d && " +
  "mount -t tmpfs -o mode=755 khutulun $d && " +
  'echo "disable *" > $d/00-khutulun.preset && ' +
  'printf "%s\\n" "#!/bin/sh" "[ \\"\\$2\\" != defaults ] || set -- \\"\\$1\\" defaults-disabled" "exec /usr/sbin/update-rc.d \\"\\$@\\"" > $d/update-rc.d && ' +
  'echo "#!/bin/sh" > $d/pg_createcluster && ' +
  "chmod +x $d/update-rc.d $d/pg_createcluster && " +
  'PATH=$d:$PATH SYSTEMD_OFFLINE=1 exec "$@"';

/** apt replaces the PATH of package scripts, so the wrappers of `withoutUnits` need this option. */
const wrappersPath = "DPkg::Path=/run/systemd/system-preset:/usr/sbin:/usr/bin:/sbin:/bin";

/** Queries the host's package manager (apt or dnf) and builds its commands. */
export class PackageManager {
  /** The distribution and its parents from os-release, such as `ubuntu` and `debian`. */
  readonly distribution: string[];
  /** True for apt, false for dnf. */
  readonly isApt: bool;
  readonly isKnown: bool;
  /** Without units, the agent's own installation looks like another program's. */
  private readonly hasStepUnits: bool;
  /** The versions of installed packages, by name. */
  private versions: Map<string, string> = new Map();
  /** Maps virtual packages to the installed packages that provide them, such as `awk` to `mawk`. */
  private providers: Map<string, string> = new Map();

  constructor(host: Host) {
    const distribution = host.facts.textOr("distribution", "").split(" ");
    const isApt = distribution.includes("debian") || distribution.includes("ubuntu");
    this.distribution = distribution;
    this.isApt = isApt;
    this.hasStepUnits = host.systemd == "system";
    this.isKnown = isApt || distribution.includes("fedora") || distribution.includes("rhel") ||
      distribution.includes("centos");
  }

  /** Queries which of these packages are installed. */
  query(names: string[]): void {
    if (names.length == 0 || !this.isKnown) return;
    const argv = this.isApt
      ? ["dpkg-query", "--show", "--showformat", "${Package}\\t${db:Status-Status}\\t${Version}\\n"]
      : ["rpm", "--query", "--queryformat", "%{NAME}\\tinstalled\\t%{VERSION}-%{RELEASE}\\n"];
    const result = exec(argv.concat(names));
    if (result.failure == "not-found") panic(`cannot run ${argv[0]}: ${result.failure}`);
    // rpm exits with the number of missing packages, and also calls a package missing if it cannot read its database.
    const isKnown = this.isApt
      ? result.exit == 1 && (result.stderr == "" || result.stderr.includes("no packages found"))
      : hasExited(result) && !result.stderr.includes("error");
    if (!result.isOk && !isKnown) failProbe(argv, result);
    const lines = result.stdout.split("\n");
    for (let i = 0; i < lines.length; i++) {
      const fields = lines[i].split("\t");
      if (fields.length != 3) continue;
      if (fields[1] == "installed") this.versions.set(fields[0], fields[2]);
      else if (this.hasStepUnits) requireSettled(fields[0], fields[1]);
    }
    const others: string[] = [];
    for (let i = 0; i < names.length; i++) {
      if (!this.versions.has(names[i])) others.push(names[i]);
    }
    if (others.length == 0) return;
    if (this.isApt) this.findDebianProviders(others);
    else for (let i = 0; i < others.length; i++) this.findRpmProvider(others[i]);
  }

  /** Finds providers by scanning the `Provides` field of all packages, because dpkg has no reverse lookup. */
  private findDebianProviders(names: string[]): void {
    const format = "${Package}\\t${db:Status-Status}\\t${Version}\\t${Provides}\\n";
    const lines = probe(["dpkg-query", "--show", "--showformat", format]).stdout.split("\n");
    for (let i = 0; i < lines.length; i++) {
      const fields = lines[i].split("\t");
      if (fields.length != 4 || fields[3].length == 0) continue;
      const provided = fields[3].split(", ");
      for (let n = 0; n < provided.length; n++) {
        const name = provided[n].split(" ")[0];
        if (!names.includes(name)) continue;
        if (fields[1] == "installed") this.provide(name, fields[0], fields[2]);
        else if (this.hasStepUnits) requireSettled(fields[0], fields[1]);
      }
    }
  }

  private findRpmProvider(name: string): void {
    const format = "%{NAME}\\t%{VERSION}-%{RELEASE}\\n";
    const argv = ["rpm", "--query", "--queryformat", format, "--whatprovides", name];
    const fields = probe(argv, ["warning: "]).stdout.split("\n")[0].split("\t");
    if (fields.length == 2) this.provide(name, fields[0], fields[1]);
  }

  private provide(name: string, provider: string, version: string): void {
    if (!this.providers.has(name)) this.providers.set(name, provider);
    this.versions.set(provider, version);
  }

  /** Returns the installed provider of a virtual package, or else the name itself. */
  installedFor(name: string): string {
    return this.providers.has(name) ? this.providers.get(name) : name;
  }

  /** Returns the installed version of a package or its provider, or an empty string if neither is installed. */
  versionOf(name: string): string {
    const installed = this.installedFor(name);
    return this.versions.has(installed) ? this.versions.get(installed) : "";
  }

  /**
   * Returns the packages that are marked as automatically installed, which `autoremove` may delete. Always empty for
   * dnf.
   */
  automatic(names: string[]): string[] {
    if (!this.isApt || names.length == 0) return [];
    // apt-mark loads all package lists, which can take seconds. A package without an entry in this file has no mark.
    const marks = readFile("/var/lib/apt/extended_states");
    const listed: string[] = [];
    for (let i = 0; i < names.length; i++) {
      if (marks === null || marks.text.includes(`Package: ${names[i]}\n`)) listed.push(names[i]);
    }
    if (listed.length == 0) return [];
    return probe(["apt-mark", "showauto"].concat(listed)).stdout.split("\n");
  }

  /**
   * Returns the command that installs packages by name or from files. A file replaces any installed version. Existing configuration files are kept. The
   * command fails instead of removing a conflicting package, and apt does not treat an unknown name as a regular
   * expression. Unless `mayStart` is set, the units of the new packages stay stopped and disabled.
   */
  install(what: string[], areFiles: bool, mayStart: bool): string[] {
    if (mayStart) return this.installCommand(what, areFiles);
    const options: string[] = this.isApt ? ["--option", wrappersPath] : [];
    return ["unshare", "--mount", "--propagation", "slave", "sh", "-c", withoutUnits, "sh"]
      .concat(this.installCommand(options.concat(what), areFiles));
  }

  private installCommand(what: string[], areFiles: bool): string[] {
    if (!this.isApt && areFiles) return ["sh", "-c", dnfFiles, "sh"].concat(what);
    if (!this.isApt) {
      return ["sh", "-c", shielded, "sh"]
        .concat(["dnf", "install", "--assumeyes", "--setopt=install_weak_deps=False"]).concat(what);
    }
    // On Ubuntu, needrestart would restart every service that uses an outdated library.
    const argv = [
      "env",
      "DEBIAN_FRONTEND=noninteractive",
      "NEEDRESTART_SUSPEND=1",
      "sh",
      "-c",
      aptShielded,
      "sh",
    ]
      .concat(["apt-get", "install", "--yes"]);
    const options = ["--no-install-recommends", "--no-remove"]
      .concat(["--option", "APT::Cmd::Pattern-Only=true"])
      .concat(["--option", "DPkg::Lock::Timeout=300"])
      .concat(["--option", "Dpkg::Options::=--force-confold"]);
    if (areFiles) {
      options.push("--allow-downgrades");
      options.push("--reinstall");
    }
    return argv.concat(options).concat(what);
  }

  /**
   * Returns the command that marks a package as automatically installed, so that `autoremove` deletes it if nothing
   * depends on it.
   */
  release(name: string): string[] {
    const installed = this.installedFor(name);
    if (this.isApt) return ["apt-mark", "auto", installed];
    const isDnf5 = probe(["dnf", "--version"]).stdout.startsWith("dnf5");
    return ["dnf", "--assumeyes", "mark", isDnf5 ? "dependency" : "remove", installed];
  }

  /** The extension of package files. */
  get extension(): string {
    return this.isApt ? ".deb" : ".rpm";
  }
}
