# The usual cause and the fix of each problem code in core/base/codes/cli.ts.

CLI_USAGE:
  cause: >-
    A command, argument or option is unknown, missing or invalid, or two options conflict. The code
    is also used if a destructive command lacks `--confirm`, or if a command needs confirmation and
    has no terminal.
  fix: >-
    Correct the command as the message describes. Add `--help` to any command to list its arguments
    and options. In scripts, pass `--yes` to commands that ask for confirmation.

CLI_FILE:
  cause: >-
    A file, folder or URL is missing, unreadable, too large or has the wrong contents, or an output
    file cannot be written. The plugin commands also use this code if a build tool is missing or
    fails.
  fix: >-
    Check the path, permissions and contents of the file that the message names. Relative paths
    start at the current directory, and text files must be UTF-8.

CLI_IMAGE:
  cause: >-
    `--with-images` and `template pack` take each container's image from the podman or Docker of the
    user who runs the command. Neither is installed, or a pull, a build or an export failed.
  fix: >-
    Correct the error that podman or Docker printed. An export needs free space in `TMPDIR`, or else
    in `/var/tmp`. To choose the program, set `KHUTULUN_IMAGE_TOOL` to `podman` or `docker`.

CLI_PRUNE_MANY:
  cause: >-
    `khutulun apply --prune` found that many deployed services are missing from the folder. An
    incomplete checkout can cause this, so the deletions need explicit confirmation.
  fix: >-
    Check that the checkout is complete, including its submodules. If you do want to delete the
    listed services, repeat the command with `--confirm`. See deploy/git.md in the manual.

CLI_FOLDER_CONFLICT:
  cause: >-
    The service is already managed by `khutulun apply` from a folder with a different `name` in its
    `services.yaml`. The command refused, because two folders would undo each other's changes.
  fix: >-
    If both are the same folder, restore the old `name`. Otherwise, remove the service from the
    other folder, and run `khutulun apply FOLDER --release` for that folder. See deploy/git.md in
    the manual.

CLI_TIMEOUT:
  cause: >-
    The command stopped waiting, but the deploy, drain, move, renewal or run continues in the
    agents. After an installation, the code means that the agent started but does not answer yet.
  fix: >-
    Check the progress with `khutulun why SERVICE` or `khutulun cluster status`, and use a longer
    `--timeout` for slow changes. After an installation, read `journalctl -u khutulun`.

CLI_NOT_READY:
  cause: >-
    The agent accepted the change, but the service failed to become ready. The code is also used if
    you request an output that has no value yet.
  fix: >-
    Run `khutulun why SERVICE` to see what failed or is still pending. Fix the cause and deploy
    again, or wait and request the output again.

CLI_INTERRUPTED:
  cause: >-
    The command received Ctrl-C or another signal. An interruption does not cancel a change that the
    agent has already accepted.
  fix: >-
    Check whether the change was accepted with `khutulun event list`, and follow its progress with
    `khutulun cluster status`. Repeat the command if the change is missing.
