/**
 * Interfaces to the outside world. `platform/` implements them with Deno, and `sim/` with a deterministic simulation.
 *
 * This module has no side effects. Other modules take the ports that they need in this order: clock, random, files,
 * locks, processes, transport, plugin runtime, logger.
 */
export type {
  BackgroundCommand,
  BackgroundCommands,
  BackgroundCommandSpec,
  BackgroundWaitOptions,
} from "./background_commands.ts";
export type { Clock } from "./clock.ts";
export {
  FileError,
  type FileErrorCode,
  type FileInfo,
  type Files,
  ifMissing,
  isSameFile,
  type ReplaceOptions,
} from "./files.ts";
export type { DiskUsage, Gauges, Usage } from "./gauges.ts";
export { type HostSettings, type Route, routeDestinations } from "./host_settings.ts";
export type {
  Download,
  DownloadLimits,
  HttpAnswer,
  HttpClient,
  HttpRequest,
  LargeDownload,
} from "./http_client.ts";
export type { HeldLock, Locks } from "./locks.ts";
export type { Logger, LogLevel } from "./logger.ts";
export type { PacketPath, PathOutcome, PathProbe, PathResult } from "./packet_path.ts";
export type {
  HostFunction,
  PluginCallLimits,
  PluginModule,
  PluginRuntime,
} from "./plugin_runtime.ts";
export type {
  AttachCommand,
  AttachedProcess,
  Command,
  CommandResult,
  DetachedCommand,
  Processes,
  ProcessIdentity,
  TerminalOptions,
  TerminalSize,
} from "./processes.ts";
export type { ProbeResult, Probes } from "./probes.ts";
export type { Random } from "./random.ts";
export type { JinjaFile, Renderer } from "./renderer.ts";
export type {
  Connection,
  Endpoint,
  Transport,
  TransportListener,
  Transports,
} from "./transport.ts";
export type { UnitWatch } from "./unit_watch.ts";
