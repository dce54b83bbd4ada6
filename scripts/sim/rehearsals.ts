import {
  type RehearsalOptions,
  rehearseAndChange,
} from "../../tests/support/cluster/rehearsed_change.ts";

/**
 * For each seed, previews the loss or drain of a host, performs the change, and prints any difference from the preview.
 * Returns the number of seeds that failed.
 */
export async function runRehearsals(
  change: RehearsalOptions["change"],
  seeds: readonly string[],
): Promise<number> {
  let [failed, certain, unsure] = [0, 0, 0];
  for (const seed of seeds) {
    try {
      const end = await rehearseAndChange({ seed, change });
      certain += end.certain;
      unsure += end.unsure;
      if (end.wrong.length === 0) continue;
      console.error(end.wrong.join("\n"));
    } catch (error) {
      console.error(error);
    }
    failed++;
    console.error(`replay: deno task sim --rehearse ${change} --seed ${seed}`);
  }
  console.log(
    `${seeds.length} rehearsals (${change}) from seed ${
      seeds[0]
    }, ${failed} differed from the preview: ` +
      `of ${certain + unsure} instances, ${unsure} had several possible hosts`,
  );
  return failed;
}
