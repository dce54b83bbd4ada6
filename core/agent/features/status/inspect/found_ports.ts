import type { EngineContext } from "../../../engine/engine_context.ts";
import { parseListeners } from "../../../services/claims/listeners.ts";

type Parts = Pick<EngineContext, "files" | "processes">;

/** Programs that ask others by UDP have such a port for each question, as the kernel gives it (ip_local_port_range). */
const firstPassingPort = 32_768;

/** Returns the ports that the processes of a unit listen on: `tcp/80`. */
export async function portsOfUnit(parts: Parts, unit: string): Promise<readonly string[]> {
  return await portsIn(parts, (group) => `${group}/`.includes(`/${unit}/`));
}

/** Returns the ports of its host on which a container is reached. */
export async function portsOfContainer(
  parts: Parts,
  { Id: id, NetworkSettings: { Ports: published } }: {
    readonly Id: string;
    readonly NetworkSettings: {
      readonly Ports?: Readonly<Record<string, readonly { readonly HostPort: string }[] | null>>;
    };
  },
): Promise<readonly string[]> {
  const ports = Object.entries(published ?? {}).flatMap(([inside, outside]) =>
    (outside ?? []).map(({ HostPort: port }) => `${inside.split("/")[1]}/${port}`)
  );
  const own = await portsIn(parts, (group) => group.includes(`libpod-${id}`));
  return [...new Set([...ports, ...own])].sort();
}

async function portsIn(
  { files, processes }: Parts,
  isMeant: (group: string) => boolean,
): Promise<readonly string[]> {
  const { stdout } = await processes.run({ argv: ["ss", "-Hlntupe"], timeoutMs: 5_000 });
  const found: string[] = [];
  for (const { key, pid } of parseListeners(stdout)) {
    const [protocol, port] = key.split("/");
    if (pid === undefined || protocol === "udp" && Number(port) >= firstPassingPort) continue;
    const groups = await files.readText(`/proc/${pid}/cgroup`).catch(() => "");
    if (groups.split("\n").some(isMeant)) found.push(key);
  }
  return [...new Set(found)].sort();
}
