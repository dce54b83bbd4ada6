/**
 * Where the product reads a wall clock, or a date that one has made, and why that may stay: no decision rests on it. Clocks jump,
 * differ between hosts, and a file server has its own.
 *
 * For a wait or an age take `Clock.monotonicMs`; for an age that outlasts the agent, count hours as `core/agent/features/data/directories/set_aside_store.ts` does;
 * for the order of two changes, their generations.
 */
export interface WallTimeUse {
  readonly why: string;
  readonly files: readonly string[];
}

export const wallTimeUses: readonly WallTimeUse[] = [
  {
    why: "The clock itself, which others are given",
    files: ["core/platform/clock.ts", "main.ts"],
  },
  {
    why: "A guest asks for the time; no included plugin does",
    files: ["core/platform/extism/wasi_shim.ts"],
  },
  {
    why: "The author of a plugin says it of a file in a test case",
    files: ["core/author/recorded_host.ts"],
  },
  {
    why: "People read it: when something was asked for, done or seen; lists are sorted by it",
    files: [
      "core/agent/features/status/alerts/alert_dispatcher.ts",
      "core/agent/features/data/backups/read_backup.ts",
      "core/agent/services/overview/failures.ts",
      "core/cli/commands/status/alerts.ts",
      "core/cli/commands/data/backups.ts",
      "core/cli/commands/data/state_backups.ts",
      "core/agent/features/recovery/replay_mirror.ts",
      "core/cli/commands/security/certificates.ts",
      "core/agent/features/data/directories/set_aside_store.ts",
      "core/agent/features/status/overview/overview_handler.ts",
      "core/agent/features/mesh/views.ts",
      "core/agent/features/hosts/rehearsal/describe_outcomes.ts",
      "core/agent/features/status/event_summaries/summary_draft.ts",
      "core/agent/features/status/inspect/watch_events.ts",
      "core/agent/features/data/directories/set_aside_records.ts",
      "core/agent/engine/deploy/write_draft.ts",
      "core/agent/services/claims/take_claims.ts",
      "core/agent/engine/execute/background_commands.ts",
      "core/agent/engine/reconcile/plan_run.ts",
      "core/agent/engine/reconcile/interim_status.ts",
      "core/agent/engine/reconcile/pass_report.ts",
      "core/agent/features/status/inspect/follow.ts",
      "core/agent/features/status/inspect/found_service.ts",
      "core/agent/features/tasks/runs/run_progress.ts",
      "core/agent/features/tasks/runs/run_controller.ts",
      "core/agent/features/security/trust/audit_trail.ts",
      "core/agent/features/security/trust/secret_handler.ts",
      "core/cli/commands/status/cluster_status.ts",
      "core/cli/commands/security/contexts.ts",
      "core/cli/commands/data/data.ts",
      "core/cli/commands/status/events.ts",
      "core/cli/commands/service/history.ts",
      "core/cli/commands/status/inventory.ts",
      "core/cli/commands/packages/packages.ts",
      "core/cli/commands/service/run.ts",
      "core/cli/commands/service/services.ts",
      "core/cli/commands/top/top.ts",
      "core/cli/render/times.ts",
      "core/cli/commands/top/screen.ts",
      "core/platform/logger.ts",
      "core/store/shared/create_cluster.ts",
      "core/store/logs/events.ts",
      "core/store/shared/heartbeat_files.ts",
      "core/store/packages/packages.ts",
    ],
  },
  {
    why: "People ask for the lines of a log since a time, and lines are dated by the journal",
    files: [
      "core/agent/features/status/inspect/find_logs.ts",
      "core/agent/engine/reconcile/item_logs.ts",
      "core/api/server/log_lines.ts",
      "core/api/server/log_texts.ts",
      "core/api/server/read_logs.ts",
      "core/cli/commands/service/logs.ts",
      "core/api/log_deduplicator.ts",
      "plugins-wasm/systemd/journal.ts",
    ],
  },
  {
    why:
      "A job is due when the clock of its host says so, and runs are dated by the journal. A clock that jumps " +
      "has a run made up or left out, as with systemd's own timers",
    files: [
      "core/agent/engine/deploy/draft.ts",
      "core/agent/features/tasks/jobs/job_handler.ts",
      "core/agent/features/tasks/jobs/job_controller.ts",
      "core/agent/features/tasks/jobs/next_run.ts",
      "core/agent/features/tasks/jobs/run_records.ts",
      "core/agent/features/tasks/jobs/run_span.ts",
      "core/agent/features/tasks/jobs/observed_runs.ts",
      "core/cli/commands/service/jobs.ts",
    ],
  },
  {
    why:
      "Backups are due, and hours are quiet, by the clock on the wall, as jobs are. Backups are " +
      "named by it, and kept by their number or by the number of periods that have one, never by their age",
    files: [
      "core/agent/features/status/alerts/alert_controller.ts",
      "core/agent/features/data/backups/backup_handler.ts",
      "core/agent/features/data/backups/backup_controller.ts",
      "core/agent/features/data/backups/make_backup.ts",
      "core/backup/retention.ts",
      "core/agent/features/data/backups/series.ts",
      "core/agent/features/data/backups/backup_status.ts",
      "core/agent/features/recovery/state_archive.ts",
      "core/agent/features/recovery/state_backup_controller.ts",
    ],
  },
  {
    why: "It makes a name that was not there before, and is compared with nothing else",
    files: ["core/agent/features/data/moves/data_handler.ts"],
  },
  {
    why:
      "X.509 has dates alone: a certificate that a wrong clock has made is renewed, a revocation " +
      "goes by the latest clock, and keys for secrets have no time",
    files: [
      "core/trust/acme/client.ts",
      "core/agent/features/security/certificates/certificate_controller.ts",
      "core/agent/features/security/certificates/order_certificate.ts",
      "core/agent/features/security/certificates/renewal.ts",
      "core/agent/features/security/certificates/sealed_keys.ts",
      "core/agent/features/security/certificates/certificate_status.ts",
      "core/agent/features/security/mod.ts",
      "core/agent/features/security/trust/ca_rotation_handler.ts",
      "core/agent/features/security/trust/host_seals.ts",
      "core/agent/features/security/trust/host_trust.ts",
      "core/agent/features/security/trust/end_certificate.ts",
      "core/agent/features/security/trust/gossip_key_handler.ts",
      "core/agent/features/security/trust/target_authorities.ts",
      "core/agent/features/security/trust/trust_handler.ts",
      "core/agent/features/security/trust/trusted_files.ts",
      "core/platform/tls/peer.ts",
      "core/trust/certificate.ts",
      "core/wiring/tls.ts",
    ],
  },
  {
    why:
      "A join token is good for hours on several hosts: a wrong clock costs a new token, and who " +
      "joins must have the same time",
    files: [
      "core/agent/features/hosts/enrollment/join_by_token.ts",
      "core/agent/features/security/trust/token_handler.ts",
      "core/trust/token_record.ts",
      "core/wiring/join.ts",
    ],
  },
  {
    why:
      "How old a change of an input was when an agent saw it first: a wrong clock lets one more " +
      "change through, or delays it by ten minutes",
    files: ["core/agent/engine/deploy/change_ages.ts"],
  },
  {
    why: "Clocks are compared with each other, to tell people that they differ",
    files: [
      "core/agent/features/status/inspect/examine_trust.ts",
      "core/agent/runtime/members/other_hosts.ts",
      "core/store/mount/probe_mount.ts",
      "core/trust/clock_skew.ts",
    ],
  },
  {
    why: "The date of a file tells only whether it is the same as before, never how old it is",
    files: [
      "core/agent/services/plugins/host_functions.ts",
      "core/platform/files/_sync_files.ts",
      "core/platform/files/local_files.ts",
      "core/platform/systemd/unit_files.ts",
      "core/plugin/contract.ts",
      "core/ports/files.ts",
      "core/store/documents/document_cache.ts",
      "core/store/files/observed_age.ts",
      "core/store/files/file_digests.ts",
      "plugin-pdk/assemblyscript/host.ts",
      "plugin-pdk/javascript/contract.d.ts",
    ],
  },
  {
    why:
      "What was read of a directory is used again unless that has just changed, by its server's " +
      "clock: who writes after an old list is refused by link(2)",
    files: ["core/store/files/file_time.ts", "core/store/files/change_stamps.ts"],
  },
  {
    why:
      "Files are dated by the clock of their host: if it was set since, all of them are compared",
    files: ["core/copy/source.ts"],
  },
];

/** What reads a wall clock, a date in a text, the date of a file, or one of systemd's that is not monotonic. */
const wallTime =
  /\bDate\.(?:now|parse)\b|\bnew Date\(\)|\.nowMs\b|\bmodifiedMs\b|\bmtime|\w(?<!read)Timestamp\b|["'`]--since=/;

/** Whether a source reads wall time, comments aside. */
export function readsWallTime(text: string): boolean {
  return wallTime.test(text.replaceAll(/^\s*(?:\/?\*|\/\/).*$/gm, ""));
}
