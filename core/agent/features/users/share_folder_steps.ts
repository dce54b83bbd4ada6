/**
 * Closes the folder of a confined service on a share. Root owns the folder, so a program cannot replace a volume with a symbolic
 * link. Only the service's group may pass through the folder, so the modes of the volumes do not matter to other services.
 */
import { parentOf } from "../../../base/mod.ts";
import type { Step } from "../../../plan/mod.ts";
import { FileError, type Files } from "../../../ports/mod.ts";
import type { PlannedItems } from "../../engine/hooks.ts";
import { directoryUses } from "../../services/users/directory_owners.ts";
import { hasServiceIds } from "../../services/users/run_as.ts";

const closedMode = 0o710;
const stepMsMax = 60_000;

/** The arguments are the group and the folder. The result is checked, because some file systems ignore owners and modes. */
const closeScript = 'install -d -o 0 -g "$0" -m 00710 -- "$1"; ' +
  'test "$(stat -L -c %u:%g:%a -- "$1")" = "0:$0:710"';

export async function withShareFolderSteps(
  files: Pick<Files, "stat">,
  planned: readonly Step[],
  { asked, clout, items }: PlannedItems,
): Promise<readonly Step[]> {
  const confined = new Set(asked.flatMap(({ confinement, item }) => confinement ? item.id : []));
  if (confined.size === 0) return planned;
  let steps = planned;
  for (const use of directoryUses(items.map(({ item }) => item), clout)) {
    const id = use.programs.find(hasServiceIds)?.properties.user_id;
    if (!use.isInOwnFolder || id === undefined || !confined.has(use.directory.id)) continue;
    const folder = parentOf(use.path);
    // The steps for the volume's owner report a share that cannot be read.
    const found = await files.stat(folder).catch((error) => {
      if (error instanceof FileError) return error;
      throw error;
    });
    if (found instanceof FileError) continue;
    if (found?.uid === 0 && found.gid === id && found.mode === closedMode) continue;
    const creation = `make directory ${use.path}`;
    if (!found && !steps.some(({ key }) => key === creation)) continue;
    const closing: Step = {
      ...{ key: `close ${folder}`, item: use.directory.id, needs: [], owns: [] },
      why: `close "${folder}" to other services`,
      fix: "Use a share that stores owners and modes, and does not squash root",
      timeoutMs: stepMsMax,
      do: { exec: { argv: ["sh", "-ec", closeScript, String(id), folder] } },
    };
    const waits = ({ gate, item, key }: Step): boolean =>
      key === creation || gate === "start" && use.programs.some((each) => each.id === item);
    steps = [
      ...steps.map((step) =>
        waits(step) && !step.needs.includes(closing.key)
          ? { ...step, needs: [...step.needs, closing.key] }
          : step
      ),
      closing,
    ];
  }
  return steps;
}
