/** An in-memory host with podman, and the golden files of its units. */
import { FakePodman } from "./fake_podman.ts";
import { PluginHost, type PluginHostOptions } from "./plugin_host.ts";

/** Runs a test on a host with podman. Version 5.4 supports quadlets; 4.3 does not. */
export async function withPodman(
  options: PluginHostOptions & { readonly version?: string },
  run: (host: PluginHost, podman: FakePodman) => Promise<void>,
): Promise<void> {
  const podman = new FakePodman(options.version ?? "5.4.2");
  await PluginHost.with({
    ...options,
    commands: { ...podman.commands, ...options.commands },
  }, async (host) => {
    const generators = "/usr/lib/systemd/system-generators";
    host.machine.disk.makeDirectory(generators, 0o755, true);
    const generator = `${generators}/podman-system-generator`;
    if (podman.version !== "4.3.1") host.machine.disk.writeNew(generator, new Uint8Array(), 0o755);
    await run(host, podman);
  });
}

/** Returns the content of a golden file. If `UPDATE_GOLDEN` is set, overwrites the file first. */
export async function readGolden(name: string, found: string): Promise<string> {
  const url = new URL(`../../golden/${name}`, import.meta.url);
  if (Deno.env.get("UPDATE_GOLDEN")) await Deno.writeTextFile(url, found);
  return await Deno.readTextFile(url);
}
