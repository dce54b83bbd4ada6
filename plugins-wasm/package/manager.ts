import { exec, Host, panic } from "../../plugin-pdk/assemblyscript/mod";

/**
 * Shields a package manager from signals, which would leave packages half-configured. The manager gets its own session, so a stop of
 * the step reaches only the shell, and the shell waits for the manager.
 */
const shielded = 'trap exit TERM; setsid --wait "$@"';

/** The same for apt, which refuses to run after a power loss has interrupted dpkg: dpkg's journal is not empty then. */
const aptShielded = "trap exit TERM; " +
  '[ -z "$(ls /var/lib/dpkg/updates)" ] || setsid --wait dpkg --force-confold --configure --pending; ' +
  'setsid --wait "$@"';

/** The package manager of a host: which commands an administrator would type. */
export class Manager {
  /** What the host's os-release says that it is, and what it is like: `ubuntu`, `debian`. */
  readonly distribution: string[];
  /** Whether it has apt; else it has dnf. */
  readonly isApt: bool;
  readonly isKnown: bool;
  /** The versions of packages that are installed, by name. */
  private versions: Map<string, string> = new Map();
  /** Which packages that are installed provide others that are none themselves, as mawk does awk. */
  private providers: Map<string, string> = new Map();

  constructor(host: Host) {
    const distribution = host.facts.textOr("distribution", "").split(" ");
    const isApt = distribution.includes("debian") || distribution.includes("ubuntu");
    this.distribution = distribution;
    this.isApt = isApt;
    this.isKnown = isApt || distribution.includes("fedora") || distribution.includes("rhel") ||
      distribution.includes("centos");
  }

  /** Looks which of these packages are installed. */
  look(names: string[]): void {
    if (names.length == 0 || !this.isKnown) return;
    const argv = this.isApt
      ? ["dpkg-query", "--show", "--showformat", "${Package}\\t${db:Status-Status}\\t${Version}\\n"]
      : ["rpm", "--query", "--queryformat", "%{NAME}\\tinstalled\\t%{VERSION}-%{RELEASE}\\n"];
    const result = exec(argv.concat(names));
    if (result.failure.length > 0) panic(`cannot run ${argv[0]}: ${result.failure}`);
    const lines = result.stdout.split("\n");
    for (let i = 0; i < lines.length; i++) {
      const fields = lines[i].split("\t");
      if (fields.length == 3 && fields[1] == "installed") this.versions.set(fields[0], fields[2]);
    }
    const others: string[] = [];
    for (let i = 0; i < names.length; i++) {
      if (!this.versions.has(names[i])) others.push(names[i]);
    }
    if (others.length == 0) return;
    if (this.isApt) this.lookForProviders(others);
    else for (let i = 0; i < others.length; i++) this.lookForProvider(others[i]);
  }

  /** dpkg tells only what each package provides: `awk, mail-reader (= 1.2)`. */
  private lookForProviders(names: string[]): void {
    const format = "${Package}\\t${db:Status-Status}\\t${Version}\\t${Provides}\\n";
    const lines = exec(["dpkg-query", "--show", "--showformat", format]).stdout.split("\n");
    for (let i = 0; i < lines.length; i++) {
      const fields = lines[i].split("\t");
      if (fields.length != 4 || fields[1] != "installed" || fields[3].length == 0) continue;
      const provided = fields[3].split(", ");
      for (let n = 0; n < provided.length; n++) {
        const name = provided[n].split(" ")[0];
        if (names.includes(name)) this.provide(name, fields[0], fields[2]);
      }
    }
  }

  private lookForProvider(name: string): void {
    const format = "%{NAME}\\t%{VERSION}-%{RELEASE}\\n";
    const argv = ["rpm", "--query", "--queryformat", format, "--whatprovides", name];
    const fields = exec(argv).stdout.split("\n")[0].split("\t");
    if (fields.length == 2) this.provide(name, fields[0], fields[1]);
  }

  private provide(name: string, provider: string, version: string): void {
    if (!this.providers.has(name)) this.providers.set(name, provider);
    this.versions.set(provider, version);
  }

  /** Returns the package that is installed for a name: itself, or one that provides it. */
  installedFor(name: string): string {
    return this.providers.has(name) ? this.providers.get(name) : name;
  }

  /** Returns the version of a package that is installed, or of what provides it; empty where it is not. */
  versionOf(name: string): string {
    const installed = this.installedFor(name);
    return this.versions.has(installed) ? this.versions.get(installed) : "";
  }

  /** Returns those of these packages that nobody has asked for: the next "autoremove" may take them. Only apt is asked. */
  automatic(names: string[]): string[] {
    if (!this.isApt || names.length == 0) return [];
    return exec(["apt-mark", "showauto"].concat(names)).stdout.split("\n");
  }

  /**
   * Installs a package by its name, or files. A file of settings that is there already stays as it is. Where another package would have
   * to go for it, it fails; apt would also take a name that it does not know for a pattern, and install all that matches.
   */
  install(what: string[]): string[] {
    if (!this.isApt) {
      return ["sh", "-c", shielded, "sh"]
        .concat(["dnf", "install", "--assumeyes", "--setopt=install_weak_deps=False"]).concat(what);
    }
    const argv = ["env", "DEBIAN_FRONTEND=noninteractive", "sh", "-c", aptShielded, "sh"]
      .concat(["apt-get", "install", "--yes"]);
    const options = ["--no-install-recommends", "--no-remove"]
      .concat(["--option", "APT::Cmd::Pattern-Only=true"])
      .concat(["--option", "DPkg::Lock::Timeout=300"])
      .concat(["--option", "Dpkg::Options::=--force-confold"]);
    return argv.concat(options).concat(what);
  }

  /** Marks a package as one that nobody has asked for: it goes with the next "autoremove", unless something needs it. */
  release(name: string): string[] {
    const installed = this.installedFor(name);
    if (this.isApt) return ["apt-mark", "auto", installed];
    const isFifth = exec(["dnf", "--version"]).stdout.startsWith("dnf5");
    return ["dnf", "mark", isFifth ? "dependency" : "remove", installed];
  }

  /** What the files are called that it installs. */
  get ending(): string {
    return this.isApt ? ".deb" : ".rpm";
  }
}
