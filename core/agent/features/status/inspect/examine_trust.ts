import { formatDurationMs, message, type Problem, suggest } from "../../../../base/mod.ts";
import { type CertificateFacts, renewalOf } from "../../../../trust/mod.ts";
import type { EngineContext } from "../../../engine/engine_context.ts";
import { clocksOfOthers } from "../../../runtime/members/other_hosts.ts";
import type { DoctorFinding } from "../../../services/overview/views.ts";
import type { HostTrust } from "../../security/trust/host_trust.ts";
import { findOutdatedHosts, outdatedKeysFinding } from "../../security/trust/outdated_keys.ts";
import { failed, ok, warning } from "../../../services/overview/finding.ts";

const dayMs = 86_400_000;
/** The warning starts a year ahead, because an administrator must rotate the CA certificate manually. */
const authorityWarningMs = 365 * dayMs;
/**
 * Tolerated clock skew. Heartbeats are written every two seconds, but a network file system may show them a minute
 * late.
 */
const aheadMs = 30_000;
const behindMs = 150_000;

const unfinishedRotation: DoctorFinding = warning(
  "authority",
  "The rotation of the cluster's certificate authority (CA) is not finished: the old CA is still accepted",
  message("Finish it: ", suggest("cluster authority rotate --confirm")),
);

/** Checks certificate expiry and clock skew, to warn long before either causes an outage. */
export async function examineTrust(
  context: EngineContext,
  trust: HostTrust | undefined,
): Promise<DoctorFinding[]> {
  if (!trust) return [];
  const nowMs = context.clock.nowMs();
  const outdated = await findOutdatedHosts(context, trust);
  const own = [
    trust.refusal ? examineRefusal(trust.refusal) : examineCertificate(trust.facts, nowMs),
    trust.authorities.length > 1
      ? unfinishedRotation
      : examineAuthority(trust.authority.facts, nowMs),
  ];
  return [
    ...outdated.includes(context.host) ? [] : own,
    ...outdated.map(outdatedKeysFinding),
    await examineClocks(context, nowMs),
    ...await examineRemoved(context, trust),
  ];
}

function examineRefusal({ what, why, fix }: Problem): DoctorFinding {
  return failed("certificate", `Other hosts reject this host: ${what}: ${why}`, fix);
}

/**
 * Reports removed hosts whose agents were started again. Peers reject such hosts, and no instances are placed on them.
 */
async function examineRemoved(
  { store, membership }: EngineContext,
  { ring: { revoked = [] } }: HostTrust,
): Promise<DoctorFinding[]> {
  const removed = new Set(revoked.filter(({ role }) => role === "host").map(({ name }) => name));
  if (removed.size === 0) return [];
  const restarted = (await store.hosts())
    .filter((id) => removed.has(id) && membership.liveness(id) === "suspect");
  return restarted.map((id) =>
    warning(
      "removed hosts",
      `Host "${id}" was removed, and its agent was started again: the other hosts reject it`,
      message(
        `On "${id}": `,
        suggest("leave", "host"),
        "; then ",
        suggest("join", "host"),
        ", or ",
        suggest("uninstall", "host"),
      ),
    )
  );
}

export function examineCertificate(facts: CertificateFacts, nowMs: number): DoctorFinding {
  const { state, leftMs } = renewalOf(facts, nowMs);
  const check = "certificate";
  const until = new Date(facts.notAfterMs).toISOString();
  if (state === "expired") {
    const fix = "Correct the clock if it is wrong, then restart the agent to renew the certificate";
    return failed(
      check,
      `The host's certificate expired at ${until}: other hosts reject this host`,
      fix,
    );
  }
  if (state === "late") {
    const fix = "Check the agent's log for why the renewal failed, then restart the agent";
    return warning(
      check,
      `The host's certificate is overdue for renewal, and expires at ${until}`,
      fix,
    );
  }
  return ok(
    check,
    `The host's certificate is valid for ${days(leftMs)}, and is renewed automatically`,
  );
}

export function examineAuthority(facts: CertificateFacts, nowMs: number): DoctorFinding {
  const leftMs = facts.notAfterMs - nowMs;
  const check = "authority";
  if (leftMs > authorityWarningMs) {
    return ok(check, `The cluster's certificate authority is valid for ${days(leftMs)}`);
  }
  if (leftMs > 0) {
    const expiry = `The cluster's certificate authority expires in ${
      days(leftMs)
    }, and all its certificates expire with it`;
    return warning(check, expiry, message("Replace it: ", suggest("cluster authority rotate")));
  }
  const fix = "Create a new cluster, and move the services to it one host at a time";
  return failed(
    check,
    "The cluster's certificate authority has expired: hosts reject each other",
    fix,
  );
}

async function examineClocks(context: EngineContext, nowMs: number): Promise<DoctorFinding> {
  const skewed: string[] = [];
  for (const { id, atMs } of await clocksOfOthers(context)) {
    const skewMs = atMs - nowMs;
    if (skewMs < aheadMs && skewMs > -behindMs) continue;
    const amount = formatDurationMs(Math.round(Math.abs(skewMs) / 1_000) * 1_000);
    skewed.push(`the clock of "${id}" is ${amount} ${skewMs > 0 ? "ahead" : "behind"}`);
  }
  if (skewed.length === 0) return ok("clocks", "The clocks of the hosts agree");
  const fix = "Synchronise the clocks, preferably with NTP (timedatectl set-ntp true)";
  return warning("clocks", `Clocks differ from this host's: ${skewed.join("; ")}`, fix);
}

function days(durationMs: number): string {
  const count = Math.floor(durationMs / dayMs);
  return count > 0 ? `${count} days` : formatDurationMs(Math.round(durationMs / 1_000) * 1_000);
}
