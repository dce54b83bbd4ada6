/** Compares the data that each program finds at each path. */
import { formatServiceRef } from "../../base/mod.ts";
import { type Consequence, formatNames, type Viewpoint } from "./entries.ts";
import type { DirectoryFact, DirectoryUser, Facts, ProgramFact } from "./facts.ts";
import { keepsPath, rewritesPath } from "./path_words.ts";

/** One side of a change, indexed by program id. */
interface Side {
  readonly programs: ReadonlyMap<string, ProgramFact>;
  readonly uses: ReadonlyMap<string, readonly Use[]>;
}

interface Use extends DirectoryUser {
  readonly directory: DirectoryFact;
}

/** The programs that would start without the data of a directory. */
interface Loss {
  readonly programs: readonly string[];
  readonly path?: string;
  /** The end of a sentence that starts with the location of the data. */
  readonly why: string;
  readonly keep: string;
}

export function dataImpact(before: Facts, after: Facts, viewpoint: Viewpoint): Consequence[] {
  const comparison = new DataComparison(before, after);
  const abandoned: DirectoryFact[] = [];
  const found = before.directories.flatMap((old) => {
    const losses = comparison.lossesOf(old);
    if (losses.length > 0) return losses.map((each) => lossEntry(old, each, after, viewpoint));
    if (comparison.isAbandoned(old)) abandoned.push(old);
    return [...comparison.hiddenParts(old), ...comparison.endOfProtection(old)];
  });
  return [...found, ...Map.groupBy(abandoned, ({ vertex }) => vertex).values().map(abandonedEntry)];
}

class DataComparison {
  readonly #before: Side;
  readonly #after: Side;
  readonly #oldNodes: ReadonlySet<string | undefined>;
  readonly #remainingNodes: ReadonlySet<string>;
  readonly #holders = new Map<string, DirectoryFact[]>();
  readonly #replacements: readonly DirectoryFact[];

  constructor(before: Facts, after: Facts) {
    [this.#before, this.#after] = [before, after].map(indexSide);
    this.#oldNodes = new Set(before.programs.map(({ node }) => node));
    this.#remainingNodes = new Set(after.programs.map(({ node }) => node));
    this.#replacements = after.directories.filter(({ replacement }) => replacement);
    for (const each of after.directories) {
      for (const key of each.data) this.#holders.getOrInsert(key, []).push(each);
    }
  }

  /** Returns one loss for each path at which programs have found the data. */
  lossesOf(old: DirectoryFact): Loss[] {
    if (this.#hasOnlyRemovedUsers(old)) return [this.#lossByRename(old) ?? []].flat();
    // A replica that a scale-down removes returns to its data later.
    const losses = old.users.filter(({ program }) => this.#after.programs.has(program))
      .flatMap((user) => this.#lossAt(old, user, user.program) ?? []);
    losses.push(...[this.#lossBesideOtherUsers(old) ?? []].flat());
    return [...Map.groupBy(losses, ({ path }) => path).values()].map((same) => (
      { ...same[0], programs: [...new Set(same.flatMap(({ programs }) => programs))] }
    ));
  }

  isAbandoned(old: DirectoryFact): boolean {
    return this.#hasOnlyRemovedUsers(old) && this.#holdersOf(old).length === 0;
  }

  /** Warns of each new mount below a mount point with data. Only the host knows whether the data has files there. */
  hiddenParts(old: DirectoryFact): Consequence[] {
    return old.users.filter(({ isMounted, path }) => isMounted && path).flatMap((user) => {
      const { path, program } = user;
      const known = this.#before.uses.get(program)!.map((each) => each.path);
      const uses = this.#after.uses.get(program) ?? [];
      if (!uses.some((each) => each.path === path && hasDataOf(each.directory, old))) return [];
      return uses.filter((each) => each.path?.startsWith(`${path}/`) && !known.includes(each.path))
        .map((each): Consequence => ({
          level: "warning",
          kind: "data",
          message:
            `The new mount at "${each.path}" in ${program} hides any files that ${old.id} has there`,
          path: each.path,
        }));
    });
  }

  endOfProtection(old: DirectoryFact): Consequence[] {
    if (old.isScratch || !this.#holdersOf(old).some(({ isScratch }) => isScratch)) return [];
    const message =
      `The data of "${old.vertex}" becomes scratch, so it is deleted if its replica moves, is scaled down or is removed`;
    return [{ level: "warning", kind: "data", message }];
  }

  #holdersOf({ data }: DirectoryFact): readonly DirectoryFact[] {
    return data.flatMap((key) => this.#holders.get(key) ?? []);
  }

  #hasOnlyRemovedUsers({ users }: DirectoryFact): boolean {
    return users.every((each) => this.#isRemoved(each));
  }

  #isRemoved({ program }: DirectoryUser): boolean {
    return !this.#after.programs.has(program) &&
      !this.#remainingNodes.has(this.#before.programs.get(program)?.node ?? "");
  }

  /** Checks whether `program` finds the data where `user` has found it. */
  #lossAt(old: DirectoryFact, user: DirectoryUser, program: string): Loss | undefined {
    const uses = this.#after.uses.get(program) ?? [];
    const holding = uses.filter(({ directory }) => hasDataOf(directory, old));
    if (holding.some((each) => this.#isFoundAt(user, each))) return undefined;
    const { isMounted, path } = user;
    const there = uses.find((each) => isMounted && path !== undefined && each.path === path);
    const common = { programs: [program], path };
    if (holding.length === 0) {
      const next = there ?? uses.find(({ directory }) => directory.replacement === "empty");
      return { ...common, ...withoutDirectory(old, next?.directory) };
    }
    if (holding[0].subpath !== user.subpath) {
      const folder = holding[0].subpath?.slice(1);
      return {
        ...common,
        why: `, but ${folder ? `its folder "${folder}"` : "the whole directory"} would be mounted`,
        keep: "keep the subpath of the mount",
      };
    }
    return {
      ...common,
      why: there
        ? `, but ${there.directory.id} would be mounted there`
        : `, which would be at "${holding[0].path}" instead`,
      keep:
        `keep the node "${old.vertex}" at "${path}", or change that path in the program's settings too`,
    };
  }

  #isFoundAt(old: DirectoryUser, next: DirectoryUser): boolean {
    if (old.path === undefined || next.path === undefined) return true;
    const [oldFolder, nextFolder] = [old.subpath ?? "", next.subpath ?? ""];
    if (!`${oldFolder}/`.startsWith(`${nextFolder}/`)) return false;
    const nextPath = next.path + oldFolder.slice(nextFolder.length);
    if (old.path === nextPath) return true;
    const before = this.#before.programs.get(old.program)?.pathWords ?? [];
    const after = this.#after.programs.get(next.program)?.pathWords ?? [];
    // The image of a container has a built-in path. A process knows only the paths of its settings.
    return old.isMounted && next.isMounted
      ? rewritesPath(before, after, old.path, nextPath)
      : !keepsPath(before, after, old.path);
  }

  /** A renamed program looks like a removal and an addition, and gets a new directory even of the same node. */
  #lossByRename(old: DirectoryFact): Loss | undefined {
    const holders = this.#holdersOf(old);
    if (holders.length > 0) return this.#lossOfHeirs(old, holders);
    return this.#lossByReplacement(old, this.#replacements);
  }

  /** The data is still in use, so only a new program with the same directory node counts as a renamed user. */
  #lossBesideOtherUsers(shared: DirectoryFact): Loss | undefined {
    const old = { ...shared, users: shared.users.filter((each) => this.#isRemoved(each)) };
    if (old.users.length === 0) return undefined;
    const hasNewUser = ({ users }: DirectoryFact): boolean =>
      users.some(({ program }) => !this.#oldNodes.has(this.#after.programs.get(program)?.node));
    const holders = this.#holdersOf(old).filter(hasNewUser);
    if (holders.length > 0) return this.#lossOfHeirs(old, holders);
    const others = this.#replacements.filter((it) => it.vertex === old.vertex && hasNewUser(it));
    return this.#lossByReplacement(old, others);
  }

  #lossByReplacement(old: DirectoryFact, replacements: readonly DirectoryFact[]): Loss | undefined {
    const candidates = this.#likeliest(old, replacements);
    const next = candidates.find(({ index }) => index === old.index) ?? candidates.at(0);
    if (next === undefined) return undefined;
    const { keep, why } = withoutDirectory(old, next);
    const removed = formatNames(old.users.map(({ program }) => program));
    const programs = new Set(
      candidates.flatMap(({ users }) => users.map(({ program }) => program)),
    );
    return { programs: [...programs], why: `${why}. ${removed} is removed or renamed`, keep };
  }

  /** Returns the new directories that resemble `old` the most. There are several if several programs may be its renamed user. */
  #likeliest(old: DirectoryFact, replacements: readonly DirectoryFact[]): readonly DirectoryFact[] {
    const programsOf = ({ users }: DirectoryFact, { programs }: Side): ProgramFact[] =>
      users.flatMap(({ program }) => programs.get(program) ?? []);
    const removed = programsOf(old, this.#before);
    const byRank = Map.groupBy(replacements, (next) => {
      const shares = (traitOf: (program: ProgramFact) => string | undefined): boolean =>
        programsOf(next, this.#after).some((a) => removed.some((b) => traitOf(a) === traitOf(b)));
      return [
        next.replacement === "empty",
        next.vertex === old.vertex,
        shares(({ image }) => image),
        shares(({ id, node }) => id.slice(node.length)),
      ].reduce((rank, isMatch) => rank * 2 + Number(isMatch), 0);
    });
    return byRank.get(Math.max(...byRank.keys())) ?? [];
  }

  /** Checks the new containers that get the data of a removed container with the same image. */
  #lossOfHeirs(old: DirectoryFact, holders: readonly DirectoryFact[]): Loss | undefined {
    const heirs = holders.flatMap(({ users }) => users.map(({ program }) => program))
      .filter((id) => !this.#before.programs.has(id));
    for (const user of old.users) {
      const { image } = this.#before.programs.get(user.program) ?? {};
      const same = heirs.filter((id) => image && this.#after.programs.get(id)?.image === image);
      const losses = same.map((id) => this.#lossAt(old, user, id));
      if (losses.length > 0 && !losses.includes(undefined)) return losses[0];
    }
  }
}

function indexSide({ directories, programs }: Facts): Side {
  const uses = directories.flatMap((directory) =>
    directory.users.map((user): Use => ({ ...user, directory }))
  );
  return {
    programs: new Map(programs.map((each) => [each.id, each])),
    uses: Map.groupBy(uses, ({ program }) => program),
  };
}

function hasDataOf(next: DirectoryFact, old: DirectoryFact): boolean {
  return next.data.some((key) => old.data.includes(key));
}

function withoutDirectory(old: DirectoryFact, next?: DirectoryFact): Pick<Loss, "why" | "keep"> {
  return {
    why: next === undefined
      ? ", which would no longer be used"
      : next.replacement === "earlier"
      ? `, but ${next.id} would be used instead, with its earlier data`
      : next.replacement
      ? `, and ${next.id} would be a new, empty directory`
      : `, but ${next.id} would be mounted there`,
    keep: `keep the names of the node "${old.vertex}" and of the nodes that use it`,
  };
}

function describeData({ id, location }: DirectoryFact): string {
  return location === undefined ? id : `${id} ("${location}")`;
}

function lossEntry(
  old: DirectoryFact,
  { programs, path, why, keep }: Loss,
  after: Facts,
  { ref }: Viewpoint,
): Consequence {
  const { code = "PLAN_DATA_EMPTY", ...given } = old.loss ?? {};
  const event = `would start without the data in ${old.id}${path ? ` at "${path}"` : ""}`;
  const replicas = after.programs.filter(({ id, node }) => id !== node && programs.includes(node));
  return {
    level: "harm",
    kind: "data",
    code,
    message: `${formatNames(programs)} ${event}`,
    instances: replicas.length > 0 ? [...new Set(replicas.map(({ id }) => id))] : programs,
    ...(path !== undefined && { path }),
    problem: {
      what: `${formatNames(programs)} of "${formatServiceRef(ref)}" ${event}`,
      where: { ...(old.host !== undefined && { host: old.host }), subject: old.id },
      why: `The data is in ${describeData(old)}${why}`,
      fix: `To keep the data, ${keep}\n` +
        "To start without the data, repeat the command with --confirm. The data of a removed node is set aside",
      ...given,
    },
  };
}

/** `directories` are the instances of one node. */
function abandonedEntry(directories: readonly DirectoryFact[]): Consequence {
  const users = new Set(directories.flatMap(({ users }) => users.map(({ program }) => program)));
  const data = directories.length === 1
    ? describeData(directories[0])
    : formatNames(directories.map(({ id }) => id));
  const removed = `${formatNames([...users])} ${users.size === 1 ? "is" : "are"} removed`;
  const message = directories.some(({ isPurged }) => isPurged)
    ? `${removed}, and the data in ${data} is deleted`
    : `${removed}, and no program uses the data in ${data} any more`;
  return { level: "warning", kind: "data", message };
}
