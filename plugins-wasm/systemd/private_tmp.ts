/**
 * Handles `rm -rf /tmp/*` under a program with `PrivateTmp=`. systemd mounts the same directories for each later command of the
 * unit, so reloads, stop commands and health checks fail with exit code 226 until the directories exist again. The program
 * itself keeps the deleted directories.
 */
import { Answer, Item, Json, listDirectory, readFile } from "../../plugin-pdk/assemblyscript/mod";
import { UnitState } from "./unit_state";

const parents = ["/tmp", "/var/tmp"];

/** Fails if the directory exists, because any user can create that name. */
export const recreateScript = 'mkdir -m 700 "$0"; mkdir -m 1777 "$0/tmp"';

export class PrivateTmp {
  /** Whether the running program has a deleted directory. */
  isDeleted: bool = false;
  /** The host's paths of the deleted directories that have not been created again. */
  missing: string[] = [];

  constructor(unitText: string, state: UnitState) {
    const isInUse = state.isLive && state.pid > 0 && unitText.includes("\nPrivateTmp=");
    const mounts = isInUse ? readMounts(state) : "";
    for (let i = 0; i < parents.length; i++) {
      const name = deletedName(mounts, parents[i]);
      if (name.length == 0) continue;
      this.isDeleted = true;
      const path = `${parents[i]}/${name}`;
      if (listDirectory(path) === null) this.missing.push(path);
    }
  }

  report(answer: Answer, item: Item): void {
    const service = `${item.json.at("namespace").asText()}/${item.service}`;
    const notice =
      "Its private /tmp or /var/tmp was deleted on the host, so it cannot create files there. " +
      `To give it a new directory, restart it: khutulun service restart ${service} ${item.id}`;
    if (this.isDeleted) answer.attribute("notices", Json.texts([notice]));
    else if (item.attributes.textsOr("notices", []).includes(notice)) {
      answer.attribute("notices", Json.list());
    }
  }
}

function readMounts(state: UnitState): string {
  const file = readFile(`/proc/${state.pid}/mountinfo`);
  return file === null ? "" : file.text;
}

/**
 * Returns the name of systemd's directory for a mount point if the directory was deleted, and otherwise an empty string. In
 * proc_pid_mountinfo(5), the mount is `… /systemd-private-ID/tmp//deleted /tmp …`.
 */
function deletedName(mounts: string, mountPoint: string): string {
  const end = mounts.indexOf(`/tmp//deleted ${mountPoint} `);
  if (end <= 0) return "";
  const name = mounts.substring(mounts.lastIndexOf("/", end - 1) + 1, end);
  return name.startsWith("systemd-private-") ? name.replaceAll("\\134", "\\") : "";
}
