/** Checks the requirements from plugin manifests against this host. */
import { LruCache } from "../../../base/mod.ts";
import type { UnmetRequirement } from "../../../plan/mod.ts";
import type { HostRequirement } from "../../../plugin/mod.ts";
import type { AgentContext } from "../../runtime/context/agent_context.ts";
import { findStrayCommand } from "./stray_commands.ts";

const versionTimeoutMs = 10_000;
const versionsMax = 100;

/** Returns the requirement for a command of `needsCommands`. A unit's command must also be in systemd's search path. */
export function commandRequirement(command: string, isOfUnit: boolean): HostRequirement {
  const id = `${isOfUnit ? unitPrefix : commandPrefix}${command}`;
  return { id, feature: command, isOptional: false, programs: [command] };
}

const commandPrefix = "command:";
const unitPrefix = "unit-command:";

/** Returns the command of a `commandRequirement`, or `undefined` for any other requirement. */
export function requiredCommand({ id }: { readonly id: string }): string | undefined {
  const prefix = [commandPrefix, unitPrefix].find((each) => id.startsWith(each));
  return prefix && id.slice(prefix.length);
}

export class RequirementChecker {
  /** Versions by the identity of the program's file, so that an upgrade is noticed. */
  readonly #versions = new LruCache<string>({ entriesMax: versionsMax });

  constructor(private readonly context: Pick<AgentContext, "files" | "options" | "processes">) {}

  /**
   * A requirement counts as met if the host gives no evidence against it, as with an unreadable version. Pass
   * `namesFeature: false` if the feature is shown beside the reason.
   */
  async unmet(
    requirements: readonly HostRequirement[],
    { namesFeature = true } = {},
  ): Promise<UnmetRequirement[]> {
    const unmet: UnmetRequirement[] = [];
    for (const each of requirements) {
      const purpose = namesFeature ? ` for ${each.feature}` : "";
      const found = await this.#checkPrograms(each, each.isOptional ? purpose : "") ??
        await this.#checkKernel(each, purpose) ??
        await this.#checkSearchPath(each);
      if (found) unmet.push({ id: each.id, ...found });
    }
    return unmet;
  }

  async #checkPrograms(
    requirement: HostRequirement,
    purpose: string,
  ): Promise<Omit<UnmetRequirement, "id"> | undefined> {
    const { programs, version: oldest } = requirement;
    const paths = await Promise.all(programs.map((each) => this.context.processes.which(each)));
    const missing = programs[paths.indexOf(undefined)];
    if (missing !== undefined) {
      const command = this.#installCommand(requirement);
      const fix = command ? `run "${command}" as root` : `install "${missing}"`;
      return { why: `command "${missing}" is not installed`, fix };
    }
    const version = oldest && await this.#versionOf(programs[0], paths[0]!);
    if (!oldest || !version || !isOlder(version, oldest)) return undefined;

    return {
      why: `command "${
        programs[0]
      }" has version ${version}, but ${oldest} or newer is needed${purpose}`,
      fix: `upgrade "${programs[0]}"`,
    };
  }

  async #checkSearchPath(
    { id, programs }: HostRequirement,
  ): Promise<Omit<UnmetRequirement, "id"> | undefined> {
    if (!id.startsWith(unitPrefix)) return undefined;
    const path = await findStrayCommand(this.context.processes, programs[0]);
    return path
      ? { why: `systemd does not find "${path}"`, fix: "use the full path", path }
      : undefined;
  }

  #installCommand({ apt, dnf }: HostRequirement): string | undefined {
    const distribution = String(this.context.options.facts.distribution);
    if (/\b(debian|ubuntu)\b/.test(distribution)) return apt && `apt-get install ${apt}`;
    return /\b(fedora|rhel|centos)\b/.test(distribution) ? dnf && `dnf install ${dnf}` : undefined;
  }

  async #versionOf(program: string, path: string): Promise<string | undefined> {
    const { files, processes } = this.context;
    const file = await files.realPath(path).then((real) => files.stat(real)).catch(() => undefined);
    const key = file && `${path} ${file.inode} ${file.modifiedMs}`;
    const cached = key && this.#versions.get(key);
    if (cached) return cached;
    const result = await processes.run({
      argv: [program, "--version"],
      timeoutMs: versionTimeoutMs,
    });
    const version = result.exit === 0 ? /\bv?(\d+(\.\d+)*)/.exec(result.stdout)?.[1] : undefined;
    if (key && version) this.#versions.set(key, version);
    return version;
  }

  async #checkKernel(
    { kernelModule }: HostRequirement,
    purpose: string,
  ): Promise<Omit<UnmetRequirement, "id"> | undefined> {
    const { files, options } = this.context;
    if (kernelModule === undefined) return undefined;
    if (await files.stat(`/sys/module/${kernelModule}`).catch(() => undefined)) return undefined;
    for (const list of ["modules.builtin", "modules.dep"]) {
      const text = await files.readText(`/lib/modules/${options.facts.kernel}/${list}`).catch(() =>
        undefined
      );
      if (text?.replaceAll("-", "_").includes(`/${kernelModule}.ko`) ?? true) return undefined;
    }
    return {
      why: `the kernel lacks the module "${kernelModule}"${purpose}`,
      fix: `install the kernel module "${kernelModule}"`,
    };
  }
}

function isOlder(version: string, oldest: string): boolean {
  const parts = version.split(".").map(Number);
  const differences = oldest.split(".").map((each, index) => (parts[index] ?? 0) - Number(each));
  return (differences.find((each) => each !== 0) ?? 0) < 0;
}
