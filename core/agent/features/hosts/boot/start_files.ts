/**
 * Booting without the agent: `StartFiles` turns each instance's `Preparation` into a start script and encrypted
 * secrets.
 */

import { ProblemError, type ServiceRef } from "../../../../base/mod.ts";
import type { Clout } from "../../../../clout/mod.ts";
import type { Step } from "../../../../plan/mod.ts";
import type { HostFacts, Item } from "../../../../plugin/mod.ts";
import { FileError, type Files, type Processes } from "../../../../ports/mod.ts";
import type { SecretRef } from "../../../../store/mod.ts";
import { emptyFiles } from "../../../engine/execute/empty_host.ts";
import type { PlannedItems } from "../../../engine/hooks.ts";
import { runProbe } from "../../../runtime/context/run_probe.ts";
import type { BuiltItem } from "../../../services/items/built_item.ts";
import { commandOf, readHealthChecks } from "../../../services/items/health.ts";
import { secretArgumentsOf } from "../../../services/state/argument_secrets.ts";
import {
  secretReaderOf,
  secretsDirectory,
  secretValuesOf,
} from "../../../services/state/secrets_read.ts";
import { isSandboxed } from "../../../services/users/run_as.ts";
import type { HostEncryption } from "./host_encryption.ts";
import {
  bootNeedsOf,
  dataPathsOf,
  directoryNodes,
  preparationOf,
  scriptName,
} from "./preparation.ts";
import {
  renderStartScript,
  type ScriptSecret,
  secretLine,
  type StartScript,
} from "./start_script.ts";

const stepMsMax = 60_000;

interface StartFilesParts {
  readonly files: Files;
  readonly processes: Pick<Processes, "run">;
  readonly host: HostFacts;
  /** The parent directory of all start files: `/var/lib/khutulun/boot`. */
  readonly directory: string;
  readonly encryption: Pick<HostEncryption, "find">;
  /** Returns when a secret's value was set, or `undefined` if the secret does not exist. */
  readonly secretSetAt: (ref: SecretRef) => Promise<string | undefined>;
  /** Returns the mount point that must be mounted before a program uses a directory. */
  readonly requiredMount?: (ref: ServiceRef, path: string) => Promise<string | undefined>;
}

/** Steps that run before and after the steps of an item's plugin. */
interface SurroundingSteps {
  readonly before: readonly Step[];
  readonly after: readonly Step[];
}

/** A secret that is stored on disk for a start script. */
interface StoredSecret extends ScriptSecret {
  readonly file: string;
  readonly through?: readonly string[];
}

/**
 * Stores the files with which systemd starts an instance without the agent, shared storage or the network: the secrets,
 * and a script that installs them. Each item has one directory. Hosts without systemd need no start files, because the
 * agent starts every instance.
 */
export class StartFiles {
  /** Stored secrets that were decrypted successfully. */
  readonly #decrypted = new Set<string>();

  constructor(private readonly parts: StartFilesParts) {}

  /** Returns a variant that plans for a host without start files. */
  onNewHost(): StartFiles {
    return new StartFiles({ ...this.parts, files: emptyFiles });
  }

  /** Adds the boot requirements to each item. */
  describe(items: readonly BuiltItem[], clout: Clout): readonly BuiltItem[] {
    if (this.parts.host.systemd === "none") return items;
    const checks = readHealthChecks(clout);
    const nodes = directoryNodes(clout);
    return items.map((built) => {
      const { item } = built;
      if (item.kind !== "instance" || item.want === "absent") return built;
      const preparation = preparationOf(built, items, checks);
      const boot = bootNeedsOf(item, preparation, nodes, this.parts.directory);
      return boot ? { ...built, item: { ...item, boot } } : built;
    });
  }

  /** Returns the items with a start script for each program that has data on a separate disk. The script checks that disk. */
  async withMountChecks(
    items: readonly BuiltItem[],
    { ref, clout }: { readonly ref: ServiceRef; readonly clout: Clout },
  ): Promise<readonly BuiltItem[]> {
    const { host, requiredMount } = this.parts;
    if (host.systemd === "none" || requiredMount === undefined) return items;
    const checked = await Promise.all(items.map(async (built): Promise<BuiltItem> => {
      if (!built.item.boot?.isChecked) return built;
      const paths = dataPathsOf(built.item, clout);
      const mounts = await Promise.all(paths.map((path) => requiredMount(ref, path)));
      const requiredMounts = [...new Set(mounts.filter((each) => each !== undefined))];
      return requiredMounts.length > 0 ? { ...built, requiredMounts } : built;
    }));
    return checked.some((each) => each.requiredMounts) ? this.describe(checked, clout) : items;
  }

  /**
   * Adds the steps that write and remove start files. The files are written before their unit, and removed after it.
   */
  async wrapSteps(
    steps: readonly Step[],
    { asked, items, clout, enter }: PlannedItems,
  ): Promise<readonly Step[]> {
    if (this.parts.host.systemd === "none") return steps;
    const checks = readHealthChecks(clout);
    const existing = new Set(await this.#list(this.parts.directory));
    const prepared = asked.filter(({ item }) => item.boot?.script !== undefined);
    const surrounding = new Map<string, SurroundingSteps>();
    for (const built of prepared) {
      const { secrets, awaited, mounts } = preparationOf(built, items, checks);
      // A pod is healthy only after its members have started. The script stays, because its removal would restart the member.
      const others = awaited.filter((each) => each.built.item.id !== built.pod?.id);
      const commands = await Promise.all(others.map(async ({ built, check }) => {
        const command = await commandOf(check, built, enter).catch((error) => {
          // A script without the check would be wrong, unless the plugin can never run the check.
          if (error instanceof ProblemError && temporaryCodes.includes(error.problem.code)) {
            throw error;
          }
        });
        return command ? [{ item: built.item.id, command }] : [];
      }));
      surrounding.set(
        built.item.id,
        await this.#surroundingSteps(built.item, secrets, {
          awaited: commands.flat(),
          mounts,
          clearsEnvironment: built.confinement !== undefined,
        }),
      );
    }
    const names = new Set(prepared.map(({ item }) => item.name));
    for (const { item } of asked) {
      if (item.kind !== "instance" || names.has(item.name) || !existing.has(item.name)) continue;
      const path = this.#directoryOf(item);
      const removal = {
        ...stepOf(item, path, `remove the start files of ${item.id}`),
        do: { remove: { path, recursive: true } },
      };
      surrounding.set(item.id, { before: [], after: [removal] });
    }
    const keysOf = (id: string) => steps.filter(({ item }) => item === id).map(({ key }) => key);
    return [
      ...[...surrounding.values()].flatMap(({ before }) => before),
      ...steps.map((step) => withDependencies(step, surrounding.get(step.item)?.before ?? [])),
      ...[...surrounding].flatMap(([id, { after }]) =>
        after.map((each) => ({ ...each, needs: [...each.needs, ...keysOf(id)] }))
      ),
    ];
  }

  has(path: string): boolean {
    return path.startsWith(`${this.parts.directory}/`);
  }

  /** Removes an item's start files, if there are any. */
  async remove(name: string): Promise<void> {
    const { files } = this.parts;
    const path = this.#directoryOf({ name });
    if (!await files.stat(path)) return;
    for (const each of await files.list(path)) await files.remove(`${path}/${each}`);
    await files.removeDirectory(path);
  }

  /** Returns the steps that write an item's missing start files and remove its unused ones. */
  async #surroundingSteps(
    item: Item,
    secrets: readonly string[],
    conditions: Pick<StartScript, "awaited" | "clearsEnvironment" | "mounts">,
  ): Promise<SurroundingSteps> {
    const directory = this.#directoryOf(item);
    const existing = await this.#list(directory);
    const stored = await this.#storedSecrets(item, secrets);
    const currentScript = existing.includes(scriptName)
      ? await this.parts.files.readText(`${directory}/${scriptName}`)
      : "";
    const lines = new Set(currentScript.split("\n"));
    const before: Step[] = [];
    for (const secret of stored) {
      const { name, file, through } = secret;
      const isUpToDate = existing.includes(file) && lines.has(secretLine(secret));
      if (isUpToDate && await this.#canDecrypt(secret)) continue;
      const path = `${directory}/${file}`;
      const source = { namespace: item.namespace, name, ...(through && { through }) };
      before.push({
        ...stepOf(item, path, `store the secret "${name}" for the next boot`),
        do: { write: { path, mode: "0400", secret: source } },
      });
    }
    const text = this.#scriptOf(item, stored, conditions);
    if (text !== currentScript) {
      const path = `${directory}/${scriptName}`;
      const step = stepOf(item, path, `write the start script of ${item.id}`);
      before.push(
        withDependencies({ ...step, do: { write: { path, mode: "0600", text } } }, before),
      );
    }
    const wanted = new Set([scriptName, ...stored.map(({ file }) => file)]);
    const after = existing.filter((name) => !wanted.has(name)).map((name) => {
      const path = `${directory}/${name}`;
      const step = stepOf(item, path, `remove unused start files of ${item.id}`);
      return withDependencies({ ...step, do: { remove: { path } } }, before);
    });
    return { before, after };
  }

  /** Tests decryption once per agent process, because the host key or the machine may have changed. */
  async #canDecrypt({ open, through, setAt }: StoredSecret): Promise<boolean> {
    const key = `${open.join(" ")} ${setAt}`;
    if (through === undefined || this.#decrypted.has(key)) return true;
    const result = await runProbe(this.parts.processes, { argv: open, timeoutMs: stepMsMax });
    if (result.exit === 0) this.#decrypted.add(key);
    return result.exit === 0;
  }

  async #storedSecrets(item: Item, names: readonly string[]): Promise<readonly StoredSecret[]> {
    if (names.length === 0) return [];
    const { encryption, secretSetAt } = this.parts;
    const commands = await encryption.find();
    return await Promise.all(names.map(async (name) => {
      const setAt = await secretSetAt({ namespace: item.namespace, name }) ?? "";
      const file = `${name}.${commands ? "encrypted" : "secret"}`;
      const path = `${this.#directoryOf(item)}/${file}`;
      const open = commands?.decrypt(name, path) ?? ["cat", path];
      return { name, setAt, file, open, through: commands?.encrypt(name) };
    }));
  }

  #scriptOf(
    item: Item,
    secrets: readonly ScriptSecret[],
    conditions: Pick<StartScript, "awaited" | "clearsEnvironment" | "mounts">,
  ): string {
    const { paths: { runtime }, systemd } = this.parts.host;
    return renderStartScript({
      title: `${item.id} of ${item.service}`,
      mode: systemd === "user" ? "user" : "system",
      isSandboxed: isSandboxed(item),
      ...(secrets.length > 0 && {
        secrets: {
          directory: secretsDirectory(runtime, item.name),
          above: [runtime, `${runtime}/secrets`],
          ...secretReaderOf(item),
          each: secrets,
          ...secretValuesOf(item),
          inArguments: secretArgumentsOf(item)?.names,
        },
      }),
      ...conditions,
    });
  }

  #directoryOf({ name }: Pick<Item, "name">): string {
    return `${this.parts.directory}/${name}`;
  }

  async #list(path: string): Promise<readonly string[]> {
    try {
      return await this.parts.files.list(path);
    } catch (error) {
      if (error instanceof FileError && error.code === "ENOENT") return [];
      throw error;
    }
  }
}

function stepOf({ id }: Item, path: string, why: string): Omit<Step, "do"> {
  return { key: `start file ${path}`, item: id, why, needs: [], owns: [], timeoutMs: stepMsMax };
}

function withDependencies(step: Step, others: readonly Step[]): Step {
  if (others.length === 0) return step;
  return { ...step, needs: [...step.needs, ...others.map(({ key }) => key)] };
}

const temporaryCodes: readonly string[] = [
  "PLUGIN_CANNOT_CHECK",
  "PLUGIN_DEADLINE",
  "PLUGIN_WORKER",
];
