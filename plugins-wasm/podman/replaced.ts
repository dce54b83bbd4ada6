import { Host, Item, Json, panic, Step } from "../../plugin-pdk/assemblyscript/mod";
import { noSuchContainer, probe, probeExists, probeUnit } from "../_shared/probe";

/** The name prefix of Khutulun's own containers. */
const ownPrefix = "khutulun.";

/** The comment in a unit that records a completed replacement. The systemd plugin writes it. */
const mark = "\n# Replaces ";

const restarter = "podman-restart.service";

/** The upper bound on waiting for a replaced container to stop. The container's own stop timeout applies first. */
const stopTimeoutMs: i32 = 300_000;

const facts = "{{.HostConfig.AutoRemove}}|{{.HostConfig.RestartPolicy.Name}}|" +
  '{{index .Config.Labels "PODMAN_SYSTEMD_UNIT"}}';

/** The pre-existing container or systemd service that a new container replaces. */
export class Replaced {
  constructor(
    /** The container to stop and rename. Empty if there is none. */
    private readonly name: string,
    /** The systemd service to stop. Empty if there is none. */
    private readonly unit: string,
    /** Whether the container's restart policy must be turned off, so that podman does not start it at boot. */
    private readonly isRestarted: bool,
  ) {}

  /**
   * Appends the steps that stop and rename the old container. Returns the keys that must run before the new unit is
   * written.
   */
  stop(item: Item, unit: Json, needs: string[]): string[] {
    if (this.unit.length > 0) unit.setText("replaced", this.unit);
    const name = this.name;
    if (name.length == 0) return needs;
    const keys = [`replace ${name}`, `keep ${name} stopped`, `rename ${name}`];
    new Step(keys[0], item.id, `stop container ${name}, which ${item.id} replaces`).gated("start")
      .needingAll(needs).within(stopTimeoutMs).exec(["podman", "stop", name]);
    if (this.isRestarted) {
      new Step(keys[1], item.id, `turn off the restart policy of container ${name}`).needing(
        keys[0],
      )
        .exec(["podman", "update", "--restart=no", name]);
    }
    new Step(keys[2], item.id, `rename container ${name} to ${name}.before`)
      .needing(this.isRestarted ? keys[1] : keys[0])
      .exec(["podman", "rename", name, `${name}.before`]);
    return needs.concat([keys[2]]);
  }
}

/** Returns the validated `replaces` property, or an empty string if it is not set. */
export function replacedName(item: Item): string {
  const name = item.properties.textOr("replaces", "");
  if (name.startsWith(ownPrefix)) {
    panic(`${item.id}: it cannot replace ${name}, which is Khutulun's own`);
  }
  for (let i = 0; i < name.length; i++) {
    const code = name.charCodeAt(i) | 0x20;
    const isWord = (code >= 0x61 && code <= 0x7a) || "0123456789".includes(name.charAt(i));
    if (isWord || (i > 0 && "_.-@".includes(name.charAt(i)))) continue;
    panic(`${item.id}: replaces must be the name of a container or a service, found "${name}"`);
  }
  return name;
}

/**
 * Finds the container or service that an item has yet to replace. Rejects a replacement that could not be undone.
 *
 * @param written The item's existing unit text.
 */
export function findReplaced(item: Item, host: Host, written: string): Replaced {
  const name = replacedName(item);
  if (name.length == 0 || written.includes(`${mark}${name}\n`)) return new Replaced("", "", false);
  if (name.endsWith(".service")) return new Replaced("", name, false);
  const found = probe(["podman", "container", "inspect", "--format", facts, name], noSuchContainer);
  const words = found.stdout.trim().split("|");
  if (!found.isOk || words.length < 3) return new Replaced("", "", false);
  // Stop the container's service, which would recreate it. podman-compose sets this label even if the service does not
  // exist.
  if (words[2].length > 0 && isUsed(words[2], host)) {
    checkAlone(item, name, words[2]);
    return new Replaced("", words[2], false);
  }
  if (words[0] == "true") {
    panic(
      `${item.id}: it cannot replace container ${name}, which was created with --rm: stopping it would delete it and its data`,
      `Save any data that you need from the container, then run: podman stop ${name}`,
    );
  }
  if (probeExists(["podman", "container", "exists", `${name}.before`])) {
    panic(
      `${item.id}: cannot rename container ${name} to ${name}.before: a container with that name exists`,
      `Remove or rename that container: podman rename ${name}.before OTHER`,
    );
  }
  const isRestarted = words[1] == "always" || words[1] == "unless-stopped";
  const canUpdate = isRestarted &&
    probe(["podman", "update", "--help"], ["unrecognized command"]).stdout.includes("--restart");
  if (words[1] == "always" && !canUpdate && queryUnit(host, "is-enabled", restarter)) {
    panic(
      `${item.id}: it cannot replace container ${name}: ${restarter} would restart that container at each boot, and this podman cannot ` +
        "change its --restart=always",
      `If no other container needs it: systemctl disable ${restarter}. Or save the data that you need from ${name}, and remove the container`,
    );
  }
  return new Replaced(name, "", canUpdate);
}

/** Rejects replacing one container of a systemd service that also runs other containers. */
function checkAlone(item: Item, name: string, unit: string): void {
  const filter = `--filter=label=PODMAN_SYSTEMD_UNIT=${unit}`;
  const found = probe(["podman", "container", "ls", "--all", filter, "--format={{.Names}}"]);
  const names = found.stdout.trim().split("\n");
  for (let i = 0; i < names.length; i++) {
    if (names[i].length == 0 || names[i] == name) continue;
    panic(
      `${item.id}: it cannot replace container ${name} alone: ${unit} runs ${names[i]} too`,
      `To stop all its containers, name the service: replaces: ${unit}`,
    );
  }
}

/** Whether a systemd service is active or enabled. */
function isUsed(unit: string, host: Host): bool {
  return queryUnit(host, "is-active", unit) || queryUnit(host, "is-enabled", unit);
}

function queryUnit(host: Host, what: string, unit: string): bool {
  const argv = host.systemd == "user" ? ["systemctl", "--user"] : ["systemctl"];
  return probeUnit(argv.concat([what, "--quiet", "--", unit])).isOk;
}
