import { commonNamespace } from "../../../base/mod.ts";
import type { CurrentPackage, PackageRef, Store } from "../../../store/mod.ts";
import type { ProfileFiles } from "./language.ts";
import { PackageCache } from "./package_cache.ts";
import { profilePrefix } from "./profile_files.ts";
import type { RegisteredProfile } from "./views.ts";

/** Returns the TOSCA files of a profile as they are sent. */
export function asRegistered({ package: name, files }: ProfileFiles): RegisteredProfile {
  const texts = [...files].filter(([path]) => /\.ya?ml$/.test(path));
  return {
    name,
    files: Object.fromEntries(texts.map(([path, { bytes }]) => [path, bytes.toBase64()])),
  };
}

/** Digests of profiles that agents have brought, by name. */
export type BroughtProfiles = Readonly<Record<string, string>>;

/** The profiles that templates of a namespace may import: its own, then those of `common`. */
export class ProfileCatalog {
  readonly #store: Store;
  readonly #cache: PackageCache;

  constructor(store: Store) {
    this.#store = store;
    this.#cache = new PackageCache(store);
  }

  async of(namespace: string): Promise<ProfileFiles[]> {
    return await this.#read(await this.#currents(namespace));
  }

  /** Returns which of them agents have brought, as a graph keeps it. */
  async brought(namespace: string): Promise<BroughtProfiles> {
    const found = (await this.#currents(namespace)).filter(({ by }) => by === "agent");
    return Object.fromEntries(found.map(({ name, digest }) => [name, digest]));
  }

  /**
   * Returns the profiles with those that agents had brought when a graph was made; nothing where they are the same. A graph of
   * which that is not known is of the first version.
   */
  async asThen(
    namespace: string,
    then: BroughtProfiles = {},
  ): Promise<ProfileFiles[] | undefined> {
    const now = await this.#currents(namespace);
    const earlier = now.map((each): PackageRef => {
      if (each.by !== "agent") return each;
      const digest = then[each.name] ?? each.succession?.replaces.at(-1) ?? each.digest;
      return { ...each, digest };
    });
    if (earlier.every(({ digest }, at) => digest === now[at].digest)) return undefined;
    return await this.#read(earlier);
  }

  async #currents(namespace: string): Promise<readonly CurrentPackage[]> {
    const found = new Map<string, CurrentPackage>();
    for (const each of new Set([commonNamespace, namespace])) {
      for (const current of await this.#store.packages.currents(each, "profile")) {
        found.set(current.name, current);
      }
    }
    return [...found.values()];
  }

  #read(refs: readonly PackageRef[]): Promise<ProfileFiles[]> {
    return Promise.all(
      refs.map(async (ref) => ({
        package: ref.name,
        prefix: profilePrefix(ref),
        files: await this.#cache.read(ref),
      })),
    );
  }
}
