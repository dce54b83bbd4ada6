/**
 * A temporary directory and the processes that belong to it.
 *
 * A process belongs to a sandbox if the sandbox's `bin` folder is in its PATH. PATH is the only variable that an agent passes on to
 * everything that it starts, so this also finds workloads and scripts that outlive their agent.
 */
import { existsSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { eventually } from "../eventually.ts";
import { readEnvironment, readProcessStat } from "../../../core/platform/processes/_proc.ts";

export interface SandboxProcess {
  readonly pid: number;
  readonly command: string;
  readonly environment: Readonly<Record<string, string>>;
  readonly isSessionLeader: boolean;
}

export class Sandbox {
  readonly directory: string = Deno.makeTempDirSync({ prefix: "khutulun-test-" });
  /** The PATH for processes of this sandbox. */
  readonly path: string = [`${this.directory}/bin`, ...pathWithoutSystemctl(this.directory)]
    .join(":");
  /** Removes the sandbox if the test process is killed, which closes the watchdog's input before a line is written. */
  readonly #watchdog = new Deno.Command("/bin/sh", {
    args: [
      ...["-c", 'read -r _ || exec "$@"', "watchdog", Deno.execPath(), "run", "-A", "--no-config"],
      ...[fileURLToPath(import.meta.url), this.directory],
    ],
    stdin: "piped",
    stdout: "null",
    stderr: "null",
    detached: true,
  }).spawn();

  processes(): SandboxProcess[] {
    return processesOf(this.directory);
  }

  killProcesses(): Promise<void> {
    return killProcessesOf(this.directory);
  }

  /** Kills all processes of the sandbox and deletes its directory. */
  async remove(): Promise<void> {
    await removeSandbox(this.directory);
    await new Response("removed\n").body!.pipeTo(this.#watchdog.stdin);
    await this.#watchdog.status;
  }
}

async function removeSandbox(directory: string): Promise<void> {
  await killProcessesOf(directory);
  await Deno.remove(directory, { recursive: true });
}

function killProcessesOf(directory: string): Promise<void> {
  return eventually(() => {
    const found = processesOf(directory);
    for (const { pid } of found) killIfRunning(pid, "SIGKILL");
    return found.length === 0;
  });
}

export function killIfRunning(pid: number, signal: Deno.Signal): void {
  try {
    Deno.kill(pid, signal);
  } catch { /* The process has already exited. */ }
}

function processesOf(directory: string): SandboxProcess[] {
  const found: SandboxProcess[] = [];
  for (const { name } of Deno.readDirSync("/proc")) {
    if (!/^\d+$/.test(name)) continue;
    try {
      const environ = readEnvironment(Number(name));
      if (!environ.includes(`${directory}/bin:`)) continue;
      const pairs = environ.split("\0").map((pair) => pair.split(/=(.*)/s, 2));
      found.push({
        pid: Number(name),
        command: Deno.readTextFileSync(`/proc/${name}/cmdline`).replaceAll("\0", " ").trim(),
        environment: Object.fromEntries(pairs),
        isSessionLeader: readProcessStat(Number(name))?.session === Number(name),
      });
    } catch { /* The process has exited, or belongs to another user. */ }
  }
  return found.sort((a, b) => a.pid - b.pid);
}

/**
 * Returns the folders of PATH. If systemd is the init, each folder that contains `systemctl` is replaced by links to its other commands.
 * An agent then supervises its processes itself, so tests behave the same on every machine and never touch the machine's units.
 */
function pathWithoutSystemctl(directory: string): string[] {
  const folders = (Deno.env.get("PATH") ?? "").split(":");
  if (!existsSync("/run/systemd/system")) return folders;
  return folders.map((folder) => {
    if (!existsSync(`${folder}/systemctl`)) return folder;
    const real = Deno.realPathSync(folder);
    const links = `${directory}/path/${encodeURIComponent(real)}`;
    if (existsSync(links)) return links;
    Deno.mkdirSync(links, { recursive: true });
    for (const { name } of Deno.readDirSync(real)) {
      if (name !== "systemctl") Deno.symlinkSync(`${real}/${name}`, `${links}/${name}`);
    }
    return links;
  });
}

if (import.meta.main) await removeSandbox(Deno.args[0]);
