import type { Problem } from "../../../../base/mod.ts";
import type { AgentContext } from "../../../runtime/context/agent_context.ts";
import type { SiteCertificates } from "../certificates/site_certificates.ts";
import type { SitePem } from "../trust/site_files.ts";
import type { TrustedFilesOptions } from "../trust/trusted_files.ts";
import { readFrontSecrets } from "./front_secrets.ts";
import type { OpenSecret } from "./secret_value.ts";

/** The notification of a changed secret can be lost, and certificates approach their expiry. */
const secretPollMs = 5 * 60_000;

/** Combines the sites' secrets with issued certificates for all other names. */
export function frontCredentials(
  context: AgentContext,
  open: OpenSecret,
  issuer: SiteCertificates,
): TrustedFilesOptions["siteCredentialsOf"] {
  return async (ref, { node, wish }, { names, configured }, isNewFront) => {
    const { certificates: own, logins } = await readFrontSecrets(context, open, ref, configured);
    const others = names.filter((name) => !own.has(name));
    let problem: Problem | undefined;
    const issued = await issuer.current(
      { ref, node, wish },
      others,
      isNewFront,
      (found) => problem = found,
    );
    const certificates = new Map<string, SitePem>(issued);
    for (const [name, each] of own) if (each) certificates.set(name, each);
    const nowMs = context.clock.nowMs();
    const dueMs = others.reduce(
      (min, name) => Math.min(min, issued.get(name)?.dueMs ?? nowMs),
      own.size + logins.size > 0 ? nowMs + secretPollMs : Infinity,
    );
    return { certificates, logins, dueMs, problem };
  };
}
