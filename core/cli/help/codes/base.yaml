# The usual cause and the fix of each problem code in core/base/codes/base.ts.

BASE_DISK:
  cause: >-
    A disk of the host is full, read-only or failing. The operation may be incomplete.
  fix: >-
    Free space on the disk that has the named path, or repair the disk. `khutulun doctor` on the
    host lists its read-only disks. Then repeat the command.

BASE_INTERNAL:
  cause: >-
    Khutulun encountered an error that it has no specific handling for. The operation may be
    incomplete.
  fix: >-
    Check the current state with `khutulun cluster status` before you retry. Report the bug with the
    command, the complete message, the output of `khutulun version`, and the agent's log from
    `journalctl -u khutulun`.
