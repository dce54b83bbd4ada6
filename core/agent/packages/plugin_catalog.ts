import { commonNamespace, fail, ProblemError, RecentlyUsed } from "../../base/mod.ts";
import { type Manifest, readManifest } from "../../plugin/mod.ts";
import { type CurrentPackage, type PackageRef, sha256, type Store } from "../../store/mod.ts";
import { parseData } from "../../yaml/mod.ts";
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
 * who use it: a service that is pinned to an earlier one has the newest, and nothing about it changes.
 */
export class PluginCatalog implements PluginSource {
  readonly #store: Store;
  readonly #byDigest = new RecentlyUsed<CataloguedPlugin>({ entriesMax: pluginsMax });
  /** What has taken the place of plugins that agents had brought before, by their digests. */
  #successors: ReadonlyMap<string, PackageRef> = new Map();
  /** Those plugins with the code of their successors. */
  #mended = new Map<string, CataloguedPlugin>();

  /** Without `servers` no plugin that is a program can be called. */
  constructor(store: Store, readonly servers?: PluginServers) {
    this.#store = store;
  }

  /** Looks which plugins agents have brought since. Returns whether any service has another one now. */
  async refresh(): Promise<boolean> {
    return this.#learn(await this.#store.packages.currents(commonNamespace, "plugin"));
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
      const currents = await this.#store.packages.currents(each, "plugin");
      if (each === commonNamespace) this.#learn(currents);
      for (const { name, digest } of currents) {
        const pinned = pins[name];
        const isMended = pinned !== undefined && this.#successors.get(pinned)?.digest === digest;
        found.set(name, await this.find(each, name, isMended ? pinned : digest));
      }
    }
    return new Realisers(found.values());
  }

  /** Returns the digest of the plugin that those have who are pinned to a digest. */
  inPlaceOf(digest: string): string {
    return this.#successors.get(digest)?.digest ?? digest;
  }

  #learn(common: readonly CurrentPackage[]): boolean {
    const successors = new Map(
      common.flatMap(({ namespace, kind, name, digest, replaces }) =>
        replaces.map((each) => [each, { namespace, kind, name, digest }] as const)
      ),
    );
    const isKnown = successors.size === this.#successors.size &&
      [...successors].every(([old, { digest }]) => this.#successors.get(old)?.digest === digest);
    if (isKnown) return false;
    this.#successors = successors;
    this.#mended = new Map();
    return true;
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
    const successor = this.#successors.get(digest);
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
    if (known) return known;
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
    return plugin;
  }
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
