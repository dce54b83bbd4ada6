/** The checks of `doctor` on the servers of the shared state. */
import { message, suggest } from "../../../base/mod.ts";
import type { AgentContext } from "../../runtime/context/agent_context.ts";
import { describeStateOutage } from "../../runtime/members/state_location.ts";
import {
  type GlusterVolume,
  isReplicated,
  localBrickDevices,
  readVolumes,
  stateVolumeName,
} from "../../services/state/gluster.ts";
import { ok, orUnknown, warning } from "../../services/overview/finding.ts";
import type { DoctorFinding } from "../../services/overview/views.ts";

/** `docs/reference/shared-storage.md` gives the reasons. A number is a maximum. */
const requiredOptions = {
  "network.ping-timeout": 5,
  "server.tcp-user-timeout": 5,
  "server.keepalive-time": 2,
  "server.keepalive-interval": 1,
};

const replicaOptions = {
  "cluster.quorum-type": "auto",
  "cluster.heal-timeout": 5,
  "cluster.favorite-child-policy": "majority",
  "storage.gfid2path": "off",
};

/** The percentage of a disk that other volumes should leave free. A brick counts the 5 % that ext4 keeps for root as free. */
const reservePercent = { suggested: 20, min: 10 };

export async function examineShare(context: AgentContext): Promise<DoctorFinding[]> {
  return [
    ...await orUnknown("state: server", examineServers(context)),
    ...await orUnknown("state: gluster", examineGluster(context)),
  ];
}

async function examineServers({ stateLocation }: AgentContext): Promise<DoctorFinding[]> {
  await stateLocation.refresh();
  const { needed } = stateLocation;
  if (needed.length === 0) return [];
  const fix = message(
    "To survive the loss of any host, put the state on a separate file server or a replicated file system: ",
    suggest("cluster move-state DIR"),
  );
  return [warning("state: server", describeStateOutage(needed), fix)];
}

async function examineGluster(context: AgentContext): Promise<DoctorFinding[]> {
  const check = "state: gluster";
  const name = stateVolumeName(context);
  if (name === undefined) return [];
  const volumes = await readVolumes(context);
  const volume = volumes.find((each) => each.name === name);
  if (volume === undefined) {
    return [warning(
      check,
      `The options of volume "${name}" are unknown, because only root on one of its servers can read them`,
      `Compare them with the manual's page on shared storage: gluster volume info ${name}`,
    )];
  }
  const missing = missingOptions(volume);
  const findings = [
    missing.length > 0 && warning(
      check,
      `Volume "${name}" lacks options without which a broken link, a dead host or a full disk can block the state`,
      `gluster volume set ${name} ${missing.join(" ")}`,
    ),
    volume.fields.get("Type") !== "Replicate" && volume.machines.length > 1 && warning(
      check,
      `Volume "${name}" spreads its files over several bricks, so a power cut can undo a change of the state`,
      "Use a volume with one set of three replicas",
    ),
    !(isOn(volume, "server.ssl") && isOn(volume, "client.ssl")) && warning(
      check,
      `Volume "${name}" has no TLS, so any program that reaches its servers can change the state`,
      "Give each host a certificate, and set client.ssl, server.ssl and auth.ssl-allow",
    ),
    ...(await findUnlimitedVolumes(context, volume, volumes)).map(({ name }) =>
      warning(
        check,
        `Volume "${name}" can fill the disk of the state or of local data, and so stop both. ` +
          `With a reserve, it refuses writes once ${
            100 - reservePercent.suggested
          } % of the disk is used`,
        `gluster volume set ${name} storage.reserve ${reservePercent.suggested}`,
      )
    ),
  ].filter((each) => each !== false);
  return findings.length > 0 ? findings : [ok(check, `Volume "${name}" has the required options`)];
}

/** Returns the other volumes that lack a reserve, and share a disk of this host with the state or the agent's data. */
async function findUnlimitedVolumes(
  context: AgentContext,
  state: GlusterVolume,
  volumes: readonly GlusterVolume[],
): Promise<GlusterVolume[]> {
  const data = await context.files.stat(context.options.paths.data);
  const needed = [data?.device, ...await localBrickDevices(context, state)];
  const found: GlusterVolume[] = [];
  for (const volume of volumes.filter((each) => each !== state && !hasReserve(each))) {
    const devices = await localBrickDevices(context, volume);
    if (devices.some((each) => needed.includes(each))) found.push(volume);
  }
  return found;
}

/** The option is a percentage, by default 1, or a size such as `50GB`. Any size counts as sufficient. */
function hasReserve({ fields }: GlusterVolume): boolean {
  const value = fields.get("storage.reserve") ?? "1";
  return /B$/i.test(value) || Number.parseFloat(value) >= reservePercent.min;
}

function missingOptions(volume: GlusterVolume): string[] {
  return Object.entries({ ...requiredOptions, ...(isReplicated(volume) && replicaOptions) })
    .filter(([key, wanted]) => {
      const value = volume.fields.get(key);
      return typeof wanted === "number"
        ? !(Number(value) > 0 && Number(value) <= wanted)
        : value !== wanted;
    }).map((each) => each.join(" "));
}

function isOn({ fields }: GlusterVolume, option: string): boolean {
  return /^(on|true|yes|enable|1)$/i.test(fields.get(option) ?? "");
}
