/**
 * The package plugin installs distribution packages with apt or dnf. Pre-existing packages are not owned. The plugin
 * never removes a package, because that would also remove its dependents. Instead it marks the package as automatically
 * installed.
 */
import {
  Answer,
  Host,
  Item,
  Json,
  listDirectory,
  panic,
  Plugin,
  Request,
  serve,
  Step,
} from "../../plugin-pdk/assemblyscript/mod";
import { PackageFiles } from "./files";
import { PackageManager } from "./manager";

/** Resource prefix for a package that was installed for services on this host. */
const packagePrefix = "other:package:";

class Package extends Plugin {
  describe(): string {
    return "Installs packages of the distribution";
  }

  override reconcile(request: Request): Answer[] {
    const host = new HostPackages(request);
    const files: PackageFiles[] = [];
    for (let i = 0; i < request.items.length; i++) {
      files.push(new PackageFiles(request.items[i], request.host, host.manager.extension));
    }
    const answers: Answer[] = [];
    for (let i = 0; i < request.items.length; i++) {
      const item = request.items[i];
      if (request.host.mode == "system") install(item, host, files[i]);
      host.release(item, host.nameOf(item));
      answers.push(report(item, request.host, host));
    }
    return answers;
  }

  override observe(request: Request): Answer[] {
    const host = new HostPackages(request);
    const answers: Answer[] = [];
    for (let i = 0; i < request.items.length; i++) {
      answers.push(report(request.items[i], request.host, host));
    }
    return answers;
  }

  override remove(request: Request): Answer[] {
    const host = new HostPackages(request);
    const hasFiles: bool[] = [];
    for (let i = 0; i < request.items.length; i++) {
      hasFiles.push(listDirectory(directoryOf(request.items[i], request.host)) !== null);
    }
    const answers: Answer[] = [];
    for (let i = 0; i < request.items.length; i++) {
      const item = request.items[i];
      host.release(item, "");
      if (hasFiles[i]) {
        const path = directoryOf(item, request.host);
        new Step(`remove ${path}`, item.id, `remove the files of ${item.id}`).gated("stop")
          .remove(path, true);
      }
      answers.push(new Answer(item.id).phase("absent").owned([]));
    }
    return answers;
  }
}

/** The host's observed packages, including which of them were installed for services. */
class HostPackages {
  readonly manager: PackageManager;
  /** The directory with one marker file for each package that was installed for services. */
  private readonly recordsFolder: string;
  private recorded: string[] = [];
  private automatic: string[] = [];
  /** The command that marks a package as automatically installed, by package name. Building it may query the host. */
  private readonly releases: Map<string, string[]> = new Map();

  constructor(request: Request) {
    const manager = new PackageManager(request.host);
    this.manager = manager;
    this.recordsFolder = `${request.host.data}/khutulun.packages`;
    const names: string[] = [];
    const former: string[] = [];
    for (let i = 0; i < request.items.length; i++) {
      const item = request.items[i];
      if (item.want != "absent" && request.verb != "remove") names.push(nameOf(item, manager));
      const owned = packagesOf(item);
      for (let n = 0; n < owned.length; n++) {
        if (!names.includes(owned[n])) former.push(owned[n]);
      }
    }
    manager.query(names.concat(former));
    const listed = listDirectory(this.recordsFolder);
    if (listed !== null) this.recorded = listed;
    if (request.verb == "reconcile") {
      for (let i = 0; i < names.length; i++) names[i] = this.recordName(names[i]);
      this.findAutomatic(names);
    }
    for (let i = 0; i < former.length; i++) {
      if (manager.versionOf(former[i]).length == 0) continue;
      this.releases.set(former[i], manager.release(former[i]));
    }
  }

  /**
   * Returns the name under which an item's package is recorded: its own name, or the name of a pre-existing provider.
   */
  nameOf(item: Item): string {
    return this.recordName(nameOf(item, this.manager));
  }

  private recordName(name: string): string {
    return this.recorded.includes(name) ? name : this.manager.installedFor(name);
  }

  private findAutomatic(names: string[]): void {
    const others: string[] = [];
    for (let i = 0; i < names.length; i++) {
      const isOthers = this.manager.versionOf(names[i]).length > 0 && !this.isManaged(names[i]);
      if (isOthers && !others.includes(names[i])) others.push(names[i]);
    }
    this.automatic = this.manager.automatic(others);
  }

  /** Whether a package is marked as automatically installed, so that `autoremove` may delete it. */
  isAutomatic(name: string): bool {
    return this.automatic.includes(name);
  }

  /** Whether this plugin installed the package. */
  isManaged(name: string): bool {
    return this.recorded.includes(name);
  }

  /** Appends the step that records a package as installed for services, and returns its key. */
  record(item: Item, name: string, after: string[] = []): string {
    const path = `${this.recordsFolder}/${name}`;
    new Step(`write ${path}`, item.id, `record that Khutulun manages the package "${name}"`)
      .needingAll(after).owning(packagePrefix + name).write(path, "0644", "");
    return `write ${path}`;
  }

  /**
   * Appends the steps that release an item's packages, except `kept`. The marker file is removed first. If the agent
   * crashes in between, the package merely stays installed, and no later service relies on a package that `autoremove`
   * may delete.
   */
  release(item: Item, kept: string): void {
    const owned = packagesOf(item);
    for (let i = 0; i < owned.length; i++) {
      const name = owned[i];
      if (name == kept) continue;
      const path = `${this.recordsFolder}/${name}`;
      new Step(`remove ${path}`, item.id, `stop managing the package "${name}"`)
        .gated("stop").sole(packagePrefix + name).remove(path);
      if (!this.releases.has(name)) continue;
      const why = `allow autoremove to remove the package "${name}"`;
      new Step(`release package ${name}`, item.id, why).needing(`remove ${path}`)
        .gated("stop").sole(packagePrefix + name).within(60_000).exec(this.releases.get(name));
    }
  }
}

/** Appends the steps that install the item's package, or protect it from `autoremove`. */
function install(item: Item, host: HostPackages, files: PackageFiles): void {
  const manager = host.manager;
  const name = host.nameOf(item);
  const isThere = manager.versionOf(name).length > 0;
  if (host.isAutomatic(name)) {
    const key = `keep package ${name}`;
    new Step(key, item.id, `protect the package "${name}" from autoremove`)
      .exec(["apt-mark", "manual", name]);
    host.record(item, name, [key]);
    return;
  }
  if (isThere && (!host.isManaged(name) || files.areInstalled)) return;
  const hasFiles = files.paths.length > 0;
  const needs = files.copy();
  if (!host.isManaged(name) || !item.owns(packagePrefix + name)) {
    needs.push(host.record(item, name));
  }
  if (manager.isApt && !hasFiles) {
    // Accept exit code 100: if a repository is unreachable, the cached package lists may be sufficient.
    new Step("update the lists of packages", item.id, "update the package lists")
      .lasting().exec(["apt-get", "update"], [100]);
    needs.push("update the lists of packages");
  }
  const key = `install package ${name}`;
  new Step(key, item.id, `install the package "${name}"`).needingAll(needs).lasting()
    .exec(
      manager.install(hasFiles ? files.paths : [name], item.properties.booleanOr("start", true)),
    );
  files.recordInstalled(key);
}

function report(item: Item, host: Host, packages: HostPackages): Answer {
  const answer = new Answer(item.id);
  if (item.want == "absent") return answer.phase("absent").owned([]);
  const name = packages.nameOf(item);
  const version = packages.manager.versionOf(name);
  const owned: string[] = packages.isManaged(name) ? [packagePrefix + name] : [];
  for (let i = 0; i < item.owned.length; i++) {
    if (!item.owned[i].startsWith(packagePrefix)) owned.push(item.owned[i]);
  }
  if (version.length > 0) {
    return answer.phase("ready").attribute("version", Json.text(version)).owned(owned);
  }
  answer.phase("pending", `the package "${name}" is not installed`).owned(owned);
  if (host.mode == "system") return answer;
  const command = packages.manager.isApt ? "apt-get install" : "dnf install";
  return answer.fix(
    `An agent in user mode cannot install packages. Run as root: ${command} ${name}`,
  );
}

/** Returns the package's name in this host's distribution. */
function nameOf(item: Item, manager: PackageManager): string {
  const names = item.properties.objectOr("names");
  const distribution = manager.distribution;
  if (!manager.isKnown) {
    panic(
      `${item.id}: packages are installed with apt or dnf, which "${distribution.join(" ")}" lacks`,
    );
  }
  for (let i = 0; i < distribution.length; i++) {
    const name = names.textOr(distribution[i], "");
    if (name.length == 0) continue;
    if (!isName(name)) panic(`${item.id}: names must contain valid package names, found "${name}"`);
    return name;
  }
  panic(`${item.id}: names has no package for "${distribution[0]}"`);
  return "";
}

/** Whether a package name is valid. A trailing "-" is rejected, because apt would remove that package. */
function isName(name: string): bool {
  if (name.endsWith("-")) return false;
  for (let i = 0; i < name.length; i++) {
    const code = name.charCodeAt(i);
    const isWord = (code >= 0x30 && code <= 0x39) || (code >= 0x41 && code <= 0x5a) ||
      (code >= 0x61 && code <= 0x7a);
    if (!isWord && (i == 0 || !"+-._".includes(name.charAt(i)))) return false;
  }
  return true;
}

function packagesOf(item: Item): string[] {
  const names: string[] = [];
  for (let i = 0; i < item.owned.length; i++) {
    if (item.owned[i].startsWith(packagePrefix)) {
      names.push(item.owned[i].substring(packagePrefix.length));
    }
  }
  return names;
}

function directoryOf(item: Item, host: Host): string {
  return `${host.data}/${item.name}`;
}

export function call(): i32 {
  return serve(new Package());
}
