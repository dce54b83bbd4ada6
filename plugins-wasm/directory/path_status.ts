import { cannotCheck } from "../../plugin-pdk/assemblyscript/mod";
import { failProbe, includesAny, noSuchPath, probe } from "../_shared/probe";

/** The result of `stat` for a path. */
export class PathStatus {
  constructor(
    readonly path: string,
    readonly isDirectory: bool,
    readonly isLink: bool,
    /** Permission bits. */
    readonly mode: i32,
    /** `ids` is `uid:gid`, and `names` is `user:group`. */
    readonly ids: string,
    readonly names: string,
  ) {}

  /** Whether the path has this owner, given as `user` or `user:group`, by name or by number. */
  isOwnedBy(owner: string): bool {
    const wanted = owner.split(":");
    return isPart(wanted, this.ids.split(":")) || isPart(wanted, this.names.split(":"));
  }
}

function isPart(wanted: string[], found: string[]): bool {
  for (let i = 0; i < wanted.length; i++) {
    if (i >= found.length || wanted[i] != found[i]) return false;
  }
  return true;
}

const directoryType: i32 = 0x4000;
const linkType: i32 = 0xa000;
const typeMask: i32 = 0xf000;

/** A step cannot change a path that the agent may not even inspect, and fails with a better message. */
export const unusablePath = noSuchPath.concat(["Permission denied", "File name too long"]);

/** Runs one `stat` for all paths, without following links. Missing paths are omitted from the result. */
export function observePaths(
  paths: string[],
  otherMessages: string[] = [],
): Map<string, PathStatus> {
  const observed = new Map<string, PathStatus>();
  if (paths.length == 0) return observed;
  const noMessages = unusablePath.concat(otherMessages);
  const argv = ["stat", "-c", "%f %u:%g %U:%G %n", "--"];
  const result = probe(argv.concat(paths), noMessages);
  if (result.failure.length > 0) failProbe(["stat"], result);
  const errors = result.stderr.trim().split("\n");
  for (let i = 0; i < errors.length; i++) {
    if (errors[i] != "" && !includesAny(errors[i], noMessages)) cannotCheck(errors[i]);
  }
  const lines = result.stdout.split("\n");
  for (let i = 0; i < lines.length; i++) {
    const words = lines[i].split(" ");
    if (words.length < 4) continue;
    const bits = parseInt(words[0], 16) as i32;
    const path = words.slice(3).join(" ");
    const isDirectory = (bits & typeMask) == directoryType;
    observed.set(
      path,
      new PathStatus(
        path,
        isDirectory,
        (bits & typeMask) == linkType,
        bits & 0xfff,
        words[1],
        words[2],
      ),
    );
  }
  return observed;
}

/** Resolves the symbolic links in a path, which need not exist. */
export function canonicalPath(path: string): string {
  const result = probe(["realpath", "--canonicalize-missing", "--", path]);
  return result.isOk ? result.stdout.slice(0, -1) : path;
}
