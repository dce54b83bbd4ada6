/**
 * Detects the host's systemd manager, and watches its units for changes over D-Bus.
 *
 * The `systemd` plugin runs all commands (`systemctl`, `systemd-run`). This module does only the two things that a
 * plugin cannot: detect the manager before any plugin runs, and hold a subscription. It needs its own connection,
 * because `busctl monitor` does not subscribe, and so sees no unit signals on a user bus.
 */
export type { BusCall, BusConnection, BusSignal, ConnectBus } from "./bus.ts";
export { connectBus } from "./dbus_connection.ts";
export {
  readSystemdFacts,
  type SystemdDetectionOptions,
  systemdDetectionOptions,
} from "./facts.ts";
export { chooseManager, type SystemdFacts, type SystemdManager } from "./manager.ts";
export { isUnitRestarting } from "./unit_restart.ts";
export { SystemdUnitWatch, type SystemdUnitWatchOptions } from "./unit_watch.ts";
