import type { BusCall, ConnectBus } from "./bus.ts";
import { managerPath } from "./unit_change_filter.ts";

const manager = "org.freedesktop.systemd1";

/**
 * Whether systemd is stopping the process's unit as part of a restart.
 *
 * While a unit is stopping for a restart, its job has the type `restart` (`JobType` in org.freedesktop.systemd1(5)). A
 * plain stop or a host shutdown has another job type.
 *
 * @param bus The manager's socket.
 */
export async function isUnitRestarting(
  connect: ConnectBus,
  bus: string,
  pid: number,
): Promise<boolean> {
  const connection = await connect(bus, () => {});
  const ask = (call: Omit<BusCall, "destination">) =>
    connection.call({ destination: manager, ...call });
  const get = async (path: string, kind: "Unit" | "Job", name: string) => {
    const [[, [value]]] = await ask({
      path,
      interface: "org.freedesktop.DBus.Properties",
      member: "Get",
      signature: "ss",
      body: [`${manager}.${kind}`, name],
    }) as [[signature: unknown, values: [unknown]]];
    return value;
  };
  try {
    const [unit] = await ask({
      path: managerPath,
      interface: `${manager}.Manager`,
      member: "GetUnitByPID",
      signature: "u",
      body: [pid],
    }) as [string];
    const [id, job] = await get(unit, "Unit", "Job") as [number, string];
    return id !== 0 && await get(job, "Job", "JobType") === "restart";
  } finally {
    connection.close();
  }
}
