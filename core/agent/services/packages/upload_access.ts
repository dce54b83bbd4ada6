/** Access checks for requests that bring a template or inputs. */
import type { ContextRole } from "../../../base/mod.ts";
import type { CallContext } from "../../runtime/api/operation.ts";
import type { Upload } from "./views.ts";

/** Requires `role` if a plan request supplies a template or inputs, because the plan could reveal files on hosts. */
export async function checkPlanAccess(
  { template, inputs, secrets }: Partial<Record<"template" | "inputs" | "secrets", unknown>>,
  role: ContextRole,
  call: CallContext,
): Promise<void> {
  if (template === undefined && inputs === undefined && secrets === undefined) return;
  await call.require(role, "plan with a different template or different inputs");
}

/** Returns the name under which a caller must prove that it has a large file, or `undefined` for an administrator. */
export function senderOf({ contextRole, by }: CallContext): string | undefined {
  return contextRole === "admin" ? undefined : by;
}

/**
 * Proof of possession: all namespaces share the large files, by digest. A deployer may refer only to files that her
 * context has sent, so that knowing a digest does not give access to another namespace's file.
 */
export async function checkUpload(
  packages: { checkSent(upload: Upload, sender: string): Promise<void> },
  source: { readonly upload: Upload } | { readonly name: string } | undefined,
  call: CallContext,
): Promise<void> {
  const sender = senderOf(call);
  if (sender !== undefined && source !== undefined && "upload" in source) {
    await packages.checkSent(source.upload, sender);
  }
}
