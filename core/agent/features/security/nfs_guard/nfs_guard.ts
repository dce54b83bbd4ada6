/**
 * The NFS guard: firewall rules that keep workloads and ordinary users away from the NFS server of the shared state.
 *
 * An NFS server believes the user id in any request from a client's address and a source port below 1024. A container or a process
 * with CAP_NET_BIND_SERVICE has both, and could use its own NFS client to change the state.
 *
 * 1. The agent generates a script with the rules, and a unit that runs the script early at each boot.
 * 2. With each drift check, the agent reloads the rules if they are missing or outdated.
 * 3. A host whose state is not on NFS checks only at the start and when the membership changes.
 */
import { isSubnet, toProblem } from "../../../../base/mod.ts";
import {
  nfsGuardPaths,
  nfsGuardSteps,
  nfsGuardUnit,
  removeNfsGuardSteps,
} from "../../../../install/mod.ts";
import type { Step } from "../../../../plan/mod.ts";
import { ifMissing } from "../../../../ports/mod.ts";
import type { Kernel } from "../../../engine/mod.ts";
import { type Controller, onHeartbeat, onStart } from "../../../runtime/controllers/controller.ts";
import type { DoctorFinding } from "../../../services/overview/views.ts";
import { guardFindings, unreadableFinding } from "./guard_findings.ts";
import {
  addressesInScript,
  guardScript,
  type LoadedRules,
  parseCheckOutput,
} from "./guard_script.ts";
import { defaultSettings, type GuardSettings, parseSettings } from "./guard_settings.ts";
import { findNfsServer, type NfsSearch, type NfsServer } from "./nfs_server.ts";

export type NfsGuardParts =
  & Pick<
    Kernel,
    | "clock"
    | "files"
    | "host"
    | "logger"
    | "options"
    | "own"
    | "peerAddresses"
    | "processes"
    | "stateFiles"
  >
  & { readonly runStep: (step: Step) => Promise<void> };

/** The interval of the drift checks, 20 s. */
const checkBeats = 10;
/** The delay before rules that could not be loaded are tried again. */
const retryMs = 5 * 60_000;
const commandMsMax = 10_000;

export class NfsGuard {
  readonly #parts: NfsGuardParts;
  #statePath: string | undefined;
  /** The last known server. It is kept while the share is unmounted. */
  #server: NfsServer | undefined;
  #resolved: { readonly key: string; readonly addresses: readonly string[] } | undefined;
  /** The script that this agent process has loaded. */
  #loaded: string | undefined;
  #failure: { readonly script: string; readonly atMs: number } | undefined;

  constructor(parts: NfsGuardParts) {
    this.#parts = parts;
  }

  /** An agent with `--root` must not change the machine's firewall. */
  get #isSupported(): boolean {
    const { mode, paths, systemd } = this.#parts.options;
    return mode === "system" && systemd === "system" && !paths.unitsLinked;
  }

  controllers({ heartbeat, membership }: Pick<Kernel, "heartbeat" | "membership">): Controller[] {
    if (!this.#isSupported) return [];
    return [{
      name: "nfs-guard",
      action: "load the NFS guard",
      triggers: [
        onStart,
        (enqueue) => onHeartbeat(heartbeat, checkBeats)(() => this.#server && enqueue()),
        // A local state is exported before the second host joins.
        (enqueue) => membership.onChange(() => !this.#server && enqueue()),
      ],
      retryDelay: { beats: checkBeats },
      runsWhileIsolated: true,
      reconcile: () => this.reconcile(),
      stop: () => this.removeAfterLeave(),
    }];
  }

  async reconcile(): Promise<void> {
    const { errors, server } = await this.#findServer();
    this.#server = server ?? this.#server;
    // An unreadable file may export the state, so an installed guard stays.
    if (this.#server !== undefined || errors.length === 0) await this.#apply(this.#server);
    if (errors.length > 0) throw errors[0];
  }

  async #apply(server: NfsServer | undefined): Promise<void> {
    if (server === undefined || server.usesKerberos) return await this.#remove();
    const settings = await this.#readSettings();
    if (typeof settings !== "string" && !settings.isEnabled) return await this.#remove();
    const installed = await this.#read(nfsGuardPaths.script);
    // A mistake in the settings neither opens the server nor blocks the clients that were allowed.
    const script = typeof settings !== "string"
      ? await this.#generate(server, settings)
      : installed ?? await this.#generate(server, defaultSettings);
    const isUnitCurrent = await this.#isUnitCurrent();
    const isCurrent = isUnitCurrent && script === installed && script === this.#loaded;
    if (isCurrent && await this.#check()) return;
    const { clock, logger } = this.#parts;
    if (this.#failure?.script === script && clock.monotonicMs() - this.#failure.atMs < retryMs) {
      return;
    }
    this.#failure = { script, atMs: clock.monotonicMs() };
    await this.#run(nfsGuardSteps(script, isUnitCurrent));
    this.#failure = undefined;
    this.#loaded = script;
    if (isCurrent) logger.log("warning", "Restored the firewall rules of the NFS guard");
  }

  /** Removes the guard at shutdown if the host has left its cluster. */
  async removeAfterLeave(): Promise<void> {
    const { logger, own } = this.#parts;
    try {
      if (await own.agent.read() === undefined) await this.#remove();
    } catch (error) {
      const { what, why } = toProblem(error, "remove the NFS guard");
      logger.log("warning", what, { why });
    }
  }

  async doctor(): Promise<DoctorFinding[]> {
    const { errors, server } = await this.#findServer();
    return [...server ? await this.#examine(server) : [], ...errors.map(unreadableFinding)];
  }

  async #examine(server: NfsServer): Promise<DoctorFinding[]> {
    if (!this.#isSupported) return guardFindings({ server });
    return guardFindings({
      server,
      guard: {
        settings: await this.#readSettings(),
        addresses: addressesInScript(await this.#read(nfsGuardPaths.script) ?? ""),
        isInstalled: await this.#isUnitCurrent(),
        loaded: await this.#check(),
      },
    });
  }

  async #findServer(): Promise<NfsSearch> {
    const { files, options, stateFiles } = this.#parts;
    this.#statePath ??= await stateFiles.realPath(options.state);
    return await findNfsServer(files, this.#statePath, options.listen.api.host);
  }

  async #generate(server: NfsServer, settings: GuardSettings): Promise<string> {
    const { host, peerAddresses } = this.#parts;
    const addresses = [...await this.#resolve(server), ...settings.serverAddresses];
    const peers = (await peerAddresses.but(host)).map(({ address }) => address);
    return guardScript({
      ...settings,
      addresses: [...new Set(addresses)].sort(),
      ports: server.ports,
      isLocal: server.isLocal,
      peers: peers.filter(isSubnet),
    });
  }

  /** Returns the mount's addresses and the other addresses of the server's name. The name is resolved once for each mount. */
  async #resolve({ addresses, name }: NfsServer): Promise<readonly string[]> {
    if (name === undefined || isSubnet(name)) return addresses;
    const key = `${name} ${addresses}`;
    if (this.#resolved?.key === key) return this.#resolved.addresses;
    const found: string[] = [];
    // Unlike "ahosts", which omits the families that the host has no address of yet, "hosts" prefers IPv6.
    for (const database of ["ahostsv4", "hosts"]) {
      const argv = ["getent", database, "--", name];
      const { stdout } = await this.#parts.processes.run({ argv, timeoutMs: commandMsMax });
      found.push(...stdout.match(/^\S+/gm) ?? []);
    }
    if (found.length === 0) {
      // DNS may be down at boot, so the installed rules for the same server stay.
      const installed = addressesInScript(await this.#read(nfsGuardPaths.script) ?? "");
      if (addresses.every((each) => installed.includes(each))) found.push(...installed);
    }
    this.#resolved = { key, addresses: [...addresses, ...found.filter(isSubnet)] };
    return this.#resolved.addresses;
  }

  async #readSettings(): Promise<GuardSettings | string> {
    const text = await this.#read(nfsGuardPaths.settings);
    return text === undefined ? defaultSettings : parseSettings(text);
  }

  async #isUnitCurrent(): Promise<boolean> {
    return await this.#read(nfsGuardPaths.unit) === nfsGuardUnit &&
      await this.#parts.files.stat(nfsGuardPaths.enabled) !== undefined;
  }

  async #check(): Promise<LoadedRules | undefined> {
    const argv = ["sh", nfsGuardPaths.script, "check"];
    const { exit, stdout } = await this.#parts.processes.run({ argv, timeoutMs: commandMsMax });
    return exit === 0 ? parseCheckOutput(stdout) : undefined;
  }

  async #remove(): Promise<void> {
    this.#loaded = this.#failure = undefined;
    if (await this.#parts.files.stat(nfsGuardPaths.script)) await this.#run(removeNfsGuardSteps());
  }

  async #run(steps: readonly Step[]): Promise<void> {
    for (const step of steps) await this.#parts.runStep(step);
  }

  #read(path: string): Promise<string | undefined> {
    return this.#parts.files.readText(path).catch(ifMissing(undefined));
  }
}
