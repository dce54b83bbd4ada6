/** Where things are for whoever runs this program: by its arguments, its environment and its user. */
import { type AgentPaths, agentPaths } from "../api/mod.ts";

/** A user's command speaks to the user's own agent, and to the system's where there is no other. */
export function socketOf(root: string | undefined): string {
  const own = pathsOf(root, usualMode()).socket;
  const ofSystem = pathsOf(undefined, "system").socket;
  const isOwn = rootOf(root) !== undefined || own === ofSystem || exists(own) ||
    !exists(ofSystem.slice(0, ofSystem.lastIndexOf("/")));
  return isOwn ? own : ofSystem;
}

/** What a person types to start the agent that does not answer: of an installed one, its unit. */
export function startCommand(root: string | undefined): string {
  const directory = rootOf(root);
  const mode = usualMode();
  if (directory === undefined && exists(`${pathsOf(undefined, mode).units}/khutulun.service`)) {
    return `systemctl ${mode === "user" ? "--user " : ""}start khutulun`;
  }
  return `${programName()} seed${directory === undefined ? "" : ` --root ${directory}`}`;
}

/** What a person types to run this program: its path, as long as no shell would find it by its name. */
export function programName(): string {
  const started = Deno.build.standalone ? Deno.execPath() : Deno.env.get("KHUTULUN_EXECUTABLE");
  const folders = (Deno.env.get("PATH") ?? "").split(":");
  if (!started || folders.some((each) => exists(`${each}/khutulun`))) return "khutulun";
  const path = absolute(started);
  const nameAt = path.lastIndexOf("/") + 1;
  return absolute(path.slice(0, nameAt)) === Deno.cwd() ? `./${path.slice(nameAt)}` : path;
}

/** Whether an agent, ours or not, would answer at a socket. */
export async function isListening(socket: string): Promise<boolean> {
  try {
    (await Deno.connect({ transport: "unix", path: socket })).close();
    return true;
  } catch (error) {
    return !(error instanceof Deno.errors.NotFound ||
      error instanceof Deno.errors.ConnectionRefused);
  }
}

export function pathsOf(root: string | undefined, mode: "system" | "user"): AgentPaths {
  return agentPaths({
    root: rootOf(root),
    mode,
    uid: Deno.uid() ?? 0,
    home: homeDirectory(),
    env: (name) => Deno.env.get(name),
  });
}

export function rootOf(root: string | undefined): string | undefined {
  const directory = root ?? (Deno.env.get("KHUTULUN_ROOT") || undefined);
  return directory === undefined ? undefined : absolute(directory);
}

/** The user's home. Node's modules take a command 10 ms: they are asked only where the environment does not say. */
export function homeDirectory(): string {
  return Deno.env.get("HOME") || globalThis.process.getBuiltinModule("node:os").homedir();
}

/** Returns a path from the root on, without `.` and `..`. */
export function absolute(path: string): string {
  const names: string[] = [];
  for (const name of (path.startsWith("/") ? path : `${Deno.cwd()}/${path}`).split("/")) {
    if (name === "..") names.pop();
    else if (name !== "" && name !== ".") names.push(name);
  }
  return `/${names.join("/")}`;
}

export function usualMode(): "system" | "user" {
  return Deno.uid() === 0 ? "system" : "user";
}

export function exists(path: string): boolean {
  try {
    Deno.lstatSync(path);
    return true;
  } catch (error) {
    return error instanceof Deno.errors.PermissionDenied; // it is there, but not for us
  }
}
