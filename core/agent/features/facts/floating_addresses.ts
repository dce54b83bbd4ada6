/**
 * The floating addresses that this host may have held since its boot. The host must never advertise such an address,
 * because the address moves between hosts. A starting agent needs the list before it can read shared storage.
 */
import { type Files, ifMissing } from "../../../ports/mod.ts";
import type { AgentOptions } from "../../runtime/context/agent_ports.ts";

type Paths = AgentOptions["paths"];

export async function readFloatingAddresses(files: Files, paths: Paths): Promise<string[]> {
  const text = await files.readText(pathOf(paths)).catch(ifMissing(""));
  return text.split("\n").filter((line) => line !== "");
}

export async function recordFloatingAddress(
  files: Files,
  paths: Paths,
  address: string,
): Promise<void> {
  if ((await readFloatingAddresses(files, paths)).includes(address)) return;
  await files.makeDirectory(paths.runtime, { parents: true });
  await files.append(pathOf(paths), `${address}\n`);
}

function pathOf({ runtime }: Paths): string {
  return `${runtime}/floating-addresses`;
}
