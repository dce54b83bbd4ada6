/**
 * Drivers for the backup tools (restic, borg and tar), and the retention rules. This module knows nothing about
 * services, schedules or hosts.
 *
 * `openRepository` returns the `Repository` of a backup policy, which adds, lists, extracts and removes backups by
 * running the tool's commands. A `StoredBackup` identifies one backup, and `surplusOf` selects the backups to delete.
 */
export { backupNamed, isBackupName, madeAt } from "./names.ts";
export { checkMounted, openRepository } from "./open_repository.ts";
export {
  describeLock,
  type Repository,
  RepositoryCommands,
  sortBackups,
  type StoredBackup,
  whyFailed,
  withoutLogin,
} from "./repository.ts";
export { latestOf, ownBackups, surplusOf } from "./retention.ts";
