/**
 * Delays programs with data or secrets at boot until the agent has checked which instances may run on this host. The
 * gate is a systemd unit (`gate_unit.ts`) that waits for a file, for at most a minute. The agent must not start a
 * program before it opens the gate, because that start would block on the gate.
 */
import type { Instance } from "../../../plan/mod.ts";
import { isRemoved, type ServiceState } from "../../services/state/service_state.ts";
import type { EngineContext } from "../engine_context.ts";

/**
 * Returns the instances that the service manager would start at boot but that must not run on this host. They are
 * stopped before any program with data or secrets starts. If the graph still wants such an instance here, the check's
 * owner must also prevent later passes from starting it.
 */
export type BootCheck = (
  state: ServiceState,
  host: string,
) => readonly Instance[] | Promise<readonly Instance[]>;

/** The checks that run at boot, in this order. */
export const bootChecks: BootCheck[] = [movedAway, askedToStop];

/** Returns the instances that other hosts took over while this host was offline. */
function movedAway(state: ServiceState, host: string): readonly Instance[] {
  return state.instances.filter((each) =>
    each.host === host && each.want === "absent" && !isRemoved(state, each) &&
    state.instances.some((other) => other.id === each.id && other.epoch > each.epoch)
  );
}

/** Returns the instances that a user stopped while this host was offline. */
function askedToStop({ instances }: ServiceState, host: string): readonly Instance[] {
  return instances.filter((each) => each.host === host && each.want === "stopped");
}

type GateContext = Pick<EngineContext, "files" | "options">;

/** The file in the runtime directory whose existence opens the boot gate. */
export const gateFileName = "checked";

/** Whether an earlier agent process opened the gate, which means that the host has not rebooted since. */
export async function isBootGateOpen({ files, options }: GateContext): Promise<boolean> {
  if (options.systemd === "none") return true;
  return await files.stat(`${options.paths.runtime}/${gateFileName}`) !== undefined;
}

/** Opens the gate until the next reboot. Without systemd there is no gate, because the agent starts all programs. */
export async function openBootGate(context: GateContext): Promise<void> {
  if (await isBootGateOpen(context)) return;
  const { files, options: { paths } } = context;
  await files.makeDirectory(paths.runtime, { parents: true });
  await files.writeNew(`${paths.runtime}/${gateFileName}`, "");
}
