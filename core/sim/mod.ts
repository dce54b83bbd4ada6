/**
 * Deterministic in-memory implementations of the agent's ports, for simulating a host and its faults in virtual time.
 *
 * `VirtualClock` provides time and `SeededRandom` provides randomness. `FakeMachine` holds the disk, processes and
 * service manager, which survive agent restarts. `Faults` represents one agent process and can fail any of its
 * operations or crash it.
 *
 *     const clock = new VirtualClock();
 *     const machine = new FakeMachine({ clock });
 *     const faults = new Faults({ clock, stopAt: { effect: 7, moment: "torn" } });
 *     const files = new MemoryFiles(machine.disk, faults);
 *     await clock.run(Promise.race([work(files), faults.stopped()]));
 */
export { FakeBorg } from "./fake_borg.ts";
export { FakeBackgroundCommands } from "./fake_background_commands.ts";
export { guardName } from "./fake_fence.ts";
export { FakeMachine, type FakeMachineOptions, type Program } from "./fake_machine.ts";
export type { FakeProcess, ProgramBehaviour } from "./machine_core.ts";
export { type FakeCommand, FakeProcesses, FakeUnitWatch, type FakeWork } from "./fake_processes.ts";
export { FakeSystemd, type FakeSystemdOptions } from "./fake_systemd.ts";
export {
  type Attempt,
  type Fault,
  type FaultRule,
  Faults,
  type FaultsOptions,
  type StopMoment,
} from "./faults.ts";
export { GlusterClient } from "./gluster_client.ts";
export { loneTransports } from "./lone_transports.ts";
export { type DiskDirectory, type DiskFile, type DiskNode, MemoryDisk } from "./memory_disk.ts";
export { MemoryFiles, MemoryLocks, type MemoryMount } from "./memory_files.ts";
export { MemoryTrees } from "./memory_trees.ts";
export {
  type ModelHost,
  ModelPlugins,
  type ModelPluginsOptions,
  type PluginModel,
} from "./model_plugins.ts";
export { modelRenderer } from "./model_renderer.ts";
export type { NfsVersion } from "./nfs_server.ts";
export { type LogLine, RecordingLogger } from "./recording_logger.ts";
export { SeededRandom } from "./seeded_random.ts";
export { parseUnit, splitCommand } from "./unit_file.ts";
export { type Timers, VirtualClock, type VirtualClockOptions } from "./virtual_clock.ts";
export { mountReadOnly } from "./read_only_mounts.ts";
