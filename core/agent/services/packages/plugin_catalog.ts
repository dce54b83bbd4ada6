import { commonNamespace, fail, LruCache, ProblemError } from "../../../base/mod.ts";
import { type Manifest, readManifest } from "../../../plugin/mod.ts";
import { type CurrentPackage, type PackageRef, sha256, type Store } from "../../../store/mod.ts";
import { parseData } from "../../../yaml/mod.ts";
import type { LoadedPlugin, PluginSource } from "../plugins/mod.ts";
import type { PluginServers } from "./plugin_servers.ts";
import { type PinnedPlugin, Realisers } from "./realisers.ts";
import type { PackageFiles } from "./upload.ts";

/** The file names of a plugin's package. */
export const manifestFile = "plugin.yaml";
export const moduleFile = "plugin.wasm";

/** How many plugins are known at the same time: their manifests, not their code. */
const pluginsMax = 1_000;

interface CataloguedPlugin extends PinnedPlugin {
  /** Where its code is. */
  readonly ref: PackageRef;
  /** Of the code alone, as the runtime checks it. */
  readonly moduleDigest: string;
}

/**
 * The plugins that services may use: those of their own namespace, then those of `common`.
 *
 * A digest means the same for ever, so that what was read of one is kept. Only what agents have brought is mended under those
 * who use it: a service that is pinned to an earlier one has the newest, and nothing about it changes. It never gets the earlier
 * one back: that would take what the newer one has written for another program, and restart it.
 */
export class PluginCatalog implements PluginSource {
  readonly #store: Store;
  readonly #byDigest = new LruCache<CataloguedPlugin>({ entriesMax: pluginsMax });
  /** What has taken the place of plugins that agents had brought before, by their digests. */
  #successors: ReadonlyMap<string, PackageRef> = new Map();
  /** Those plugins with the code of their successors. */
  readonly #mended = new Map<string, CataloguedPlugin>();
  readonly #driftCheckers = new Map<string, CataloguedPlugin>();

  /** Looks at the plugins of `common` are counted as they begin: one that ends late tells nothing. */
  #looksBegun = 0;
  #lookLearnt = 0;
  #firstLook: Promise<unknown> | undefined;

  /** Without `servers` no plugin that is a program can be called. */
  constructor(store: Store, readonly servers?: PluginServers) {
    this.#store = store;
  }

  /** The plugins with `checkDrift` that this agent has loaded. They include the plugins of all services on this host. */
  get driftCheckers(): readonly CataloguedPlugin[] {
    return [...this.#driftCheckers.values()];
  }

  /** Looks which plugins agents have brought since. Returns whether any service has another one now. */
  async refresh(): Promise<boolean> {
    const before = this.#successors;
    await this.#look();
    return this.#successors !== before;
  }

  /**
   * Returns the plugins that a namespace sees. A service that has an earlier one of those which agents bring goes on under its
   * digest: what was mended is no change of the service.
   */
  async current(
    namespace: string,
    pins: Readonly<Record<string, string>> = {},
  ): Promise<Realisers> {
    const found = new Map<string, PinnedPlugin>();
    for (const each of new Set([commonNamespace, namespace])) {
      const currents = each === commonNamespace
        ? await this.#look()
        : await this.#store.packages.currents(each, "plugin");
      for (const { name, digest } of currents) {
        const pinned = pins[name];
        const isMended = pinned !== undefined && this.#successors.get(pinned)?.digest === digest;
        found.set(name, await this.find(each, name, isMended ? pinned : digest));
      }
    }
    return new Realisers(found.values());
  }

  /** Returns the digest of the plugin that those have who are pinned to a digest. */
  async inPlaceOf(digest: string): Promise<string> {
    return (await this.#successorOf(digest))?.digest ?? digest;
  }

  async #successorOf(digest: string): Promise<PackageRef | undefined> {
    if (this.#lookLearnt === 0) {
      await (this.#firstLook ??= this.#look().finally(() => this.#firstLook = undefined));
    }
    return this.#successors.get(digest);
  }

  /** Returns the plugins of `common`, and learns whose places they have taken. */
  async #look(): Promise<readonly CurrentPackage[]> {
    const look = ++this.#looksBegun;
    const common = await this.#store.packages.currents(commonNamespace, "plugin");
    if (look < this.#lookLearnt) return common;
    this.#lookLearnt = look;
    const successors = successorsIn(common);
    const isKnown = successors.size === this.#successors.size &&
      [...successors].every(([old, { digest }]) => this.#successors.get(old)?.digest === digest);
    if (!isKnown) this.#successors = successors;
    return common;
  }

  /** Returns the plugins that a service is pinned to, whatever was registered since. */
  async pinned(namespace: string, pins: Readonly<Record<string, string>>): Promise<Realisers> {
    const plugins = Object.entries(pins).map(([name, digest]) =>
      this.find(namespace, name, digest)
    );
    return new Realisers(await Promise.all(plugins));
  }

  /** Returns one plugin by name and digest. */
  async find(namespace: string, name: string, digest: string): Promise<CataloguedPlugin> {
    const successor = await this.#successorOf(digest);
    if (successor) return await this.#mend(digest, successor);
    const known = this.#byDigest.get(digest);
    if (known) return known;
    for (const each of new Set([namespace, commonNamespace])) {
      try {
        return await this.read({ namespace: each, kind: "plugin", name, digest });
      } catch (error) {
        const isMissing = error instanceof ProblemError &&
          error.problem.code === "STATE_PACKAGE_MISSING";
        if (!isMissing) throw error;
      }
    }
    fail("AGENT_PACKAGE_UNKNOWN", {
      what: `Cannot use plugin "${name}" with digest "${digest}"`,
      why: "The service is pinned to it, and it is no longer in the state",
      fix: "Register it again, or deploy the service again to pin what is registered now",
    });
  }

  /**
   * Returns a plugin that can be called. Plugins of a namespace are known by their digests, which every caller gives;
   * without one it is the newest of `common`.
   */
  async resolve(name: string, digest?: string): Promise<LoadedPlugin> {
    const common = { namespace: commonNamespace, kind: "plugin", name } as const;
    const wanted = digest ?? (await this.#store.packages.current(common))?.digest;
    if (wanted === undefined) {
      fail("PLUGIN_UNKNOWN", {
        what: `There is no plugin "${name}"`,
        fix: `Register it: khutulun plugin register`,
      });
    }
    const { manifest, ref, moduleDigest } = await this.find(commonNamespace, name, wanted);
    const load = async () => (await this.#store.packages.files(ref)).get(moduleFile)!.bytes;
    const { servedBy } = manifest;
    const served = servedBy && this.servers && { socket: () => this.servers!.socketOf(servedBy) };
    return { manifest, digest: wanted, module: { name, digest: moduleDigest, load, ...served } };
  }

  /** Returns a plugin under the digest that it is known by, with the code that has taken its place. */
  async #mend(digest: string, successor: PackageRef): Promise<CataloguedPlugin> {
    const known = this.#mended.get(digest);
    if (known?.ref.digest === successor.digest) return known;
    const plugin = { ...await this.read(successor), digest };
    this.#mended.set(digest, plugin);
    return plugin;
  }

  /** Reads and checks a plugin's package. */
  async read({ namespace, kind, name, digest }: PackageRef): Promise<CataloguedPlugin> {
    const known = this.#byDigest.get(digest);
    if (known) return known;
    const ref: PackageRef = { namespace, kind, name, digest };
    const files = await this.#store.packages.files(ref);
    const manifest = manifestOf(files, name);
    const code = files.get(moduleFile);
    const plugin = { manifest, digest, ref, moduleDigest: code ? sha256(code.bytes) : digest };
    this.#byDigest.set(digest, plugin);
    if (manifest.hostChecks?.checkDrift) this.#driftCheckers.set(digest, plugin);
    return plugin;
  }
}

/** Returns what has taken the place of each earlier plugin, by the digest of that. */
function successorsIn(common: readonly CurrentPackage[]): Map<string, PackageRef> {
  const successors = new Map<string, PackageRef>();
  for (const { namespace, kind, name, succession } of common) {
    if (succession === undefined) continue;
    const { digest, replaces } = succession;
    for (const each of replaces) successors.set(each, { namespace, kind, name, digest });
  }
  return successors;
}

/** Returns the manifest in a plugin's files, or fails with its first problem. */
export function manifestOf(files: PackageFiles, name: string): Manifest {
  const file = files.get(manifestFile);
  if (file === undefined) {
    fail("AGENT_UPLOAD_INVALID", {
      what: `Cannot register ${name === "" ? "the plugin" : `plugin "${name}"`}`,
      why: `It has no file "${manifestFile}"`,
      fix: `Add "${manifestFile}" beside "${moduleFile}"`,
    });
  }
  const parsed = parseData(new TextDecoder().decode(file.bytes), manifestFile);
  const { value, problems } = readManifest(parsed, manifestFile);
  if (value === undefined) throw new ProblemError(problems[0]);
  if (value.servedBy && files.has(moduleFile)) {
    fail("AGENT_UPLOAD_INVALID", {
      what: `Cannot register plugin "${value.name}"`,
      why: `It has both "served_by" and a file "${moduleFile}"`,
      fix: "Remove one of them",
    });
  }
  if (!value.servedBy && !files.has(moduleFile)) {
    fail("AGENT_UPLOAD_INVALID", {
      what: `Cannot register ${name === "" ? "the plugin" : `plugin "${name}"`}`,
      why: `It has no file "${moduleFile}"`,
      fix: "Build the plugin, then register the folder with both files",
    });
  }
  return value;
}
