import {
  formatBytes,
  formatServiceRef,
  message,
  messageOf,
  suggest,
  toProblem,
  withParts,
} from "../../../../base/mod.ts";
import { probeMount } from "../../../../store/mod.ts";
import type { EngineContext } from "../../../engine/engine_context.ts";
import type { Kernel } from "../../../engine/mod.ts";
import { refusedLog } from "../../../runtime/context/refused_log.ts";
import type { DoctorFinding } from "../../../services/overview/views.ts";
import { describeOtherVersions } from "../../../services/packages/host_versions.ts";
import { readServiceState } from "../../../services/state/service_state.ts";
import type { DataContext } from "../../data/directories/data_context.ts";
import type { HostTrust } from "../../security/trust/host_trust.ts";
import { examineAccess } from "./examine_access.ts";
import { examineLibrary } from "./examine_library.ts";
import { examinePlugins } from "./examine_plugins.ts";
import { examineSystem } from "./examine_system.ts";
import { examineTrust } from "./examine_trust.ts";
import {
  failed,
  ok,
  orUnknown,
  problemMessage,
  warning,
} from "../../../services/overview/finding.ts";

/**
 * Runs the `doctor` checks, which verify the agent's prerequisites and suggest fixes. The only write is a probe of the
 * shared mount, which cleans up after itself.
 */
export async function examine(
  context: DataContext,
  { isolation, ports }: Kernel,
  trust: HostTrust | undefined,
): Promise<DoctorFinding[]> {
  const local = [...await examineSystem(context), ...examineMachine(context)];
  const { problem } = isolation;
  if (problem) {
    return [...local, failed("state", problemMessage(problem), messageOf(problem, "fix"))];
  }
  return [
    ...local,
    ...(await probeMount({
      clock: context.clock,
      random: ports.random,
      files: context.stateFiles,
      locks: ports.stateLocks,
      root: context.options.state,
      writer: { host: context.host, boot: "doctor" },
      local: context.files,
      processes: context.processes,
      uid: context.options.facts.uid as number | undefined,
    })).map((each) => withParts(each)),
    ...await examineTrust(context, trust),
    ...await examineAccess(context),
    ...await examineVersions(context),
    await examineCommands(context),
    ...await orUnknown("plugins", examinePlugins(context, context.hostChecks)),
    ...await examineLogs(context),
    ...await examineHandEdits(context),
    ...await examineServices(context),
    ...await examineLibrary(context),
    await examineLedger(context),
    await examineData(context),
    ...await examineRescued(context),
  ];
}

/** Reports the disk space that set-aside data uses on this host. */
async function examineData({ setAsideStore: copies }: DataContext): Promise<DoctorFinding> {
  const directories = await copies.list();
  const check = "data set aside";
  if (directories.length === 0) return ok(check, "None on this host");
  const bytes = directories.reduce((sum, { sizeBytes = 0 }) => sum + sizeBytes, 0);
  const count = `${directories.length} ${directories.length === 1 ? "directory" : "directories"}`;
  return ok(check, message(`${count} on this host, ${formatBytes(bytes)}: `, suggest("data list")));
}

function examineMachine({ options }: EngineContext): DoctorFinding[] {
  const message =
    "The agent supervises processes without systemd; while the agent is down, nothing is restarted";
  const provider = options.systemd === "none"
    ? warning("systemd", message)
    : ok("systemd", `Units run under the ${options.systemd} manager`);
  // The linger result from the agent's start may be stale. `examineLinger` checks it on every call.
  const problems = options.machineProblems?.filter(({ code }) => code !== "PLATFORM_NO_LINGER");
  const machine = (problems ?? []).map((each) =>
    (each.severity === "error" ? failed : warning)("machine", problemMessage(each), each.fix)
  );
  return [provider, ...machine];
}

/** Warns of mixed builds, because some hosts may lack a fix. */
async function examineVersions(context: EngineContext): Promise<DoctorFinding[]> {
  if (!context.options.builtIn) return [];
  const others = await describeOtherVersions(context);
  if (others === undefined) {
    return [ok("versions", `All hosts run the same version: ${context.options.version}`)];
  }
  const fix = message(
    'On each outdated host, upgrade the package or run the new executable with "install"; ',
    "if a host will not return: ",
    suggest("host lost HOST --confirm"),
  );
  return [warning("versions", others, fix)];
}

/** Checks for commands that built-in plugins use. Planning rejects a service that needs a missing command. */
async function examineCommands({ options, processes }: EngineContext): Promise<DoctorFinding> {
  const wanted = ["sh", "install", "ss", ...(options.systemd === "none" ? [] : ["systemctl"])];
  const missing: string[] = [];
  for (const name of wanted) {
    if (await processes.which(name) === undefined) missing.push(name);
  }
  if (missing.length === 0) return ok("commands", `Installed: ${wanted.join(", ")}`);
  const fix = "Install them; without ss, Khutulun cannot identify the process that uses a port";
  return warning("commands", `Missing: ${missing.join(", ")}`, fix);
}

/** In user mode, checks that the agent can read the journal. Root always can. */
async function examineLogs({ host, options, processes }: EngineContext): Promise<DoctorFinding[]> {
  if (options.systemd !== "user") return [];
  const argv = ["journalctl", "--quiet", "--no-pager", "--lines=1", "--output=cat"];
  const refused = refusedLog(argv, await processes.run({ argv, timeoutMs: 10_000 }), host);
  if (refused) return [warning("logs", problemMessage(refused), messageOf(refused, "fix"))];
  return [ok("logs", "The agent may read the logs of its services")];
}

/** Reports valid documents in shared storage that were edited manually. */
async function examineHandEdits({ store }: EngineContext): Promise<DoctorFinding[]> {
  const edits = await store.handEdits();
  if (edits.length === 0) return [ok("hand edits", "No document was edited by hand")];
  return edits.map(({ path, isInForce, takeBack }) =>
    warning(
      "hand edits",
      isInForce
        ? `"${path}" was edited by hand, and the edit is in effect`
        : `"${path}" was edited by hand: the file is only a human-readable copy, so the edit has no effect`,
      takeBack === undefined
        ? "To regenerate the file, deploy the service or change the host with khutulun"
        : `Undo the edit: ${takeBack}`,
    )
  );
}

/**
 * Reports service documents that are unreadable or inconsistent, for example after an interrupted deploy or a manual
 * edit.
 */
async function examineServices({ membership, store }: EngineContext): Promise<DoctorFinding[]> {
  const inconsistent: string[] = [];
  const unreadable: DoctorFinding[] = [];
  const services = await store.services();
  for (const ref of services) {
    const state = await readServiceState(store, ref, membership).catch((error) => {
      const found = toProblem(error, "read a service");
      unreadable.push(failed("services", problemMessage(found), messageOf(found, "fix")));
    });
    if (state === undefined) continue;
    const { asked, graph } = state;
    if (asked && graph && graph.spec.serviceGeneration > asked.generation) {
      inconsistent.push(
        `${
          formatServiceRef(ref)
        }: the deploy request that produced its graph is missing from shared storage`,
      );
    } else if (asked && (graph?.spec.serviceGeneration ?? 0) < asked.generation) {
      inconsistent.push(`${formatServiceRef(ref)}: its last deploy was interrupted`);
    }
  }
  const fix =
    "Deploy or delete the service again. Make changes with khutulun instead of editing shared storage";
  const findings = [
    ...unreadable,
    ...inconsistent.map((message) => warning("services", message, fix)),
  ];
  if (findings.length > 0) return findings;
  const count = `${services.length} service${services.length === 1 ? "" : "s"}`;
  return [ok("services", `The documents of ${count} are consistent`)];
}

/** Reports resources on this host that belong to services that are missing from shared storage. */
export async function examineLedger({ own, store }: EngineContext): Promise<DoctorFinding> {
  const known = new Set((await store.services()).map(formatServiceRef));
  const orphaned = (await own.ledger.services()).map(formatServiceRef).filter((name) =>
    !known.has(name)
  );
  if (orphaned.length === 0) {
    return ok("ledger", "Everything that khutulun created here belongs to a service");
  }
  const message = `This host has leftovers of services that are missing from shared storage: ${
    orphaned.join(", ")
  }`;
  return warning("ledger", message, "Deploy the services again, then delete them through khutulun");
}

/**
 * Reports state files that outlived their instance, such as the state of an OpenTofu module that no host could destroy.
 */
async function examineRescued({ store }: EngineContext): Promise<DoctorFinding[]> {
  return (await store.rescued()).map((path) =>
    warning(
      "rescued state",
      `An instance was removed before it could destroy the resources that it had created. Its state was saved in "${path}"`,
      "Destroy the resources manually (for an OpenTofu module: tofu destroy with this state), then delete the folder",
    )
  );
}
