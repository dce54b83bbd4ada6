import { message, suggest } from "../../../base/mod.ts";
import type { AgentContext } from "../../runtime/context/agent_context.ts";
import { ok, warning } from "../../services/overview/finding.ts";
import type { DoctorFinding } from "../../services/overview/views.ts";

/** Names the hosts that have automatic backups of the state, and reports the schedules that fail. */
export async function examineStateBackups({ store }: AgentContext): Promise<DoctorFinding[]> {
  const check = "state backups";
  const hosts = Object.entries(
    (await store.maintenance.automaticBackups().newest())?.spec.hosts ?? {},
  );
  const scheduled = Object.entries(
    (await store.maintenance.stateBackups().newest())?.spec.hosts ?? {},
  );
  const made = hosts.flatMap(([host, { last }]) =>
    last ? [`${host} (${last.at.slice(0, 16)}Z)`] : []
  ).sort();
  const fix = message("For complete backups of any size: ", suggest("cluster backup schedule DIR"));
  return [
    ...made.length > 0 ? [ok(check, `Automatic backups are on ${made.join(", ")}`)] : [],
    ...hosts.flatMap(([host, { why }]) => why ? [warning(check, `On ${host}: ${why}`, fix)] : []),
    ...scheduled.flatMap(([host, { why }]) =>
      why
        ? [
          warning(
            check,
            `The scheduled backup on ${host} has failed: ${why}`,
            message("See: ", suggest("cluster backup list")),
          ),
        ]
        : []
    ),
  ];
}
