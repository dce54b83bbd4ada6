/** Estimated durations of test files, for scheduling. An outdated estimate costs only time. */

/** Seconds on one core. Add a file if it appears among the slowest files of its tier. */
export const slowFiles: Readonly<Record<string, number>> = {
  "core/api/server/read_logs_test.ts": 6,
  "core/cli/client/watch_test.ts": 16,
  "tests/agent/background_commands_test.ts": 5,
  "tests/agent/child_services_test.ts": 5,
  "tests/agent/data_test.ts": 10,
  "tests/agent/missing_disk_test.ts": 8,
  "tests/agent/move_test.ts": 5,
  "tests/agent/reload_test.ts": 5,
  "tests/agent/rollback_race_test.ts": 11,
  "tests/cli/compose_deploy_test.ts": 6,
  "tests/platform/isolated_files_test.ts": 13,
  "tests/plugin/hostile_test.ts": 11,
  "tests/plugin/pdk_test.ts": 5,
  "tests/plugin/runtime_test.ts": 8,
  "tests/release/cluster/backups_test.ts": 110,
  "tests/release/dashboard/live_test.ts": 47,
  "tests/release/dashboard/pages_test.ts": 63,
  "tests/release/executable/try_executable_test.ts": 50,
  "tests/release/scripts/release_test.ts": 400,
  "tests/sim/alerts_test.ts": 7,
  "tests/sim/cluster_regression_test.ts": 14,
  "tests/sim/container_sweep_test.ts": 6,
  "tests/sim/data_fault_sweep_test.ts": 8,
  "tests/sim/dropped_directory_sweep_test.ts": 5,
  "tests/sim/fault_sweep_test.ts": 26,
  "tests/sim/image_store_test.ts": 6,
  "tests/sim/jobs_test.ts": 9,
  "tests/sim/pinned_images_test.ts": 10,
  "tests/sim/readiness_timeouts_test.ts": 10,
  "tests/sim/release_output_test.ts": 5,
  "tests/sim/rolling_update_test.ts": 7,
  "tests/sim/shared_volume_backups_test.ts": 15,
  "tests/sim/site_draining_test.ts": 6,
  "tests/sim/state_restore_test.ts": 21,
  "tests/sim/workflow_runs_test.ts": 5,
  "tests/system/agent/operations_test.ts": 38,
  "tests/system/cluster/backup_repositories_test.ts": 37,
  "tests/system/cluster/loopback_test.ts": 38,
  "tests/system/dashboard/change_test.ts": 43,
  "tests/system/dashboard/interaction_test.ts": 50,
  "tests/system/dashboard/real_agent_test.ts": 30,
  "tests/system/security/secrets_test.ts": 30,
  "tests/system/store/survivor_test.ts": 30,
  "tests/tosca/bounds_test.ts": 8,
};

const defaultSeconds = 0.5;

export function estimatedSeconds(path: string): number {
  return slowFiles[path] ?? defaultSeconds;
}
