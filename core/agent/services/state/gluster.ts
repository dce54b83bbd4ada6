/** Reads the volumes of the GlusterFS pool that has the state. That works only for root on a server of the pool. */
import { fail, toProblem } from "../../../base/mod.ts";
import type { AgentContext } from "../../runtime/context/agent_context.ts";
import type { StateServers } from "../../runtime/members/state_location.ts";

type Context = Pick<AgentContext, "files" | "options" | "processes" | "stateLocation">;

const timeoutMs = 30_000;

export interface GlusterVolume extends StateServers {
  readonly name: string;
  /** The fields of `gluster volume info`, with the options that differ from their defaults. */
  readonly fields: ReadonlyMap<string, string>;
}

/** Returns the name of the state's volume, if the state is on GlusterFS. */
export function stateVolumeName({ stateLocation: { mount } }: Context): string | undefined {
  return mount?.type === "fuse.glusterfs"
    ? /:\/?([^/:]+)[^:]*$/.exec(mount.source)?.[1]
    : undefined;
}

/** Returns the started volumes, or none if this host is no server of the state's pool. */
export async function readVolumes(context: Context): Promise<GlusterVolume[]> {
  const name = stateVolumeName(context);
  if (name === undefined || context.options.mode !== "system") return [];
  if (!await context.files.stat(`/var/lib/glusterd/vols/${name}`)) return [];
  return sections(await gluster(context, "info"), "Volume Name: ")
    .filter(({ fields }) => fields.get("Status") === "Started").map(({ name, fields }) => {
      const bricks = bricksOf({ fields }).map(machineOf);
      // A replica set needs a majority. The volume needs all of its sets.
      const sets = Number.parseInt(fields.get("Number of Bricks") ?? "1");
      const replicas = isReplicated({ fields })
        ? Math.min(bricks.length / sets, new Set(bricks).size)
        : 1;
      return { name, fields, machines: bricks, lossesMax: Math.floor((replicas - 1) / 2) };
    });
}

export function isReplicated({ fields }: Pick<GlusterVolume, "fields">): boolean {
  return fields.get("Type")?.includes("Replicate") ?? false;
}

/** Returns the devices of the file systems on which this host has bricks of a volume. */
export async function localBrickDevices(
  { files }: Context,
  volume: GlusterVolume,
): Promise<number[]> {
  const found = await Promise.all(
    bricksOf(volume).map((brick) =>
      files.stat(`${brick.slice(brick.indexOf(":/") + 1)}/.glusterfs`)
    ),
  );
  return found.flatMap((each) => each?.device ?? []);
}

export interface PendingHeals {
  readonly why: string;
  /** The machine whose brick is behind, if that is known. */
  readonly machine?: string;
}

/** Describes the first volume that lacks a replica of any file, or why that is unknown. */
export async function findPendingHeals(context: Context): Promise<PendingHeals | undefined> {
  try {
    for (const { name } of (await readVolumes(context)).filter(isReplicated)) {
      const bricks = sections(await gluster(context, "heal", name, "info", "summary"), "Brick ");
      const offline = bricks.find(({ fields }) => fields.get("Status") !== "Connected");
      if (offline) {
        const why = `The brick ${offline.name} of volume "${name}" is offline`;
        return { why, machine: machineOf(offline.name) };
      }
      const counts = bricks.map(({ fields }) => Number(fields.get("Total Number of entries")));
      const count = Math.max(...counts);
      if (count > 0) {
        const why = `Volume "${name}" has files to heal`;
        // A brick lists the files that other bricks lack, so the only brick without entries is behind.
        const behind = bricks.filter((_, at) => counts[at] === 0).map(({ name }) => name);
        if (behind.length !== 1) return { why };
        return { why: `${why} on the brick ${behind[0]}`, machine: machineOf(behind[0]) };
      }
      if (count !== 0) return { why: `The heal status of volume "${name}" is unknown` };
    }
  } catch (error) {
    const { what, why } = toProblem(error, "read the status of GlusterFS");
    return { why: `${what}: ${why}` };
  }
}

/** Returns the bricks in the form `MACHINE:/PATH`. */
function bricksOf({ fields }: Pick<GlusterVolume, "fields">): string[] {
  return [...fields].filter(([key]) => /^Brick\d+$/.test(key)).map(([, brick]) => brick);
}

function machineOf(brick: string): string {
  return brick.slice(0, brick.indexOf(":/"));
}

async function gluster({ processes }: Context, ...args: string[]): Promise<string> {
  const argv = ["gluster", "--mode=script", "volume", ...args];
  const { exit, failure, stderr, stdout } = await processes.run({ argv, timeoutMs });
  if (exit === 0) return stdout;
  fail("PLUGIN_CANNOT_CHECK", {
    what: "Cannot read the status of GlusterFS",
    why: failure ?? `${stdout}\n${stderr}`.trim().split("\n")[0],
    fix: "See: systemctl status glusterd",
  });
}

/** Splits a text at the lines that begin with `heading`, and parses each section's lines of the form `KEY: VALUE`. */
function sections(text: string, heading: string): Pick<GlusterVolume, "name" | "fields">[] {
  return `\n${text}`.split(`\n${heading}`).slice(1).map((section) => ({
    name: section.split("\n")[0],
    fields: new Map(section.matchAll(/^([^:\n]+): (.*)$/gm).map(([, key, value]) => [key, value])),
  }));
}
