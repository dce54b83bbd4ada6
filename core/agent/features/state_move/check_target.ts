/** The checks on the directory to which the state is to move. */
import { ifMissing } from "../../../ports/mod.ts";
import { isInMemory, mountAt, type MoveSpec } from "../../../store/mod.ts";
import { checkShare } from "../hosts/mod.ts";
import { type MoveContext, refuseMove } from "./move_context.ts";

const mountFix = "Mount the same shared directory at that path on every host";

/** A directory that another host has created can be invisible for this long on GlusterFS. */
export const cacheMs = 1_100;

/** Fails if the path is unsuitable on this host. */
export async function checkPath(
  { files, options, stateFiles }: MoveContext,
  to: string,
): Promise<void> {
  const real = await stateFiles.realPath(to).catch(ifMissing(undefined));
  if (real === undefined || (await stateFiles.stat(real))?.kind !== "directory") {
    refuseMove(to, "There is no such directory", mountFix);
  }
  const source = await stateFiles.realPath(options.state);
  if (`${real}/`.startsWith(`${source}/`)) {
    refuseMove(
      to,
      `It is inside the present state, "${options.state}"`,
      "Name a directory outside it",
    );
  }
  const [from, mount] = [await mountAt(files, source), await mountAt(files, real)];
  if (mount && isInMemory(mount) && !(from && isInMemory(from))) {
    refuseMove(
      to,
      `Its file system, ${mount.type}, is erased by a reboot`,
      "Name a directory on a disk or a share",
    );
  }
}

/** Fails unless this host sees the coordinator's staging directory on a safe file system. Returns warnings. */
export async function checkTarget(
  context: MoveContext,
  move: Pick<MoveSpec, "id" | "to">,
): Promise<string[]> {
  const { clock, files, moves, options, ungated } = context;
  await checkPath(context, move.to);
  const target = moves.target(move);
  if (!await target.isVisible()) await clock.sleep(cacheMs);
  if (!await target.isVisible()) {
    refuseMove(move.to, "The directory is not shared with the other hosts", mountFix);
  }
  const warnings: string[] = [];
  const uid = (await files.stat(options.own))?.uid;
  await checkShare(ungated, { state: move.to, uid }, (line) => warnings.push(line));
  return warnings;
}
