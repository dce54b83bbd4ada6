/** A container with an image volume below its mount, as version 0.2.0 has left it. */
import type { Item } from "../../../core/plugin/mod.ts";
import type { FakeCommand } from "../../../core/sim/mod.ts";
import type { PluginHost } from "./plugin_host.ts";
import { item, relation } from "./plugin_requests.ts";
import { withPodman } from "./podman_host.ts";

export const name = "khutulun.shop.db-0";
export const script = `/var/lib/khutulun/data/${name}.volumes.sh`;
export const anonymous = "0123456789abcdef".repeat(4);
export const directory = "/var/lib/khutulun/data/khutulun.shop.data-0";
export const volumes = "/var/lib/containers/storage/volumes";

/** The path of the container's unit, by version of podman. */
export const unitPaths: Readonly<Record<string, string>> = {
  "5.4.2": `/etc/containers/systemd/${name}.container`,
  "4.3.1": `/etc/systemd/system/${name}.service`,
};

const type = (name: string): string => `org.khutulun:1.0::${name}`;

export function db(parts: Partial<Item> = {}, words: readonly string[] = []): Item {
  return item({
    id: "db-0",
    types: [type("Container"), type("Workload")],
    properties: { image: "example.org/db:1", restart: "always", podman_arguments: [...words] },
    relations: [relation({
      requirement: "directory",
      types: [type("Uses"), type("Dependency")],
      properties: { inside: "/db" },
      other: { id: "data-0", types: [type("Directory")], attributes: { path: directory } },
    })],
    ...parts,
  });
}

function mountOf(volume: string, inside: string): Record<string, string> {
  const source = `${volumes}/${volume}/_data`;
  return { Type: "volume", Name: volume, Source: source, Destination: inside };
}

/** Models the migration script, which deletes itself after the move. */
const sh: FakeCommand = ([, path, verb], machine) => {
  if (verb === "move") machine.disk.remove(path);
  return {};
};

/** Runs a test with a container that version 0.2.0 has started, and that has an anonymous volume at `/db/pg/data`. */
export async function withOldContainer(
  version: string,
  run: (host: PluginHost) => Promise<void>,
): Promise<void> {
  await withPodman({ version, commands: { sh } }, async (host, podman) => {
    await host.apply("podman", "reconcile", [db()]);
    const path = unitPaths[version];
    const text = host.machine.disk.texts()[path]
      .replaceAll(/^(PodmanArgs=\$KHUTULUN_IMAGE_VOLUMES|.*%t\/\S+\.volumes.*)\n/gm, "")
      .replace(" $KHUTULUN_IMAGE_VOLUMES", "");
    host.machine.disk.remove(path);
    host.machine.disk.writeNew(path, new TextEncoder().encode(text), 0o644);
    const mounts = [
      mountOf("khutulun.shop.data-0", "/db"),
      mountOf(anonymous, "/db/pg/data"),
      mountOf("f".repeat(64), "/scratch"),
    ];
    podman.containers.set(name, JSON.stringify(mounts));
    await run(host);
  });
}
