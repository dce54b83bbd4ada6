import { userInfo } from "node:os";
import type { SystemdFacts } from "./manager.ts";

/** The inputs for detecting systemd. Tests override them. */
export interface SystemdDetectionOptions {
  /** A prefix for every absolute path. */
  readonly root: string;
  readonly uid: number;
  readonly userName: string;
  /** The value of `PATH`. */
  readonly path: string;
  /** The value of `XDG_RUNTIME_DIR`. After su or sudo, it can be unset or belong to another user. */
  readonly runtimeDirectory?: string;
}

/** Returns the detection inputs for this process. */
export function systemdDetectionOptions(
  env: Readonly<Record<string, string>>,
): SystemdDetectionOptions {
  const uid = Deno.uid() ?? 0;
  return {
    root: "",
    uid,
    userName: userNameOf(uid),
    path: env.PATH ?? "/usr/bin:/bin",
    runtimeDirectory: env.XDG_RUNTIME_DIR,
  };
}

/** Falls back to the numeric uid, because a container can run with a uid that has no name. */
function userNameOf(uid: number): string {
  try {
    return userInfo().username;
  } catch {
    return String(uid);
  }
}

/**
 * Detects systemd by checking files and sockets, without running any command.
 *
 * `XDG_RUNTIME_DIR` is used only if this user owns the directory, because `su` keeps the previous user's value.
 */
export async function readSystemdFacts(options: SystemdDetectionOptions): Promise<SystemdFacts> {
  const { root, uid, userName } = options;
  const runtimeDirectory = await firstOwned(root, uid, [
    options.runtimeDirectory,
    `/run/user/${uid}`,
  ]);
  const inRuntime = async (name: string) =>
    runtimeDirectory !== undefined && await exists(`${root}${runtimeDirectory}/${name}`);
  const onPath = await Promise.all(
    options.path.split(":").map((folder) => exists(`${root}${folder}/systemctl`)),
  );
  const systemBus = "/run/dbus/system_bus_socket";
  return {
    uid,
    userName,
    isBooted: await exists(`${root}/run/systemd/system`),
    hasSystemctl: onPath.includes(true),
    systemBus: await exists(root + systemBus) ? systemBus : undefined,
    runtimeDirectory,
    userBus: await inRuntime("bus") ? `${runtimeDirectory}/bus` : undefined,
    hasUserManager: await inRuntime("systemd/private"),
    isLingering: await exists(`${root}/var/lib/systemd/linger/${userName}`),
  };
}

async function firstOwned(
  root: string,
  uid: number,
  paths: readonly (string | undefined)[],
): Promise<string | undefined> {
  for (const path of paths) {
    if (!path?.startsWith("/")) continue;
    const info = await Deno.stat(root + path).catch(() => undefined);
    if (info?.isDirectory && info.uid === uid) return path;
  }
  return undefined;
}

async function exists(path: string): Promise<boolean> {
  return await Deno.lstat(path).then(() => true, () => false);
}
