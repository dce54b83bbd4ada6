/** Lists what a simulated host has of the generated service. `lab/laws.py` does the same on a lab host. */
import { serviceName } from "../project/names.ts";
import type { Resource } from "../world.ts";
import { namesIn, readText } from "./disk.ts";
import { unitFolder } from "./launch.ts";
import type { HostPrograms } from "./programs.ts";

const folders = [
  ...[
    "/var/lib/khutulun/data",
    "/run/khutulun/secrets",
    "/run/khutulun/files",
    "/run/khutulun/trusted",
  ],
  "/run/containers/networks/aardvark-dns",
  `${unitFolder}/multi-user.target.wants`,
];

export function resourcesOn(
  host: string,
  { machine: { disk, systemd }, podman, tables }: HostPrograms,
): Resource[] {
  const of = (kind: string, names: Iterable<string>): Resource[] =>
    [...names].map((name) => ({ host, kind, name }));
  const pathsIn = (folder: string): string[] =>
    namesIn(disk, folder).map((name) => `${folder}/${name}`);
  const mounts = readText(disk, "/proc/self/mountinfo")!.split("\n").map((line) =>
    line.split(" ")[4] ?? ""
  );
  return [
    ...of("unit", namesIn(disk, unitFolder)).map((each) => ({
      ...each,
      text: readText(disk, `${unitFolder}/${each.name}`),
    })),
    ...of("loaded", systemd!.active()),
    ...of("network", podman.networks),
    ...of("table", tables.keys()),
    ...of("image", podman.images),
    ...of("mount", mounts),
    ...of("file", [...folders, "/run/khutulun", "/srv/law"].flatMap(pathsIn)),
  ].filter(({ name }) =>
    `${name}.`.includes(`.${serviceName}.`) || /srv.law|law-own.*\.d$/.test(name)
  );
}
