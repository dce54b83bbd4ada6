/**
 * The allowlist of files that read wall-clock time or timestamps, with the reason why each use is safe. Correctness must not depend
 * on wall time, because clocks jump and differ between hosts and file servers.
 *
 * For a timeout or an age, use `Clock.monotonicMs`. For an age that must survive an agent restart, count hours as `core/agent/features/data/directories/set_aside_store.ts` does.
 * To order two changes, compare their generations.
 */
export interface WallTimeUse {
  readonly why: string;
  readonly files: readonly string[];
}

export const wallTimeUses: readonly WallTimeUse[] = [
  {
    why:
      "A file's modification time is only compared for equality, to detect a change between two passes of a copy",
    files: ["core/store/move/state_copier.ts"],
  },
  {
    why:
      "Dates the files in a backup of the state, and is compared for equality to recognise hard links",
    files: ["core/agent/features/recovery/state_snapshot.ts"],
  },
  {
    why:
      "Orders two restores of hosts that have not heard of each other. Either order leaves one current copy",
    files: ["core/agent/features/recovery/restore_state.ts"],
  },
  {
    why: "Implements the clock that is injected into other modules",
    files: ["core/platform/clock.ts", "main.ts"],
  },
  {
    why:
      "A dashboard session expires after 30 days, also across restarts. A clock jump only changes its length",
    files: ["core/api/browser/password_sign_in.ts"],
  },
  {
    why: "A local file's modification time only decides whether its repair is recorded as an event",
    files: [
      "core/agent/engine/reconcile/repair_events.ts",
      "core/agent/engine/reconcile/service_reconciler.ts",
    ],
  },
  {
    why: "A program's modification time is only compared for equality, as part of a cache key",
    files: [
      "core/plugin_host/program_versions.ts",
      "core/agent/services/packages/requirement_checker.ts",
    ],
  },
  {
    why:
      "A file's times are part of a cache key. Wall time only excludes very new files from the cache",
    files: ["core/platform/terminal/user_files.ts"],
  },
  {
    why:
      "The journal selects recent kills by wall time. A clock jump only changes how long a kill is shown",
    files: ["core/agent/features/status/pressure/oom_kills.ts"],
  },
  {
    why: "A WebAssembly plugin may request the time; no built-in plugin does",
    files: ["core/platform/extism/wasi_shim.ts"],
  },
  {
    why: "A plugin author sets a file's modification time in a test case",
    files: ["core/author/recorded_host.ts"],
  },
  {
    why:
      "Timestamps of requests, actions and observations are only displayed and used to sort lists",
    files: [
      "core/agent/engine/execute/build_output.ts",
      "core/agent/features/state_move/move_coordinator.ts",
      "core/agent/features/status/alerts/alert_dispatcher.ts",
      "core/agent/features/data/backups/read_backup.ts",
      "core/agent/services/overview/failures.ts",
      "core/agent/runtime/fencing/heartbeat_controller.ts",
      "core/agent/features/status/pressure/pressure_controller.ts",
      "core/agent/services/path/path_faults.ts",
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
      "core/agent/features/status/inspect/release_rows.ts",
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
      "core/cli/report/write_report.ts",
      "core/cli/commands/top/screen.ts",
      "core/platform/logger.ts",
      "core/store/shared/create_cluster.ts",
      "core/store/logs/events.ts",
      "core/store/shared/heartbeat_files.ts",
      "core/store/packages/packages.ts",
    ],
  },
  {
    why: "Users filter logs by start time, and the journal timestamps each line",
    files: [
      "core/agent/features/status/inspect/find_logs.ts",
      "core/agent/engine/reconcile/item_logs.ts",
      "core/agent/services/state/script_logs.ts",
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
      "Compares the times of local files to find outdated name servers. A clock jump can cause one needless reload of " +
      "podman's DNS server, or hide a report",
    files: ["plugins-wasm/podman/drift/dns_server.ts", "plugins-wasm/podman/drift/name_servers.ts"],
  },
  {
    why:
      "Jobs are scheduled by their host's clock, and the journal timestamps each run. A clock jump " +
      "may add or skip a run, as with systemd timers",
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
      "Backups and quiet hours are scheduled by wall time, like jobs. Backup names contain the time, " +
      "but retention counts backups or periods with a backup, and never uses a backup's age",
    files: [
      "core/agent/features/status/alerts/alert_controller.ts",
      "core/agent/features/data/backups/backup_handler.ts",
      "core/agent/features/data/backups/backup_controller.ts",
      "core/agent/features/data/backups/make_backup.ts",
      "core/backup/retention.ts",
      "core/agent/features/data/backups/series.ts",
      "core/agent/features/data/backups/backup_status.ts",
      "core/agent/features/recovery/state_archive.ts",
      "core/agent/features/recovery/backup_runner.ts",
      "core/agent/features/recovery/configured_schedule.ts",
    ],
  },
  {
    why: "The time only makes a name unique, and is never compared with another time",
    files: ["core/agent/features/data/moves/data_handler.ts"],
  },
  {
    why:
      "X.509 validity uses wall time. A certificate issued with a wrong clock is renewed, a revocation " +
      "uses the clock that is furthest ahead, and the keys for secrets never expire",
    files: [
      "core/trust/acme/client.ts",
      "core/agent/features/security/certificates/certificate_controller.ts",
      "core/agent/features/security/certificates/order_certificate.ts",
      "core/agent/features/security/certificates/renewal.ts",
      "core/agent/features/security/certificates/sealed_keys.ts",
      "core/agent/features/security/certificates/site_certificates.ts",
      "core/agent/features/security/certificates/certificate_status.ts",
      "core/agent/features/security/certificates/service_sites.ts",
      "core/agent/features/security/deploy_hooks.ts",
      "core/agent/features/security/site_secrets/front_credentials.ts",
      "core/agent/features/security/site_secrets/front_secrets.ts",
      "core/agent/features/security/mod.ts",
      "core/agent/features/security/trust/ca_rotation_handler.ts",
      "core/agent/features/security/trust/context_handler.ts",
      "core/agent/features/security/trust/context_records.ts",
      "core/agent/features/security/trust/host_seals.ts",
      "core/agent/features/security/trust/host_trust.ts",
      "core/agent/features/security/trust/outdated_keys.ts",
      "core/agent/features/security/trust/end_certificate.ts",
      "core/agent/features/security/trust/gossip_key_handler.ts",
      "core/agent/features/security/trust/target_authorities.ts",
      "core/agent/features/security/trust/trust_handler.ts",
      "core/agent/features/security/trust/trusted_files.ts",
      "core/platform/tls/peer.ts",
      "core/platform/tls/serve.ts",
      "core/trust/certificate.ts",
      "core/wiring/tls.ts",
    ],
  },
  {
    why:
      "A join token is valid for hours on several hosts. A wrong clock only requires a new token, and " +
      "a joining host's clock must match the cluster's",
    files: [
      "core/agent/features/hosts/enrollment/join_by_token.ts",
      "core/agent/features/security/trust/token_handler.ts",
      "core/trust/token_record.ts",
      "core/wiring/join.ts",
    ],
  },
  {
    why:
      "Estimates the age of an input change when an agent first sees it. A wrong clock admits one extra " +
      "change, or delays a change by ten minutes",
    files: ["core/agent/engine/deploy/change_ages.ts"],
  },
  {
    why: "Compares clocks in order to report clock skew",
    files: [
      "core/agent/features/status/inspect/examine_trust.ts",
      "core/agent/runtime/members/other_hosts.ts",
      "core/store/mount/probe_mount.ts",
      "core/trust/clock_skew.ts",
    ],
  },
  {
    why:
      "A file's modification time is used only to detect changes, never to compute the file's age",
    files: [
      "core/plugin_host/host_functions.ts",
      "core/platform/files/_sync_files.ts",
      "core/platform/files/local_files.ts",
      "core/platform/host/time_zone.ts",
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
      "A cached directory listing is reused unless the directory changed recently by the file server's " +
      "clock. link(2) rejects a write that is based on a stale listing",
    files: ["core/store/files/file_time.ts", "core/store/files/change_stamps.ts"],
  },
  {
    why:
      "Modification times come from the host's clock. If that clock was reset, all files are compared",
    files: ["core/copy/source.ts"],
  },
];

/** Matches code that reads the wall clock, parses a date, or reads a file time or a non-monotonic systemd timestamp. */
const wallTime =
  /\bDate\.(?:now|parse)\b|\bnew Date\(\)|\.nowMs\b|\bmodifiedMs\b|\bmtime|\w(?<!read)Timestamp\b|["'`]--since=/;

/** Whether source code reads wall time. Comments are ignored. */
export function readsWallTime(text: string): boolean {
  return wallTime.test(text.replaceAll(/^\s*(?:\/?\*|\/\/).*$/gm, ""));
}
