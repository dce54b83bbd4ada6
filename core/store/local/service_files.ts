import { compareStrings, type ServiceRef } from "../../base/mod.ts";
import type { StoreContext } from "../files/context.ts";
import { listNames } from "../files/directories.ts";
import { guarded } from "../files/file_problems.ts";
import { decodeName } from "../files/layout.ts";

/** Lists the services that have a file `<directory>/<namespace>/<service><ending>` in the local store. */
export function servicesIn(
  context: StoreContext,
  directory: string,
  ending: string,
): Promise<ServiceRef[]> {
  return guarded(context, `list "${directory}"`, async () => {
    const found: ServiceRef[] = [];
    for (const namespace of await listNames(context, directory)) {
      for (const name of await listNames(context, `${directory}/${namespace}`)) {
        if (!name.endsWith(ending)) continue;
        const service = decodeName(name.slice(0, -ending.length));
        found.push({ namespace: decodeName(namespace), service });
      }
    }
    return found.sort((a, b) =>
      compareStrings(a.namespace, b.namespace) || compareStrings(a.service, b.service)
    );
  });
}
