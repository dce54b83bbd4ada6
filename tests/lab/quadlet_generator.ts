/** Provides podman's quadlet generator from Debian 13, the oracle of the quadlet import. Debian 12 has no generator. */
import { labCache } from "./laboratory.ts";
import { ensureRoot } from "./root.ts";

export const quadletGeneratorPath = `${labCache}/quadlet-generator`;

/** Copies the generator out of the layer that the podman scenarios use. The generator needs only the C library. */
export async function installQuadletGenerator(): Promise<void> {
  const root = await ensureRoot(labCache, console.log, { debian: "13", packages: ["podman"] });
  const copy = `${quadletGeneratorPath}.${Deno.pid}`;
  await Deno.copyFile(`${root.split(":")[0]}/usr/libexec/podman/quadlet`, copy);
  await Deno.rename(copy, quadletGeneratorPath);
}
