/**
 * Closes the container engine's database, which has the variables of all containers, and so their secret values. The engine creates
 * the file with the mode 0644, in a folder that every user and every sandboxed process can enter.
 */
import type { Step } from "../../../../plan/mod.ts";
import { engineDatabase, hasTrait } from "../../../../plugin/mod.ts";
import { type Files, ifMissing } from "../../../../ports/mod.ts";
import type { PlannedItems } from "../../../engine/hooks.ts";

const stepMsMax = 60_000;

/** The database exists by now, because the plugin has run the engine to plan its steps. */
export async function withClosedDatabase(
  files: Pick<Files, "readText" | "stat">,
  steps: readonly Step[],
  { asked }: Pick<PlannedItems, "asked">,
): Promise<readonly Step[]> {
  const containers = asked
    .flatMap(({ item }) => hasTrait(item, "mountsFiles") && item.want !== "absent" ? item.id : []);
  if (containers.length === 0) return steps;
  const { config, file, folder, folderSetting } = engineDatabase;
  const settings = await files.readText(config).catch(ifMissing(""));
  const path = `${new RegExp(folderSetting, "m").exec(settings)?.[1] ?? folder}/${file}`;
  if ((((await files.stat(path))?.mode ?? 0) & 0o077) === 0) return steps;
  const key = `close ${path}`;
  return [
    ...steps.map((step) =>
      step.gate === "start" && containers.includes(step.item)
        ? { ...step, needs: [...step.needs, key] }
        : step
    ),
    ...containers.map((item): Step => ({
      ...{ key, item, needs: [], owns: [], timeoutMs: stepMsMax },
      why: `close "${path}" to other users, because it has the variables of containers`,
      do: { exec: { argv: ["chmod", "go=", "--", path] } },
    })),
  ];
}
