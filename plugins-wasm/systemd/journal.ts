import { Host, Item, readFile } from "../../plugin-pdk/assemblyscript/mod";
import { LogOptions } from "./provider";
import { UnitLocation } from "./unit_location";
import { UnitState } from "./unit_state";

const bootPath = "/proc/sys/kernel/random/boot_id";

/** The journalctl options for timestamped output. `--all` prevents long lines from being omitted. */
const timed = ["--output=json", "--output-fields=MESSAGE", "--all"];

/**
 * Returns the command that prints a unit's log. With `options.isOwn`, systemd's own messages are omitted.
 *
 * The journal finds a line's unit from the writer's control group. If the writer has already exited, only its pid is
 * known, so `journalctl --unit` misses the last lines of a program that crashes at once. The command therefore also
 * matches the last main pid.
 */
export function journalCommand(
  item: Item,
  location: UnitLocation,
  state: UnitState,
  host: Host,
  options: LogOptions,
): string[] {
  const argv = ["journalctl"].concat(options.isTimed ? timed : ["--output=cat"])
    .concat(["--quiet", "--no-pager"]);
  // journalctl seeks to the start time or to the last lines, and does not read earlier entries.
  if (options.sinceMs > 0) argv.push(`--since=@${secondsOf(options.sinceMs)}`);
  if (options.untilMs > 0) argv.push(`--until=@${secondsOf(options.untilMs)}`);
  if (!options.isWhole) argv.push(`--lines=${options.lines}`);
  if (options.isFollowing) argv.push("--follow");
  if (options.isFollowing && options.isWhole) argv.push("--no-tail");
  const matches = matchesOf(item, location, host, options.isOwn);
  const all = argv.concat(matches);
  const others = options.otherNames.textsOr(item.id, []);
  for (let i = 0; i < others.length; i++) {
    all.push("+");
    for (let at = 0; at < matches.length; at++) all.push(matches[at].replace(item.name, others[i]));
  }
  const pid = location.journal.length > 0 || item.properties.has("job") ? 0 : state.mainPid;
  const boot = pid > 0 ? readFile(bootPath) : null;
  if (boot === null) return all;
  const bootId = boot.text.trim().split("-").join("");
  return all.concat(["+", `_PID=${pid}`, "_TRANSPORT=stdout", `_BOOT_ID=${bootId}`]);
}

function matchesOf(item: Item, location: UnitLocation, host: Host, isOwn: bool): string[] {
  const unit = location.unit;
  const isUsers = host.systemd == "user";
  const user = isUsers ? userOf(host) : [];
  const ofUnit = [`${isUsers ? "_SYSTEMD_USER_UNIT" : "_SYSTEMD_UNIT"}=${unit}`].concat(user);
  const ofManager = ["+", `${isUsers ? "USER_UNIT" : "UNIT"}=${unit}`]
    .concat(isUsers ? user : ["_PID=1"]);
  if (location.journal.length == 0 && !item.properties.has("job")) {
    return isOwn ? ofUnit : ofUnit.concat(ofManager);
  }
  // A job is matched by its syslog identifier, which is set even if the job exits at once.
  const own = [location.journal.length > 0 ? location.journal : `SYSLOG_IDENTIFIER=${item.name}`]
    .concat(user);
  // Of the unit's other lines, only stdout explains failed starts. Podman also writes each of its events to the journal.
  return isOwn
    ? own
    : own.concat(["+"]).concat(ofUnit).concat(["_TRANSPORT=stdout"]).concat(ofManager);
}

function secondsOf(timeMs: i64): string {
  return `${timeMs / 1000}.${(timeMs % 1000).toString().padStart(3, "0")}`;
}

/** Returns the journal filter for the agent's user, because different users may have units with the same name. */
function userOf(host: Host): string[] {
  const uid = host.facts.integerOr("uid", -1);
  return uid < 0 ? [] : [`_UID=${uid}`];
}
