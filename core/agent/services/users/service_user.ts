/** The system user of a service, and the lookup of its account on the local host. */
import { formatServiceRef, type ServiceRef } from "../../../base/mod.ts";
import type { Processes } from "../../../ports/mod.ts";
import { runProbe } from "../../runtime/context/run_probe.ts";

/** Above the ids of login users and of systemd's dynamic users, and below the default subordinate ids (subuid(5)). */
export const serviceUserIds = { min: 70_000, max: 99_999 };

/** The user and its group have the same name and the same id, on every host. */
export interface ServiceUser {
  readonly name: string;
  readonly id: number;
}

export function serviceUserOf(id: number): ServiceUser {
  return { name: `khutulun-${id}`, id };
}

/** Returns the account's comment field, which identifies its service. */
export function accountComment(ref: ServiceRef): string {
  return `Khutulun service ${formatServiceRef(ref)}`;
}

const lookupMsMax = 10_000;

/** Describes a user or group that has the id or name of a service's user, but is not that user. It may come from LDAP. */
export async function findConflict(
  processes: Pick<Processes, "run">,
  ref: ServiceRef,
  { id, name }: ServiceUser,
): Promise<string | undefined> {
  const expected = {
    passwd: `${name}:${id}:${id}:${accountComment(ref)}`,
    group: `${name}:${id}`,
  };
  for (const database of ["passwd", "group"] as const) {
    const argv = ["getent", database, String(id), name];
    const { stdout } = await runProbe(processes, { argv, timeoutMs: lookupMsMax });
    for (const line of stdout.split("\n").filter((each) => each !== "")) {
      const [found, _password, ...rest] = line.split(":");
      if (`${[found, ...rest].join(":")}:`.startsWith(`${expected[database]}:`)) continue;
      return `${database === "passwd" ? "user" : "group"} "${found}" (id ${rest[0]})`;
    }
  }
}
