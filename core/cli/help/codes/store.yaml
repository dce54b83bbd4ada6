# The usual cause and the fix of each problem code in core/base/codes/store.ts.

STATE_CONFLICT:
  cause: >-
    Another user, command or agent changed the same record in shared storage at the same time.
    Khutulun rejected the later write, so that it could not overwrite the other change.
  fix: >-
    Review the other change with `khutulun service history SERVICE` or `khutulun event list`, then
    repeat the command. In an agent's log, an occasional conflict needs no action.

STATE_EPOCH:
  cause: >-
    This host tried to write a record in shared storage after another host had taken over
    responsibility for it, usually during a failover. The outdated write was rejected.
  fix: >-
    No action is normally needed. Check the result with `khutulun cluster status`, and repeat the
    command if a command failed.

STATE_MISSING:
  cause: >-
    A path in the state directory does not exist. The `--state` path is wrong, shared storage is not
    mounted, or the file was deleted, for example together with its service.
  fix: >-
    Check the path and the mount with `findmnt --target DIR` and `khutulun doctor`, then repeat the
    command. If the files are lost, restore a backup of the state. See operate/recover-storage.md in
    the manual.

STATE_EMPTY:
  cause: >-
    The state directory exists but has no files. Usually the directory is a mount point and shared
    storage is not mounted.
  fix: >-
    Mount shared storage, and check with `khutulun doctor`. Do not create a new cluster to repair an
    existing cluster: if the files are lost, use `khutulun cluster restore`. See
    operate/recover-storage.md in the manual.

STATE_NOT_A_CLUSTER:
  cause: >-
    The directory contains files but no `cluster.yaml`. The path or mount is wrong, `cluster.yaml`
    was deleted, or `khutulun seed` was interrupted. Creating or restoring a cluster needs an empty
    directory.
  fix: >-
    Check the mount and the `--state` path. For an existing cluster, restore `cluster.yaml` from a
    copy. For a new cluster or a restore, choose an empty directory. See operate/shared-storage.md
    in the manual.

STATE_OTHER_CLUSTER:
  cause: >-
    The cluster ID in the state directory or backup differs from the ID that this host or join token
    expects. The wrong share is mounted, the wrong backup was chosen, or the cluster was created
    again.
  fix: >-
    Mount the share of the intended cluster, or select it with `--state DIR`. For a join or a
    restore, use a token or backup of the same cluster. See operate/shared-storage.md in the manual.

STATE_EXISTS:
  cause: >-
    Creating or restoring a cluster needs an empty directory, but this directory contains a
    `cluster.yaml`. The existing state was not changed.
  fix: >-
    Check the mount, or choose an empty directory with `--state DIR`. To add this host to the
    existing cluster, use `khutulun join TOKEN`. If an earlier restore succeeded, no action is
    needed. See operate/recover-storage.md in the manual.

STATE_FORMAT_NEWER:
  cause: >-
    A newer Khutulun version wrote a state file in a format that this version cannot read. This host
    missed an upgrade or was downgraded.
  fix: >-
    Install the version that the other hosts run. Do not edit the format number in the file. See
    operate/upgrade.md in the manual.

STATE_READ_ONLY:
  cause: >-
    Khutulun cannot record changes because the file system is mounted or exported read-only. The
    kernel also makes a file system read-only after disk errors.
  fix: >-
    Check `dmesg` on the host and on the file server. Repair the disk if necessary, mount the file
    system read-write, and repeat the command. See operate/recover-full-disk.md in the manual.

STATE_DENIED:
  cause: >-
    The file system denied access to a state file. The agent runs as the wrong user, the file's
    owner or mode was changed, or the NFS server maps root to a user without access.
  fix: >-
    Run the command as the user that owns the state, or correct the owner and permissions of the
    path in the message. `khutulun doctor` checks the mount. See operate/shared-storage.md in the
    manual.

STATE_FULL:
  cause: >-
    The disk or share with the state has no free space, inodes or quota. Khutulun refuses changes
    that it cannot record, and completed changes are not lost.
  fix: >-
    Find the full file system with `df -h` and `df -i`, free space or enlarge it, and repeat the
    command. Do not delete state files by hand. See operate/recover-full-disk.md in the manual.

STATE_IO:
  cause: >-
    A read or write of a state file failed, for example because of a disk error or a stale NFS file
    handle. Completed changes are not lost.
  fix: >-
    Repeat the command. If the error persists, check `dmesg` on the host and on the file server, and
    mount the share again. See operate/recover-storage.md in the manual.

STATE_UNREACHABLE:
  cause: >-
    The file server is down or unreachable, or the cluster's share is not mounted at the state
    directory. A change that was in progress may or may not have been written.
  fix: >-
    Check the file server, the network and the mount. An NFS server can block access for 90 seconds
    after it restarts or a client dies. The agent resumes automatically, and `khutulun event list`
    then shows whether your change was recorded. See operate/recover-storage.md in the manual.

STATE_DAMAGED:
  cause: >-
    A file in shared storage or in the agent's local files has invalid contents, usually after a
    manual edit or a disk failure. Operations that need this file fail.
  fix: >-
    Keep a copy of the file that the message names, and restore the file from a backup. If the file
    is a numbered generation of a service, you can instead move the file out of the state directory
    to return to the previous generation. Check the disk with `dmesg`.

STATE_NAME:
  cause: >-
    Names become file names in the state directory, and this name is empty or too long. Special
    characters take extra space in a file name.
  fix: >-
    Choose a shorter name that consists of ASCII letters, digits and dashes.

STATE_PACKAGE_MISSING:
  cause: >-
    Shared storage does not contain this version of a template, profile or plugin. The version was
    removed or is missing from a restored state, or an uploaded file has expired.
  fix: >-
    Repeat the deploy from the original files, or register the package again. `khutulun template
    list`, `khutulun profile list` and `khutulun plugin list` show the registered packages.

STATE_PACKAGE_DAMAGED:
  cause: >-
    The stored files of a template, profile or plugin were edited or corrupted, or a file changed
    while it was being uploaded. Khutulun refuses to use the files.
  fix: >-
    Register or deploy the package again from its source, while no program writes to the source
    files. If nobody changed the files, check the disks of the file server.

STATE_PACKAGE_PATH:
  cause: >-
    A template, profile or plugin has an invalid set of files, for example an absolute path or a
    path with `..`. The package was not stored.
  fix: >-
    Keep all files inside the package's directory, and refer to them by relative paths. Correct the
    path that the message names, and repeat the command.

STATE_MOUNT_UNFIT:
  cause: >-
    The state directory failed a safety check, so the host did not create or join the cluster. The
    file system needs hard links, locks that all hosts see, and write access for the agent but not
    for other users.
  fix: >-
    Apply the fix in the message. For NFS, remove the mount options `nolock`, `local_lock` and
    `nocto`, and mount the share below a directory with mode `700`. Then repeat the command. See
    operate/shared-storage.md in the manual.

STATE_MOVE_FAILED:
  cause: >-
    `khutulun cluster move-state` was refused or cancelled. The cluster still uses the old directory.
  fix: >-
    Mount an empty directory at the same path on every host, start or remove the hosts that are down, and repeat the command. See
    operate/move-state.md in the manual.

STATE_MOVED:
  cause: >-
    The directory holds a retired copy of the state. A join token from before the move names that directory.
  fix: >-
    Pass the new directory with `--state`, or create a new token.
