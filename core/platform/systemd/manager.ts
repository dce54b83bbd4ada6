import { type Problem, problem } from "../../base/mod.ts";

/** The systemd setup of this machine, detected once by `readSystemdFacts()`. */
export interface SystemdFacts {
  readonly uid: number;
  readonly userName: string;
  /** Whether systemd is this machine's init (sd_booted(3)). */
  readonly isBooted: boolean;
  readonly hasSystemctl: boolean;
  /** The socket of the system bus, if it exists. */
  readonly systemBus?: string;
  /** The user's runtime directory, if it exists, even if `XDG_RUNTIME_DIR` is unset. */
  readonly runtimeDirectory?: string;
  /** The socket of the user bus, if it exists. */
  readonly userBus?: string;
  /** Whether the private socket of the user's systemd manager exists. */
  readonly hasUserManager: boolean;
  /** Whether the user's manager starts at boot and outlives the last session. */
  readonly isLingering: boolean;
}

/** The systemd manager that runs the agent's units, and how to reach it. */
export type SystemdManager =
  | {
    readonly kind: "system" | "user";
    /** The socket of the bus on which the manager signals unit changes. */
    readonly bus: string;
    /** Extra environment variables for `systemctl`, `systemd-run` and `journalctl`. */
    readonly environment: Readonly<Record<string, string>>;
    /** A warning that lingering is off, so units would stop when the user logs out. */
    readonly problem?: Problem;
  }
  | { readonly kind: "none"; readonly problem: Problem };

/**
 * Selects the system manager in `system` mode, or the user's manager in `user` mode.
 *
 * If that manager is unavailable, the result has a problem with the reason and the fix, and the agent supervises
 * processes itself. The problem is only a warning, because hosts without systemd are supported.
 */
export function chooseManager(mode: "system" | "user", facts: SystemdFacts): SystemdManager {
  if (!facts.isBooted) {
    return none(
      "systemd is not the init of this machine (no /run/systemd/system)",
      "Boot the machine with systemd; in a container, nothing needs to be fixed",
    );
  }
  if (!facts.hasSystemctl) {
    return none("the command systemctl is not in PATH", "Put the folder of systemctl in PATH");
  }
  return mode === "system" ? chooseSystem(facts) : chooseUser(facts);
}

function chooseSystem(facts: SystemdFacts): SystemdManager {
  if (facts.uid !== 0) {
    return none(
      `user "${facts.userName}" has no permission to write system units`,
      "Run the agent as root, or create the cluster in user mode",
    );
  }
  if (!facts.systemBus) {
    return none(
      "there is no system bus (/run/dbus/system_bus_socket)",
      "Install and start dbus: apt-get install dbus",
    );
  }
  return { kind: "system", bus: facts.systemBus, environment: {} };
}

function chooseUser(facts: SystemdFacts): SystemdManager {
  const linger = `Run, as root: loginctl enable-linger ${facts.userName}`;
  if (!facts.runtimeDirectory) {
    return none(
      `user "${facts.userName}" has no runtime directory (/run/user/${facts.uid}), ` +
        "as in a shell made by su or sudo for a user who is not logged in",
      linger,
    );
  }
  if (!facts.hasUserManager) {
    return none(`the systemd manager of user "${facts.userName}" does not run`, linger);
  }
  if (!facts.userBus) {
    return none(
      `user "${facts.userName}" has no bus (${facts.runtimeDirectory}/bus)`,
      "Install the user bus and log in again: apt-get install dbus-user-session",
    );
  }
  return {
    kind: "user",
    bus: facts.userBus,
    environment: {
      XDG_RUNTIME_DIR: facts.runtimeDirectory,
      DBUS_SESSION_BUS_ADDRESS: `unix:path=${facts.userBus}`,
    },
    problem: facts.isLingering ? undefined : problem("PLATFORM_NO_LINGER", {
      severity: "warning",
      what: `Units of user "${facts.userName}" stop when the user logs out`,
      why: "Lingering is off for this user, so systemd stops the user's manager at logout",
      fix: linger,
    }),
  };
}

function none(why: string, fix: string): SystemdManager {
  return {
    kind: "none",
    problem: problem("PLATFORM_NO_SYSTEMD", {
      severity: "warning",
      what: "Cannot run processes as systemd units: the agent supervises them instead",
      why: why[0].toUpperCase() + why.slice(1),
      fix,
    }),
  };
}
