/** Finds the directories that this host must write to, but whose file system is read-only. The checks write nothing. */
import { formatServiceRef, type ServiceRef } from "../../../../base/mod.ts";
import type { Clout } from "../../../../clout/mod.ts";
import { partsOfInstanceId } from "../../../../plan/mod.ts";
import type { Item } from "../../../../plugin/mod.ts";
import { FileError, ifMissing } from "../../../../ports/mod.ts";
import {
  type FailureSpec,
  isFileError,
  isReadOnly,
  type Mount,
  mountOf,
  parseMounts,
} from "../../../../store/mod.ts";
import type { AgentContext } from "../../../runtime/context/agent_context.ts";
import { directoryUses } from "../../../services/users/directory_owners.ts";

type Failures = Record<string, Omit<FailureSpec, "since">>;

interface WrittenDirectory {
  readonly path: string;
  /** The path without symbolic links. */
  readonly realPath: string;
}

interface ServiceDirectory extends WrittenDirectory {
  readonly of: NonNullable<FailureSpec["of"]>;
}

interface MountTable {
  readonly text: string;
  readonly mounts: readonly Mount[];
  /** The mount of each path that has been looked up. */
  readonly byPath: Map<string, Mount | undefined>;
}

const containerStorage = "/var/lib/containers/storage";

export class ReadOnlyDisks {
  /** The directories that running programs write to, by service. */
  readonly #ofServices = new Map<string, readonly ServiceDirectory[]>();
  /** By process. A table is parsed only if its text has changed. */
  readonly #tables = new Map<string, MountTable>();
  #own: readonly WrittenDirectory[] | undefined;

  constructor(private readonly context: Pick<AgentContext, "files" | "host" | "options">) {}

  /** Replaces the watched directories of a service. */
  async watch(ref: ServiceRef, items: readonly Item[], clout: Clout): Promise<void> {
    const service = formatServiceRef(ref);
    const known = this.#ofServices.get(service) ?? [];
    const found: ServiceDirectory[] = [];
    for (const { directory: { id, properties }, path, writers } of directoryUses(items, clout)) {
      const isMountedReadOnly = String(properties.options).split(",").includes("ro");
      if (isMountedReadOnly || !writers.some(({ want }) => want === "running")) continue;
      // The server of a mounted file system may hang.
      const realPath = properties.source || properties.shared_volume
        ? path
        : known.find((each) => each.path === path)?.realPath ?? await this.#resolve(path);
      const of = { ref, name: partsOfInstanceId(id).node, instance: id };
      if (realPath !== undefined) found.push({ of, path, realPath });
    }
    if (found.length > 0) this.#ofServices.set(service, found);
    else this.#ofServices.delete(service);
  }

  async failures(): Promise<Failures> {
    const { host, options: { hostName, systemd } } = this.context;
    const failures: Failures = {};
    const fix =
      `Check the disk for errors (dmesg on ${hostName}), then repair it or mount it read-write`;
    const ownTable = await this.#read("self");
    for (const [{ path }, { at }] of await this.#find(ownTable, await this.#ownDirectories())) {
      failures[`read-only ${host} at ${at}`] ??= {
        ...{ kind: "disk", host, blocksPlacement: true, fix },
        title: `${hostName} cannot write to "${path}"`,
        why: `The file system at "${at}" is read-only, so the host gets no new instances`,
      };
    }
    const directories = [...this.#ofServices.values()].flat();
    if (directories.length === 0) return failures;
    // Programs inherit the mounts of systemd, which differ if the agent's unit has a sandbox.
    const ofSystemd = systemd === "none" ? undefined : await this.#read("1");
    const table = ofSystemd?.text ? ofSystemd : ownTable;
    for (const [{ of, path }, { at }] of await this.#find(table, directories)) {
      const service = formatServiceRef(of.ref);
      failures[`read-only ${host} ${service} ${at}`] ??= {
        ...{ kind: "disk", host, of, services: [of.ref] },
        title: `${service} cannot write to "${path}" on ${hostName}`,
        why: `The file system at "${at}" is read-only`,
        fix: `${fix}. If the programs only read the directory, declare their use as read-only`,
      };
    }
    return failures;
  }

  /** Omits the directories that do not exist, because a host without podman may have a read-only root by design. */
  async #ownDirectories(): Promise<readonly WrittenDirectory[]> {
    const { isRelocated, mode, own, paths: { data, quadlets, units } } = this.context.options;
    // In user mode, the storage is beside the agent's folder in `XDG_DATA_HOME`.
    const storage = mode === "system"
      ? containerStorage
      : data.replace(/\/khutulun\/data$/, "/containers/storage");
    const found: WrittenDirectory[] = [];
    for (const path of [own, data, units, quadlets, isRelocated ? undefined : storage]) {
      if (path === undefined) continue;
      const realPath = this.#own?.find((each) => each.path === path)?.realPath ??
        await this.#resolve(path);
      if (realPath !== undefined) found.push({ path, realPath });
    }
    return this.#own = found;
  }

  /** Returns `undefined` if the path does not exist. */
  #resolve(path: string): Promise<string | undefined> {
    return this.context.files.realPath(path).catch(ifMissing(undefined)).catch((error) => {
      if (error instanceof FileError) return path;
      throw error;
    });
  }

  async #read(process: "self" | "1"): Promise<MountTable> {
    const text = await this.context.files.readText(`/proc/${process}/mountinfo`).catch((error) => {
      // The mount option `hidepid` hides the processes of other users.
      if (isFileError(error, "ENOENT", "EACCES", "EPERM")) return "";
      throw error;
    });
    if (this.#tables.get(process)?.text !== text) {
      this.#tables.set(process, { text, mounts: parseMounts(text), byPath: new Map() });
    }
    return this.#tables.get(process)!;
  }

  /** Returns the directories that are read-only, each with its mount. */
  async #find<Directory extends WrittenDirectory>(
    { byPath, mounts }: MountTable,
    directories: readonly Directory[],
  ): Promise<[Directory, Mount][]> {
    const byMount = Map.groupBy(
      directories,
      ({ realPath }) => byPath.getOrInsertComputed(realPath, () => mountOf(mounts, realPath)),
    );
    const found: [Directory, Mount][] = [];
    for (const [mount, group] of byMount) {
      if (mount && (isReadOnly(mount) || await this.#hasAborted(mount, group[0].realPath))) {
        for (const each of group) found.push([each, mount]);
      }
    }
    return found;
  }

  /**
   * Some kernels before Linux 6.15 stop all writes to ext4 after an error, without a change of the mount table. A sync then fails.
   * A sync costs a journal commit, so only a file system that has recorded an error is tested.
   */
  async #hasAborted({ source, type }: Mount, directory: string): Promise<boolean> {
    if (type !== "ext4") return false;
    const { files } = this.context;
    if (!source.startsWith("/")) return false;
    const device = (await this.#resolve(source) ?? source).split("/").at(-1);
    const errors = await files.readText(`/sys/fs/ext4/${device}/errors_count`).catch(() => "0");
    return Number(errors) > 0 && await files.syncDirectory(directory).then(
      () => false,
      (error) => isFileError(error, "EROFS", "EIO"),
    );
  }
}
