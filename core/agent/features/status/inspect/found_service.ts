import { fail } from "../../../../base/mod.ts";
import { readInteger, readMap, readText, readTexts } from "../../../../plugin/mod.ts";
import type { EngineContext } from "../../../engine/engine_context.ts";
import { runProbe } from "../../../runtime/context/run_probe.ts";
import { parseListeners } from "../../../services/claims/listeners.ts";
import type { HostCheckPlugins } from "../../../services/packages/host_check_plugins.ts";
import type { FoundService } from "./views.ts";

type Parts = Pick<EngineContext, "files" | "options" | "processes">;

const commandTimeoutMs = 10_000;

const properties = "Id,LoadState,ActiveState,FragmentPath,MainPID,ActiveEnterTimestamp";

/**
 * Finds a running systemd unit, or else a container, by name for `adopt`. The plugin decides whether it can be
 * adopted.
 */
export async function findService(
  parts: Parts,
  plugins: HostCheckPlugins,
  name: string,
): Promise<FoundService> {
  const what = `Cannot adopt "${name}"`;
  const { hostName, systemd } = parts.options;
  if (systemd === "none") {
    fail("AGENT_ADOPT", { what, why: "systemd does not run on this host" });
  }
  const unit = name.endsWith(".service") ? name : `${name}.service`;
  const shown = await showUnit(parts, unit);
  if (shown.LoadState === "loaded") {
    if (shown.ActiveState !== "active" && shown.ActiveState !== "reloading") {
      fail("AGENT_ADOPT", {
        what,
        where: { host: hostName },
        why: `${shown.Id} is not running`,
        fix: `Start it first: systemctl${systemd === "user" ? " --user" : ""} start ${shown.Id}`,
      });
    }
    const osPackage = await packageOf(parts, shown.FragmentPath ?? "");
    return {
      host: hostName,
      unit: shown.Id,
      pid: Number(shown.MainPID),
      since: timeOf(shown.ActiveEnterTimestamp),
      ports: await portsIn(parts, (group) => `${group}/`.includes(`/${shown.Id}/`)),
      ...(osPackage !== undefined && { package: osPackage }),
    };
  }
  const container = name.endsWith(".service")
    ? undefined
    : await findContainer(parts, plugins, name);
  return container ?? fail("AGENT_ADOPT", {
    what,
    where: { host: hostName },
    why: "This host has no systemd unit or podman container with that name",
    fix: "List the running units and containers: systemctl list-units --type=service, podman ps",
  });
}

async function showUnit(
  { options, processes }: Parts,
  unit: string,
): Promise<Readonly<Partial<Record<string, string>>> & { readonly Id: string }> {
  const manager = options.systemd === "user" ? ["--user"] : [];
  const argv = ["systemctl", ...manager, "show", "--timestamp=unix", `--property=${properties}`];
  const { stdout } = await runProbe(processes, {
    argv: [...argv, "--", unit],
    timeoutMs: commandTimeoutMs,
  });
  const facts = stdout.split("\n").map((line): [string, string] => {
    const at = line.indexOf("=");
    return [line.slice(0, at), line.slice(at + 1)];
  });
  return { Id: unit, ...Object.fromEntries(facts) };
}

/** Converts a systemd timestamp such as `@1766591000` to RFC 3339. */
function timeOf(text = ""): string {
  return new Date(Number(text.replace("@", "")) * 1_000).toISOString();
}

/** Returns the OS package that owns a unit file, or `undefined` if no package does. */
async function packageOf({ processes }: Parts, path: string): Promise<string | undefined> {
  if (path === "") return undefined;
  // Packages may still list the file under /lib, its path before the /usr merge.
  for (const each of new Set([path, path.replace(/^\/usr\/lib\//, "/lib/")])) {
    for (const argv of [["dpkg-query", "--search", each], ["rpm", "-qf", "--qf=%{NAME}: ", each]]) {
      const { exit, stdout } = await processes.run({ argv, timeoutMs: commandTimeoutMs })
        .catch(() => ({ exit: 1, stdout: "" }));
      const found = exit === 0 ? /^([^:,\s]+)/.exec(stdout)?.[1] : undefined;
      if (found !== undefined) return found;
    }
  }
  return undefined;
}

/** Asks each plugin that implements `findContainer`, and returns the first result. */
async function findContainer(
  parts: Parts,
  plugins: HostCheckPlugins,
  name: string,
): Promise<FoundService | undefined> {
  for (const plugin of await plugins.all()) {
    if (!plugin.manifest.hostChecks?.findContainer) continue;
    const { container } = readMap(await plugins.call(plugin, "findContainer", { name }), "data");
    if (container === undefined) continue;
    const found = readMap(container, "data.container");
    const cgroup = readText(found.cgroup, "data.container.cgroup");
    const published = readTexts(found.ports, "data.container.ports");
    const listening = await portsIn(parts, (group) => group.includes(cgroup));
    return {
      host: parts.options.hostName,
      container: readText(found.name, "data.container.name"),
      pid: readInteger(found.pid, "data.container.pid", 0, Number.MAX_SAFE_INTEGER),
      since: new Date(readText(found.since, "data.container.since")).toISOString(),
      ports: [...new Set([...published, ...listening])].sort(),
    };
  }
  return undefined;
}

/** Start of the ephemeral port range (ip_local_port_range). UDP sockets in this range belong to clients. */
const firstEphemeralPort = 32_768;

/** Returns the listening ports, such as `tcp/80`, of the processes whose cgroup matches. */
async function portsIn(
  { files, processes }: Parts,
  matches: (group: string) => boolean,
): Promise<readonly string[]> {
  const { exit, failure, stderr, stdout } = await processes.run({
    argv: ["ss", "-Hlntupe"],
    timeoutMs: commandTimeoutMs,
  });
  if (exit !== 0 && failure !== "not-found") {
    fail("PLUGIN_CANNOT_CHECK", {
      what: "Cannot find the ports on which the program listens",
      why: `The command "ss" failed: ${failure ?? stderr.trim()}`,
      fix: "Try again",
    });
  }
  const found: string[] = [];
  for (const { key, pid } of parseListeners(stdout)) {
    const [protocol, port] = key.split("/");
    if (pid === undefined || protocol === "udp" && Number(port) >= firstEphemeralPort) continue;
    const groups = await files.readText(`/proc/${pid}/cgroup`).catch(() => "");
    if (groups.split("\n").some(matches)) found.push(key);
  }
  return [...new Set(found)].sort();
}
