import {
  compareStrings,
  fail,
  type JsonObject,
  message,
  parentOf,
  ProblemError,
  suggest,
} from "../../base/mod.ts";
import { type FileInfo, ifMissing } from "../../ports/mod.ts";
import type { StoreContext } from "../files/context.ts";
import { makeDurableDirectory, removeTree } from "../files/directories.ts";
import { plainCodec } from "../documents/serialization.ts";
import { guarded, isFileError } from "../files/file_problems.ts";
import { listAndSweep, temporaryPath } from "../files/temporary_files.ts";
import { changeDocument } from "../documents/change_document.ts";
import type { PackageRef } from "../schemas/packages.ts";
import { fileNowMs } from "../files/file_time.ts";
import { FileDigests } from "../files/file_digests.ts";
import { LinkedGenerations } from "../documents/generations.ts";
import { decodeName, Layout } from "../files/layout.ts";
import { ReplacedDocument } from "../documents/replaced_document.ts";
import {
  checkPackageFiles,
  checkPackagePath,
  largeBytesMin,
  packageDigest,
  type PackageFile,
  packageLimits,
} from "./package_digest.ts";
import { type FilePart, largeFile, UploadedFiles } from "./uploaded_files.ts";
import type { CurrentPackage, PackageChooser, Packages, Succession } from "../store.ts";

/** The metadata of one package version, stored as `<name>/<digest>.yaml` next to the directory with its files. */
interface PackageFacts {
  readonly digest: string;
  readonly facts: JsonObject;
  /** RFC 3339. */
  readonly registered: string;
}

/** The digest that a package name currently refers to: `<name>/current.<generation>`. */
interface CurrentSpec {
  readonly digest: string;
  readonly by?: PackageChooser;
  /** For a built-in package, the digests that it replaced, newest first. */
  readonly replaces?: readonly string[];
  /**
   * If a user registered `digest`, the history of the built-in versions. Services keep their built-in version until
   * they switch to the user's package.
   */
  readonly brought?: Succession;
}

/** The maximum length of `replaces`. */
const replacedMax = 50;

/** Content-addressed package storage. Each version is a complete, immutable directory named after its digest. */
export class DirectoryPackages implements Packages {
  readonly #context: StoreContext;
  readonly #layout: Layout;
  readonly #digests: FileDigests;
  readonly #sent: UploadedFiles;

  constructor(context: StoreContext) {
    this.#context = context;
    this.#digests = new FileDigests(context.files, () => fileNowMs(context));
    this.#sent = new UploadedFiles(context, this.#digests);
    this.#layout = new Layout(context.root);
  }

  put(
    where: Omit<PackageRef, "digest">,
    files: ReadonlyMap<string, PackageFile>,
    facts: JsonObject,
    by: PackageChooser = "person",
  ): Promise<PackageRef> {
    return guarded(this.#context, `store ${describe(where)}`, async () => {
      checkPackageFiles(files);
      const { namespace, kind, name } = where;
      const ref = { namespace, kind, name, digest: packageDigest(files) };
      await this.#putFiles(ref, files);
      const known = await this.#facts(ref).read();
      // Registering a version that a deploy has stored exempts the version from pruning.
      if (!known || known.facts.deployed && !facts.deployed) {
        const registered = new Date(this.#context.clock.nowMs()).toISOString();
        await this.#facts(ref).write({ digest: ref.digest, facts, registered });
      }
      await this.#updateCurrent(where, (current) => afterRegistration(ref.digest, by, current));
      return ref;
    });
  }

  async current(where: Omit<PackageRef, "digest">): Promise<PackageRef | undefined> {
    const document = await this.#current(where).listed();
    const { namespace, kind, name } = where;
    return document && { namespace, kind, name, digest: document.spec.digest };
  }

  currents(namespace: string, kind: PackageRef["kind"]): Promise<CurrentPackage[]> {
    return guarded(this.#context, `look up the packages of kind ${kind}`, async () => {
      const names = await listAndSweep(this.#context, this.#layout.packages(namespace, kind));
      const found = await Promise.all(names.map(async (each): Promise<CurrentPackage[]> => {
        const where = { namespace, kind, name: decodeName(each) };
        const pointer = await this.#current(where).listed();
        if (pointer === undefined) return [];
        const { digest, by } = pointer.spec;
        const succession = successionIn(pointer.spec);
        const isFirst = pointer.generation === 1;
        return [{
          ...where,
          digest,
          isFirst,
          ...(by && { by }),
          ...(succession && { succession }),
        }];
      }));
      return found.flat();
    });
  }

  list(
    namespace: string,
    kind: PackageRef["kind"],
  ): Promise<(PackageRef & { facts: JsonObject; registered: string })[]> {
    return guarded(this.#context, `list the packages of kind ${kind}`, async () => {
      const found: (PackageRef & { facts: JsonObject; registered: string })[] = [];
      for (
        const each of await listAndSweep(this.#context, this.#layout.packages(namespace, kind))
      ) {
        const name = decodeName(each);
        found.push(...await this.#registered({ namespace, kind, name }));
      }
      return found;
    });
  }

  files(ref: PackageRef): Promise<ReadonlyMap<string, PackageFile>> {
    return guarded(this.#context, `read ${describe(ref)}`, async () => {
      const found = new Map<string, PackageFile>();
      const directory = this.#directory(ref);
      if (!(await this.#context.files.stat(directory))) missing(ref);
      const budget = { leftBytes: packageLimits.readBytesMax };
      await this.#collect(ref.kind, directory, "", found, budget);
      const digest = packageDigest(found);
      if (digest !== ref.digest) {
        fail("STATE_PACKAGE_DAMAGED", {
          what: `Cannot use ${describe(ref)}: its files do not match its digest`,
          where: { host: this.#context.writer.host, subject: directory },
          why: `They were changed, or the disk is failing: found ${digest}, wanted ${ref.digest}`,
          fix: "Register the package again from its source",
        });
      }
      return found;
    });
  }

  file(ref: PackageRef, path: string): Promise<Uint8Array | undefined> {
    const read = () =>
      this.#context.files.readBytes(this.path(ref, path)).catch(ifMissing(undefined));
    return guarded(this.#context, `read ${describe(ref)}`, read);
  }

  removeUnusedFiles(): Promise<void> {
    return guarded(this.#context, "remove unused files", () => this.#sent.removeUnused());
  }

  takePart(part: FilePart): Promise<number> {
    const what = "store an uploaded file";
    return guarded(this.#context, what, () => this.#sent.take(part));
  }

  sentFile(digest: string, executable: boolean, sender?: string): Promise<PackageFile> {
    return guarded(this.#context, "find a file", () => this.#sent.find(digest, executable, sender));
  }

  path(ref: PackageRef, file: string): string {
    checkPackagePath(file);
    return `${this.#directory(ref)}/${file}`;
  }

  remove(ref: PackageRef): Promise<void> {
    return guarded(this.#context, `remove ${describe(ref)}`, async () => {
      const others = (await this.#registered(ref)).filter(({ digest }) => digest !== ref.digest)
        .sort((a, b) => compareStrings(a.registered, b.registered));
      const successor = others.at(-1);
      if (!successor) return await this.#discard(this.#layout.package(ref));
      await this.#updateCurrent(
        ref,
        (current) =>
          current?.digest === ref.digest ? { ...current, digest: successor.digest } : current,
      );
      await this.#facts(ref).remove();
      await this.#discard(this.#directory(ref));
    });
  }

  /** Writes the files to a temporary directory and renames it, so that a package is never partly visible. */
  async #putFiles(ref: PackageRef, files: ReadonlyMap<string, PackageFile>): Promise<void> {
    const directory = this.#directory(ref);
    const isThere = await this.#context.files.stat(directory) !== undefined;
    if (isThere && await this.#isIntact(ref)) return;
    await makeDurableDirectory(this.#context, parentOf(directory));
    const temporary = temporaryPath(this.#context, directory);
    try {
      await this.#context.files.makeDirectory(temporary);
      await this.#writeFiles(temporary, files);
      // The existing copy is damaged. Discard it only after the replacement is complete.
      if (isThere) await this.#discard(directory);
      await this.#context.files.rename(temporary, directory);
    } catch (error) {
      await removeTree(this.#context, temporary).catch(() => {});
      // Tolerate a concurrent upload of the same package.
      if (!isFileError(error, "EEXIST", "ENOTEMPTY") || !(await this.#isIntact(ref))) throw error;
    }
    await this.#context.files.syncDirectory(parentOf(directory));
  }

  async #writeFiles(directory: string, files: ReadonlyMap<string, PackageFile>): Promise<void> {
    const directories = new Set<string>([directory]);
    for (const [path, { bytes, executable, large }] of files) {
      const target = `${directory}/${path}`;
      const parent = parentOf(target);
      if (!directories.has(parent)) {
        await this.#context.files.makeDirectory(parent, { parents: true });
        for (let each = parent; !directories.has(each); each = parentOf(each)) {
          directories.add(each);
        }
      }
      if (large) await this.#context.files.link(large.path, target);
      else await this.#context.files.writeNew(target, bytes, { mode: executable ? 0o755 : 0o644 });
    }
    for (const each of directories) await this.#context.files.syncDirectory(each);
  }

  /** Whether a package exists and matches its digest. Read errors are thrown, because they do not prove damage. */
  async #isIntact(ref: PackageRef): Promise<boolean> {
    try {
      await this.files(ref);
      return true;
    } catch (error) {
      const { code } = error instanceof ProblemError ? error.problem : {};
      if (code === "STATE_PACKAGE_DAMAGED" || code === "STATE_PACKAGE_MISSING") return false;
      throw error;
    }
  }

  async #collect(
    kind: PackageRef["kind"],
    directory: string,
    prefix: string,
    found: Map<string, PackageFile>,
    budget: { leftBytes: number },
  ): Promise<void> {
    const { files } = this.#context;
    for (const name of await files.list(directory)) {
      const path = `${directory}/${name}`;
      const info = await files.stat(path);
      if (info?.kind === "directory") {
        await this.#collect(kind, path, `${prefix}${name}/`, found, budget);
      } else if (info?.kind === "file" && isLarge(kind, name, info)) {
        const executable = (info.mode & 0o100) !== 0;
        const large = await largeFile(this.#context, this.#digests, path, info);
        found.set(`${prefix}${name}`, { bytes: new Uint8Array(), executable, large });
      } else if (info?.kind === "file") {
        budget.leftBytes -= info.sizeBytes;
        // Stop at the limit. Excess files, like links or devices, were not written by the store and will fail the
        // digest check.
        if (budget.leftBytes < 0 || found.size > packageLimits.filesMax) return;
        const executable = (info.mode & 0o100) !== 0;
        found.set(`${prefix}${name}`, { bytes: await files.readBytes(path), executable });
      } else found.set(`${prefix}${name}`, { bytes: new Uint8Array(), executable: false });
    }
  }

  async #registered(
    where: Omit<PackageRef, "digest">,
  ): Promise<(PackageRef & { facts: JsonObject; registered: string })[]> {
    const { namespace, kind, name } = where;
    const found: (PackageRef & { facts: JsonObject; registered: string })[] = [];
    for (const each of await listAndSweep(this.#context, this.#layout.package(where))) {
      const hex = /^sha256-([0-9a-f]{64})\.yaml$/.exec(each)?.[1];
      if (!hex) continue;
      const ref = { namespace, kind, name, digest: `sha256:${hex}` };
      const spec = await this.#facts(ref).read();
      if (spec) found.push({ ...ref, facts: spec.facts, registered: spec.registered });
    }
    return found;
  }

  /** Updates the digest that a package name refers to, by compare-and-swap. */
  async #updateCurrent(
    where: Omit<PackageRef, "digest">,
    choose: (current: CurrentSpec | undefined) => CurrentSpec | undefined,
  ): Promise<void> {
    await changeDocument(this.#current(where), (now) => {
      const chosen = choose(now);
      return chosen === now ? undefined : chosen;
    });
  }

  /** Renames a directory before deleting it, so that a partly deleted package is never visible. */
  async #discard(path: string): Promise<void> {
    const aside = temporaryPath(this.#context, path);
    try {
      await this.#context.files.rename(path, aside);
    } catch (error) {
      if (isFileError(error, "ENOENT")) return;
      throw error;
    }
    await removeTree(this.#context, aside);
  }

  #current(where: Omit<PackageRef, "digest">): LinkedGenerations<CurrentSpec> {
    const directory = this.#layout.package(where);
    return new LinkedGenerations(this.#context, directory, "current", plainCodec("current"));
  }

  #facts(ref: PackageRef): ReplacedDocument<PackageFacts> {
    return new ReplacedDocument(
      this.#context,
      `${this.#directory(ref)}.yaml`,
      plainCodec<PackageFacts>("package"),
    );
  }

  #directory(ref: PackageRef): string {
    const hex = /^sha256:([0-9a-f]{64})$/.exec(ref.digest)?.[1];
    if (!hex) missing(ref);
    return `${this.#layout.package(ref)}/sha256-${hex}`;
  }
}

/**
 * YAML files and plugin files are always loaded into memory, because the compiler or plugin runtime needs them anyway.
 */
function isLarge(kind: PackageRef["kind"], name: string, { sizeBytes }: FileInfo): boolean {
  return sizeBytes >= largeBytesMin && kind !== "plugin" && !/\.ya?ml$/.test(name);
}

/** Returns the `current` document after a digest is registered. That digest no longer counts as replaced. */
function afterRegistration(
  digest: string,
  by: PackageChooser,
  current: CurrentSpec | undefined,
): CurrentSpec {
  if (current === undefined) return { digest, by };
  if (current.digest === digest) return current;
  const before = successionIn(current);
  const earlier = before?.replaces.filter((each) => each !== digest) ?? [];
  if (by === "agent") {
    return { digest, by, replaces: [current.digest, ...earlier].slice(0, replacedMax) };
  }
  if (before === undefined || earlier.length === 0) return { digest, by };
  return { digest, by, brought: { digest: before.digest, replaces: earlier } };
}

function successionIn({ digest, replaces, brought }: CurrentSpec): Succession | undefined {
  return replaces ? { digest, replaces } : brought;
}

function describe(where: Omit<PackageRef, "digest">): string {
  return `${where.kind} "${where.name}"`;
}

function missing(ref: PackageRef): never {
  fail("STATE_PACKAGE_MISSING", {
    what: `Cannot find ${describe(ref)} of digest "${ref.digest}" in namespace "${ref.namespace}"`,
    fix: message("Register it, or list what is registered: ", suggest(`${ref.kind} list`)),
  });
}
