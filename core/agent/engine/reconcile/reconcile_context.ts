import type { StartFiles } from "../../features/hosts/boot/start_files.ts";
import type { DeployContext } from "../deploy/deploy_context.ts";
import type { FencingContext } from "../../runtime/fencing/fencing_context.ts";
import type { MeshSockets } from "../../features/mesh/mesh_sockets.ts";
import type { RestoreController } from "../../features/recovery/restore_controller.ts";
import type { SecretFiles } from "../../features/security/trust/secret_files.ts";
import type { TrustedFiles } from "../../features/security/trust/trusted_files.ts";

/** An agent's parts, with all that makes this host as the graphs say. */
export interface ReconcileContext extends DeployContext, FencingContext {
  /** Files of secrets that workloads of this host read. */
  readonly secrets: SecretFiles;
  /** Keys and certificates of connections over TLS. */
  readonly trustedFiles: TrustedFiles;
  /** Sockets by which instances of this host ask its agent. */
  readonly sockets: MeshSockets;
  /** What this host keeps so that its service manager starts programs by itself. */
  readonly startFiles: StartFiles;
  readonly restore: Pick<RestoreController, "check" | "verify">;
}
