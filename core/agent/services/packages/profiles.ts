import { commonNamespace, fail } from "../../../base/mod.ts";
import type { CurrentPackage, PackagePins, PackageRef, Store } from "../../../store/mod.ts";
import { isBuiltIn } from "./is_built_in.ts";
import type { ProfileFiles } from "./language.ts";
import { PackageCache } from "./package_cache.ts";
import { pinnedRefs } from "./pins.ts";
import { profilePrefix } from "./profile_files.ts";
import type { RegisteredProfile } from "./views.ts";

export function asRegistered({ package: name, files }: ProfileFiles): RegisteredProfile {
  const texts = [...files].filter(([path]) => /\.ya?ml$/.test(path));
  const encoded = texts.map(([path, { bytes }]) => [path, bytes.toBase64()]);
  return { name, files: Object.fromEntries(encoded) };
}

/** Digests of built-in profiles, by name. */
type BuiltInProfileDigests = Readonly<Record<string, string>>;

/** The versions that a service keeps until its next deploy. */
export interface KeptProfiles {
  /** If two namespaces have a pin of the same name, the later pin applies. */
  readonly pins?: PackagePins;
  /** The built-in profiles of the deployed graph. They follow upgrades, but not a replacement by a user. */
  readonly builtIn?: BuiltInProfileDigests;
}

/** The profiles for one compilation. */
export interface ProfileSelection {
  readonly profiles: ProfileFiles[];
  /** The digests of the built-in profiles, which a graph records. */
  readonly digests: BuiltInProfileDigests;
  /** The profiles that users have registered. */
  readonly registered: readonly PackageRef[];
  /** Returns the profiles with the built-in versions of an earlier graph, or `undefined` if those are still current. */
  asRecorded(recorded?: BuiltInProfileDigests): Promise<ProfileFiles[] | undefined>;
}

/** The profiles that a namespace's templates may import: the namespace's own, then those of `common`. */
export class ProfileCatalog {
  readonly #cache: PackageCache;

  constructor(private readonly store: Store) {
    this.#cache = new PackageCache(store);
  }

  async of(namespace: string, kept?: KeptProfiles): Promise<ProfileFiles[]> {
    return await this.#read(await this.#versions(namespace, kept));
  }

  /** Selects the kept versions, and the current version of every other profile. Fails if a pinned version has been removed. */
  async select(namespace: string, kept?: KeptProfiles): Promise<ProfileSelection> {
    const now = await this.#versions(namespace, kept);
    const builtIn = now.filter(({ by }) => by === "agent");
    return {
      profiles: await this.#read(now),
      digests: Object.fromEntries(builtIn.map(({ name, digest }) => [name, digest])),
      registered: now.filter((each) => !isBuiltIn(each)),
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

  async #versions(
    namespace: string,
    { pins, builtIn = {} }: KeptProfiles = {},
  ): Promise<readonly CurrentPackage[]> {
    const [common, local = []] = await Promise.all(
      [...new Set([commonNamespace, namespace])].map((each) =>
        this.store.packages.currents(each, "profile")
      ),
    );
    const keptBuiltIn = common.filter(({ name }) => name in builtIn).map((each): CurrentPackage =>
      each.by === "agent"
        ? each
        : { ...each, by: "agent", digest: each.succession?.digest ?? builtIn[each.name] }
    );
    const pinned = await Promise.all(pinnedRefs("profile", pins).map((ref) => this.#require(ref)));
    const all = [...common, ...local, ...keptBuiltIn, ...pinned];
    return [...new Map(all.map((each) => [each.name, each])).values()];
  }

  /** Checks the store, because the cache may hold a version that has been removed. */
  async #require(ref: PackageRef): Promise<CurrentPackage> {
    const { namespace, name, digest } = ref;
    const stored = await this.store.packages.list(namespace, "profile");
    if (stored.some((each) => each.name === name && each.digest === digest)) {
      return { ...ref, by: "person", isFirst: false };
    }
    fail("AGENT_PACKAGE_UNKNOWN", {
      what: `There is no profile "${name}" in namespace "${namespace}" with the digest ${digest}`,
      why: "The request imports this version",
      fix: "Register the same version again, or deploy the service again",
    });
  }

  #read(refs: readonly PackageRef[]): Promise<ProfileFiles[]> {
    return Promise.all(refs.map(async (ref) => {
      const files = await this.#cache.read(ref);
      return { package: ref.name, prefix: profilePrefix(ref), files };
    }));
  }
}
