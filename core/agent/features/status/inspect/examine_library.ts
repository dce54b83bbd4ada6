/** The `doctor` check of deployed library templates, which an upgrade of Khutulun does not change. */
import { formatServiceRef, message, suggest } from "../../../../base/mod.ts";
import { skipDamaged } from "../../../../store/mod.ts";
import type { EngineContext } from "../../../engine/engine_context.ts";
import { ok, warning } from "../../../services/overview/finding.ts";
import type { DoctorFinding } from "../../../services/overview/views.ts";
import { outdatedLibrary } from "./outdated_library.ts";

const check = "library";

/** Warns of each service with an outdated library template. Skips unreadable services, which another check reports. */
export async function examineLibrary(
  { store }: Pick<EngineContext, "store">,
): Promise<DoctorFinding[]> {
  const findings: DoctorFinding[] = [];
  for (const ref of await store.services()) {
    const request = await store.asked(ref).listed().catch(skipDamaged);
    if (request === undefined || request.spec.deleting) continue;
    const template: string | undefined = outdatedLibrary[request.spec.template.digest];
    if (template === undefined) continue;
    const service = formatServiceRef(ref);
    findings.push(warning(
      check,
      `Service "${service}" runs ${template} of an earlier version, without the later fixes`,
      message("After all hosts are upgraded: ", suggest(`service update ${service} ${template}`)),
    ));
  }
  return findings.length > 0
    ? findings
    : [ok(check, "No service runs an outdated library template")];
}
