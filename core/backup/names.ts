/** A backup's name is its start time in UTC, so names sort by age. */

const backupName = /^(\d{4})(\d\d)(\d\d)T(\d\d)(\d\d)(\d\d)Z$/;

/** Returns the name of a backup that starts at the given time, such as `20270310T013000Z`. */
export function backupNamed(nowMs: number): string {
  return new Date(nowMs).toISOString().replaceAll(/[-:]|\.\d+/g, "");
}

export function isBackupName(text: string): boolean {
  return backupName.test(text);
}

/** Returns the time of a backup in RFC 3339 format. */
export function madeAt(backup: string): string {
  return backup.replace(backupName, "$1-$2-$3T$4:$5:$6Z");
}
