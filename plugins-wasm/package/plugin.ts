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
import { PackageFolder } from "./folder";
import { PackageManager } from "./manager";

/** Resource prefix for a package that was installed for services on this host. */
const packagePrefix = "other:package:";

class Package extends Plugin {
  describe(): string {
    return "Installs packages of the distribution";
  }

  override reconcile(request: Request): Answer[] {
    const host = new HostPackages(request);
    const folders = foldersOf(request);
    const files: PackageFiles[] = [];
    for (let i = 0; i < request.items.length; i++) {
      const item = request.items[i];
      const record = host.recordPath(host.nameOf(item));
      files.push(new PackageFiles(item, request.host, host.manager.extension, record));
    }
    const answers: Answer[] = [];
    for (let i = 0; i < request.items.length; i++) {
      const item = request.items[i];
      if (request.host.mode == "system") install(item, host, files[i]);
      host.release(item, host.nameOf(item));
      folders[i].removeExcept(files[i].allPaths);
      answers.push(report(item, request.host, host, folders[i]));
    }
    return answers;
  }

  override observe(request: Request): Answer[] {
    const host = new HostPackages(request);
    const folders = foldersOf(request);
    const answers: Answer[] = [];
    for (let i = 0; i < request.items.length; i++) {
      answers.push(report(request.items[i], request.host, host, folders[i]));
    }
    return answers;
  }

  override remove(request: Request): Answer[] {
    const host = new HostPackages(request);
    const folders = foldersOf(request);
    const answers: Answer[] = [];
    for (let i = 0; i < request.items.length; i++) {
      const item = request.items[i];
      host.release(item, "");
      folders[i].removeExcept([]);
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

  recordPath(name: string): string {
    return `${this.recordsFolder}/${name}`;
  }

  /** Appends the step that records a package as installed for services, and returns its key. */
  record(item: Item, name: string, text: string, after: string[]): string {
    const path = this.recordPath(name);
    new Step(`write ${path}`, item.id, `record that Khutulun manages the package "${name}"`)
      .needingAll(after).owning(packagePrefix + name).write(path, "0644", text);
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
      const path = this.recordPath(name);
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
  const hasFiles = files.paths.length > 0;
  const kept: string[] = [];
  if (host.isAutomatic(name)) {
    kept.push(`keep package ${name}`);
    new Step(kept[0], item.id, `protect the package "${name}" from autoremove`)
      .exec(["apt-mark", "manual", name]);
  } else if (isThere && !host.isManaged(name)) return;
  const isInstalling = !isThere || !files.areInstalled;
  const needs = files.copy();
  // The item must own the package before the removal of a renamed node can release the package.
  const isOwned = host.isManaged(name) && item.owns(packagePrefix + name);
  if (!isOwned || (isInstalling && hasFiles)) {
    needs.push(host.record(item, name, files.recordText(isInstalling), kept));
  }
  if (!isInstalling) return files.mark(needs);
  if (manager.isApt && !hasFiles) {
    // Accept exit code 100: if a repository is unreachable, the cached package lists may be sufficient.
    new Step("update the lists of packages", item.id, "update the package lists")
      .lasting().exec(["apt-get", "update"], [100]);
    needs.push("update the lists of packages");
  }
  const key = `install package ${name}`;
  new Step(key, item.id, `install the package "${name}"`).needingAll(needs).lasting()
    .exec(
      manager.install(
        hasFiles ? files.paths : [name],
        hasFiles,
        item.properties.booleanOr("start", true),
      ),
    );
  files.recordInstalled(key);
}

function report(item: Item, host: Host, packages: HostPackages, folder: PackageFolder): Answer {
  const answer = new Answer(item.id);
  if (item.want == "absent") return answer.phase("absent").owned([]);
  const name = packages.nameOf(item);
  const version = packages.manager.versionOf(name);
  const owned: string[] = packages.isManaged(name) ? [packagePrefix + name] : [];
  for (let i = 0; i < item.owned.length; i++) {
    const each = item.owned[i];
    if (!each.startsWith(packagePrefix) && !folder.lacks(each)) owned.push(each);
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

function foldersOf(request: Request): PackageFolder[] {
  const folders: PackageFolder[] = [];
  for (let i = 0; i < request.items.length; i++) {
    folders.push(new PackageFolder(request.items[i], request.host));
  }
  return folders;
}

export function call(): i32 {
  return serve(new Package());
}
