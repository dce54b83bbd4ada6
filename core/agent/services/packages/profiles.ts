import { commonNamespace } from "../../../base/mod.ts";
import type { CurrentPackage, PackageRef, Store } from "../../../store/mod.ts";
import type { ProfileFiles } from "./language.ts";
import { PackageCache } from "./package_cache.ts";
import { profilePrefix } from "./profile_files.ts";
import type { RegisteredProfile } from "./views.ts";

export function asRegistered({ package: name, files }: ProfileFiles): RegisteredProfile {
  const texts = [...files].filter(([path]) => /\.ya?ml$/.test(path));
  const encoded = texts.map(([path, { bytes }]) => [path, bytes.toBase64()]);
  return { name, files: Object.fromEntries(encoded) };
}

/** Digests of built-in profiles, by name. */
type BuiltInProfileDigests = Readonly<Record<string, string>>;

/** The profiles that a namespace's templates may import: the namespace's own, then those of `common`. */
export class ProfileCatalog {
  readonly #cache: PackageCache;

  constructor(private readonly store: Store) {
    this.#cache = new PackageCache(store);
  }

  async of(namespace: string): Promise<ProfileFiles[]> {
    return await this.#read(await this.#currents(namespace));
  }

  /**
   * Returns the current profiles, and the digests of the built-in ones, which a graph records. `asRecorded` returns the profiles
   * with the built-in versions of an earlier graph, or `undefined` if those are still current.
   */
  async forDeploy(namespace: string): Promise<{
    readonly current: ProfileFiles[];
    readonly digests: BuiltInProfileDigests;
    asRecorded(recorded?: BuiltInProfileDigests): Promise<ProfileFiles[] | undefined>;
  }> {
    const now = await this.#currents(namespace);
    const builtIn = now.filter(({ by }) => by === "agent");
    return {
      current: await this.#read(now),
      digests: Object.fromEntries(builtIn.map(({ name, digest }) => [name, digest])),
      asRecorded: (recorded) => this.#asRecorded(now, recorded),
    };
  }

  /** A graph without a record used the first version. */
  async #asRecorded(
    now: readonly CurrentPackage[],
    recorded: BuiltInProfileDigests = {},
  ): Promise<ProfileFiles[] | undefined> {
    const earlier = now.map((each): PackageRef => {
      if (each.by !== "agent") return each;
      const digest = recorded[each.name] ?? each.succession?.replaces.at(-1) ?? each.digest;
      return { ...each, digest };
    });
    if (earlier.every(({ digest }, at) => digest === now[at].digest)) return undefined;
    return await this.#read(earlier);
  }

  async #currents(namespace: string): Promise<readonly CurrentPackage[]> {
    const found = await Promise.all(
      [...new Set([commonNamespace, namespace])].map((each) =>
        this.store.packages.currents(each, "profile")
      ),
    );
    return [...new Map(found.flat().map((each) => [each.name, each])).values()];
  }

  #read(refs: readonly PackageRef[]): Promise<ProfileFiles[]> {
    return Promise.all(refs.map(async (ref) => {
      const files = await this.#cache.read(ref);
      return { package: ref.name, prefix: profilePrefix(ref), files };
    }));
  }
}
