/** Reports the copies that hosts have listed in their documents. */
import { mapConcurrently, message, suggest } from "../../../../base/mod.ts";
import { type DuplicateSpec, skipDamaged, type Store } from "../../../../store/mod.ts";
import { failed, warning } from "../../../services/overview/finding.ts";
import type { DoctorFinding } from "../../../services/overview/views.ts";

const readsMax = 128;

/** Returns a warning for each quarantined copy, and a failure for each copy that acts as its original. */
export async function examineDuplicates(store: Store): Promise<DoctorFinding[]> {
  const documents = await mapConcurrently(
    await store.hosts(),
    readsMax,
    (id) => store.host(id).read().catch(skipDamaged),
  );
  const hosts = documents.filter((each) => each !== undefined);
  // A copy that has joined as a new host stays in its original's list until the entry expires. A copy with its
  // original's name has been renamed for the join, so only its address identifies the copy.
  const hasJoined = (original: string, { name, address }: DuplicateSpec): boolean =>
    hosts.some((each) =>
      each.id !== original && each.address === address && (each.id === name || name === original)
    );
  return hosts.flatMap(({ id, duplicates = [] }) =>
    duplicates.filter((each) => !hasJoined(id, each)).map((each) => findingOf(id, each))
  );
}

function findingOf(host: string, { address, name, api }: DuplicateSpec): DoctorFinding {
  const convert = message(
    "give it a name of its own, and run there: ",
    suggest("join TOKEN", "host"),
  );
  if (api === undefined) {
    return warning(
      "identity",
      `Machine "${name}" at ${address} has the identity of host "${host}", and runs no instances`,
      message("Switch that machine off; or ", convert),
    );
  }
  return failed(
    "identity",
    `A machine at ${address} has the identity of host "${host}", and may run its instances a second time`,
    message("Switch that machine off; or upgrade its agent, ", convert),
  );
}
