import type { Step } from "../plan/mod.ts";
import { detachShareStep } from "../install/mod.ts";
import { IsolatedFiles, LocalFiles } from "../platform/mod.ts";
import { FileError } from "../ports/mod.ts";
import { isShared, mountAt } from "../store/mod.ts";

/**
 * Returns the step that detaches the share of a host's former state, if its server does not answer. systemd resolves the mount points
 * in /etc/fstab at every reload, so a hanging mount would block the installation and every later deploy.
 */
export async function deadShareSteps(formerState: string): Promise<Step[]> {
  const mount = await mountAt(new LocalFiles(), formerState);
  if (mount === undefined || !isShared(mount)) return [];
  const share = new IsolatedFiles();
  try {
    await share.files.list(mount.at);
    return [];
  } catch (error) {
    if (!(error instanceof FileError)) throw error;
    return error.code === "ETIMEDOUT" ? [detachShareStep(mount.at)] : [];
  } finally {
    share.close();
  }
}
