/** The model of podman's DNS server, which reads one file of records for each network. */
import type { FakeMachine, MemoryDisk } from "../../../core/sim/mod.ts";
import { namesIn, readText, writeText } from "./disk.ts";
import { type Namespace, unitCommands } from "./launch.ts";

const folder = "/run/containers/networks/aardvark-dns";

/** Returns the fields of each record: an id, IPv4 addresses, IPv6 addresses and names. */
function recordsIn(disk: MemoryDisk, file: string): string[][] {
  return (readText(disk, `${folder}/${file}`) ?? "").split("\n").map((line) => line.split(" "))
    .filter((fields) => fields.length > 3);
}

/** Adds a container's records when it starts, or removes them when it stops. */
export function setRecords(
  disk: MemoryDisk,
  { name, networks }: Namespace,
  isRunning: boolean,
): void {
  for (const { name: network, aliases, address } of networks) {
    const others = recordsIn(disk, network).filter(([id]) => id !== name).map((fields) =>
      fields.join(" ")
    );
    const lines = [...others, ...isRunning ? [`${name} ${address}  ${aliases.join(",")}`] : []];
    if (lines.length === 0) disk.removeAll(`${folder}/${network}`);
    else writeText(disk, `${folder}/${network}`, `gateway\n${lines.join("\n")}\n`);
  }
}

/**
 * Returns a name's addresses in the files that list the client by its id, or by the source address of the query. A client may send
 * the query from any of its addresses, so the name counts as unknown if one of them gets no answer.
 */
export function resolveName(disk: MemoryDisk, client: Namespace, name: string): string[] {
  const files = namesIn(disk, folder).map((file) => recordsIn(disk, file));
  const answers = client.networks.map(({ address }) =>
    files.filter((records) =>
      records.some(([id, list]) => id === client.name || list.split(",").includes(address))
    ).flat().filter(([, , , names]) => names.split(",").includes(name))
      .flatMap(([, list]) => list.split(","))
  );
  return answers.some((each) => each.length === 0) ? [] : answers.flat();
}

/** Models the command of `plugins-wasm/podman/local_members.ts` that runs before the start of a container on several networks. */
export function updateMembership(machine: FakeMachine, unit: string | undefined): void {
  const { disk } = machine;
  const argv = unitCommands(machine, unit, "ExecStartPre").find((each) => each[3] === folder);
  if (argv === undefined) return;
  const own = argv[4].split(",");
  for (const file of namesIn(disk, folder).filter((each) => each.endsWith(".remote%int"))) {
    const lines = readText(disk, `${folder}/${file}`)!.split("\n").flatMap((line) => {
      const [id, list = "", , name] = line.split(" ");
      const [first, ...others] = list.split(",");
      if (!own.includes(first)) return others.some((each) => own.includes(each)) ? [] : line;
      const addresses = [...new Set([first, ...own])];
      return `${id.split("/")[0]}/${addresses} ${addresses}  ${name}`;
    });
    writeText(disk, `${folder}/${file}`, lines.join("\n"));
  }
}

/** Models the unit of an elastic network, which writes the file of remote names if it is missing, and removes the file at its stop. */
export function watchOverlayUnits(machine: FakeMachine): void {
  const { disk } = machine;
  const paths = new Map<string, string>();
  machine.systemd!.watch((name) => {
    const unit = `${name}.service`;
    if (!machine.systemd!.active().includes(unit)) {
      if (paths.has(unit)) disk.removeAll(paths.get(unit)!);
      return void paths.delete(unit);
    }
    const [, , , path, ...lines] = unitCommands(machine, unit, "ExecStartPost").find((argv) =>
      argv[3]?.startsWith(folder)
    ) ?? [];
    if (path === undefined) return;
    paths.set(unit, path);
    if (!disk.find(path)) writeText(disk, path, `${lines.join("\n")}\n`);
  });
}
