/** Problem codes of `core/copy`. */
export const copyCodes = {
  COPY_TOOLS: "The host lacks the commands to copy directories",
  COPY_UNKNOWN: "The directory to copy does not exist on the host",
  COPY_OWNER_MISSING: "A user or group that owns files is missing on the target host",
  COPY_IN_THE_WAY: "The target directory of the copy is not empty",
  COPY_UNMOUNTED: "The disk of the source or of the copy is not mounted",
  COPY_MOUNT_BELOW: "Another file system is mounted below the directory",
  COPY_NO_ROOM: "The target host does not have enough disk space for the copy",
  COPY_DISK_FULL: "The disk of the target host became full during the copy",
  COPY_INTERRUPTED: "The connection was lost during a copy",
  COPY_INCOMPLETE: "Some files could not be read or written",
  COPY_DIFFERS: "The copy differs from its source",
} as const;
