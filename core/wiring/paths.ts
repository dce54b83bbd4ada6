/** Resolves paths and the agent's socket from the command's arguments, environment variables and user. */
import { type AgentPaths, agentPaths } from "../api/mod.ts";

/** Returns the socket of the user's own agent if it exists, or else the socket of the system agent. */
export function agentSocket(root: string | undefined): string {
  const own = resolvePaths(root, defaultMode()).socket;
  const ofSystem = resolvePaths(undefined, "system").socket;
  const isOwn = resolveRoot(root) !== undefined || own === ofSystem || exists(own) ||
    !exists(ofSystem.slice(0, ofSystem.lastIndexOf("/")));
  return isOwn ? own : ofSystem;
}

/**
 * Returns the command that starts the agent, for the hint when it is unreachable: `systemctl start` if it is installed.
 */
export function startCommand(root: string | undefined): string {
  const directory = resolveRoot(root);
  const mode = defaultMode();
  if (
    directory === undefined && exists(`${resolvePaths(undefined, mode).units}/khutulun.service`)
  ) {
    return `systemctl ${mode === "user" ? "--user " : ""}start khutulun`;
  }
  return `${programName()} seed${directory === undefined ? "" : ` --root ${directory}`}`;
}

/** Returns the command that runs this program: `khutulun`, or its path if it is not in PATH. */
export function programName(): string {
  const started = Deno.build.standalone ? Deno.execPath() : Deno.env.get("KHUTULUN_EXECUTABLE");
  const folders = (Deno.env.get("PATH") ?? "").split(":");
  if (!started || folders.some((each) => exists(`${each}/khutulun`))) return "khutulun";
  const path = absolute(started);
  const nameAt = path.lastIndexOf("/") + 1;
  return absolute(path.slice(0, nameAt)) === Deno.cwd() ? `./${path.slice(nameAt)}` : path;
}

/** Whether an agent listens on a socket, even if this user may not connect to it. */
export async function isListening(socket: string): Promise<boolean> {
  try {
    (await Deno.connect({ transport: "unix", path: socket })).close();
    return true;
  } catch (error) {
    return !(error instanceof Deno.errors.NotFound ||
      error instanceof Deno.errors.ConnectionRefused);
  }
}

export function resolvePaths(root: string | undefined, mode: "system" | "user"): AgentPaths {
  return agentPaths({
    root: resolveRoot(root),
    mode,
    uid: Deno.uid() ?? 0,
    home: homeDirectory(),
    env: (name) => Deno.env.get(name),
  });
}

export function resolveRoot(root: string | undefined): string | undefined {
  const directory = root ?? (Deno.env.get("KHUTULUN_ROOT") || undefined);
  return directory === undefined ? undefined : absolute(directory);
}

/** Returns the user's home directory. `node:os` takes 10 ms to load, so it is used only if HOME is not set. */
export function homeDirectory(): string {
  return Deno.env.get("HOME") || globalThis.process.getBuiltinModule("node:os").homedir();
}

/** Resolves a path to an absolute path without `.` and `..`. */
export function absolute(path: string): string {
  const names: string[] = [];
  for (const name of (path.startsWith("/") ? path : `${Deno.cwd()}/${path}`).split("/")) {
    if (name === "..") names.pop();
    else if (name !== "" && name !== ".") names.push(name);
  }
  return `/${names.join("/")}`;
}

export function defaultMode(): "system" | "user" {
  return Deno.uid() === 0 ? "system" : "user";
}

export function exists(path: string): boolean {
  try {
    Deno.lstatSync(path);
    return true;
  } catch (error) {
    return error instanceof Deno.errors.PermissionDenied; // the path exists, but this user cannot access it
  }
}
