import { fail, type Problem } from "../base/mod.ts";
import { Zone } from "../mesh/mod.ts";
import type { Step } from "../plan/mod.ts";

import { addProtection, updateMountLines } from "./agent_unit.ts";
import { dnsSteps, type HostResolver, removeDnsSteps } from "./dns_steps.ts";
import { executableInUnit, installedPaths, updateExecutable } from "./installed_paths.ts";
import { installSteps, uninstallSteps, upgradeSteps } from "./install_steps.ts";
import { removeNfsGuardSteps } from "./nfs_guard_steps.ts";

export type InstallRequest =
  | {
    readonly kind: "install";
    /** The absolute path of shared storage, if the user chose one. */
    readonly state?: string;
    readonly name?: string;
    readonly address?: string;
    /** The arguments that run the agent in the foreground instead. */
    readonly foreground?: string;
  }
  | { readonly kind: "upgrade" }
  | { readonly kind: "uninstall" }
  /** Makes the host resolve the DNS names of services. */
  | { readonly kind: "names"; readonly cluster: string; readonly host: string }
  | { readonly kind: "no-names" };

export interface InstallFacts {
  readonly mode: "system" | "user";
  readonly home: string;
  /** The default path of shared storage. */
  readonly defaultState: string;
  /** The path of shared storage, if the host already belongs to a cluster. */
  readonly knownState?: string;
  /** The shell command that deletes the host's cluster membership and keys. */
  readonly forgetCommand: string;
  /** Whether a directory holds a cluster's state. */
  readonly isClusterIn: (state: string) => boolean;
  /** The command with which the user runs this program. */
  readonly program: string;
  /** The running executable. Absent in a source checkout. */
  readonly executable?: string;
  /** The text of the installed unit, if any. */
  readonly installedUnit?: string;
  readonly isLingering: boolean;
  /** The host's DNS resolver, if it is supported. */
  readonly resolver?: HostResolver;
  /** No known firewall blocks DNS queries from containers to this host. */
  readonly isOpenToContainers: boolean;
  /** Whether containers use this host's resolver. */
  readonly isAskedByContainers: boolean;
  /** The resolvers that already forward the cluster's zone. */
  readonly named: readonly HostResolver[];
  readonly hasNfsGuard: boolean;
  readonly userName: string;
  /** The systemd manager that will run the agent, or the reason why there is none. */
  readonly manager:
    | { readonly kind: "none"; readonly problem: Problem }
    | {
      readonly kind: "system" | "user";
      readonly environment: Readonly<Record<string, string>>;
    };
}

/** Returns the steps for a request. Fails with `AGENT_INSTALL` if the request is impossible on this host. */
export function planInstall(request: InstallRequest, facts: InstallFacts): Step[] {
  const { mode, home, manager } = facts;
  const paths = installedPaths(mode, home);
  const replaced = executableInUnit(facts.installedUnit ?? "", mode, home);
  const noNames = mode === "system"
    ? facts.named.flatMap((each) => removeDnsSteps(each, facts.isAskedByContainers))
    : [];
  if (request.kind === "no-names") return noNames;
  if (request.kind === "names") return planDns(request, facts);
  const what = `Cannot ${request.kind} the agent`;
  if (manager.kind === "none") {
    const { why, fix } = manager.problem;
    const other = request.kind === "install"
      ? `${fix ? `${fix}; or r` : "R"}un the agent in the foreground: ${`${facts.program} ${
        request.foreground ?? "seed"
      }`}`
      : fix;
    return fail("AGENT_INSTALL", { what, why, fix: other });
  }
  const { environment } = manager;
  if (request.kind !== "install" && facts.installedUnit === undefined) {
    fail("AGENT_INSTALL", {
      what,
      why: `There is no unit "${paths.unit}"`,
      fix: request.kind === "uninstall"
        ? "Nothing: no agent is installed"
        : `Install it: ${facts.program} seed --install`,
    });
  }
  if (request.kind === "uninstall") {
    const [stop, ...rest] = uninstallSteps({ mode, home, environment, replaced });
    // A running agent would restore the guard.
    const noGuard = mode === "system" && facts.hasNfsGuard ? removeNfsGuardSteps() : [];
    return [...noNames, stop, ...noGuard, ...rest];
  }
  const { executable } = facts;
  if (executable === undefined) {
    return fail("AGENT_INSTALL", {
      what,
      why: "This program runs from a checkout or a bundle, which is more than one file",
      fix: 'Make the executable (deno task compile) and run "install" with it',
    });
  }
  if (request.kind === "upgrade") {
    const options = { mode, home, environment, executable, replaced };
    return upgradeSteps(options, updatedUnit(facts, replaced));
  }
  const { name, address } = request;
  const state = request.state ?? facts.knownState ?? facts.defaultState;
  if (facts.knownState !== undefined && !facts.isClusterIn(state)) {
    const known = facts.knownState;
    const better = state === known
      ? "Mount it"
      : "If the state was moved or restored, mount it there first; otherwise leave out --state";
    fail("AGENT_INSTALL", {
      what,
      why: `The host belongs to a cluster that has its state in "${known}", and there is none in ` +
        `"${state}"`,
      fix: `${better}. Only to give up that cluster and its secrets for good: ` +
        facts.forgetCommand,
    });
  }
  return installSteps({
    mode,
    home,
    environment,
    executable,
    state,
    replaced,
    isLingering: facts.isLingering,
    userName: facts.userName,
    seedArgs: [...(name ? ["--name", name] : []), ...(address ? ["--address", address] : [])],
  });
}

function planDns(
  { cluster, host }: Extract<InstallRequest, { kind: "names" }>,
  { isOpenToContainers, mode, resolver }: InstallFacts,
): Step[] {
  const what = "Cannot set up DNS for service names on this host";
  if (mode === "user") {
    return fail("AGENT_INSTALL", {
      what,
      why: "Its resolver belongs to root, and the agent runs in user mode",
      fix: 'Give programs addresses in their environment: "endpoints" of a connection has them',
    });
  }
  if (resolver === undefined) {
    return fail("AGENT_INSTALL", {
      what,
      why: "The host uses neither systemd-resolved nor dnsmasq for DNS (see /etc/resolv.conf)",
      fix: "Install systemd-resolved; or configure the host's resolver to forward " +
        `"${new Zone(cluster).name}" to 127.0.0.1, port 7953`,
    });
  }
  return dnsSteps(resolver, new Zone(cluster).name, host, isOpenToContainers);
}

/** Returns the updated text of the installed unit, or `undefined` if the unit needs no change. */
function updatedUnit(
  { mode, home, executable, installedUnit = "", knownState }: InstallFacts,
  replaced: string | undefined,
): string | undefined {
  const now = installedPaths(mode, home, executable).executable;
  const started = addProtection(updateExecutable(installedUnit, replaced, now), mode);
  const text = knownState === undefined
    ? started
    : updateMountLines(started, { mode, state: knownState });
  return text === installedUnit ? undefined : text;
}
