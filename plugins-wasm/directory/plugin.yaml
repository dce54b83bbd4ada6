name: directory
version: 0.1.0
contract: 1
description: Creates, mounts and removes local directories
realises:
  nodes: ["org.khutulun:1.0::Directory"]
commands:
  - observe: [stat, -c, "%f %u:%g %U:%G %n", --, "**"]
  - observe: [realpath, --canonicalize-missing, --, "*"]
  - observe: [find, "/\\/.+/", -maxdepth, "0", "!", -empty]
  - observe: [find, "/\\/.+/", -maxdepth, "2", -type, d, "!", -uid, "/[0-9]+/", -print, -quit]
  - observe: [systemctl, show, --property=RequiredBy, --, "/[^-].*\\.mount/"]
  - observe: [systemctl, show, --property=SubState, --, "/khutulun\\..+\\.service/"]
  - change: [systemctl, --no-block, start, "/khutulun\\..+\\.service/"]
  - change: [mkdir, -p, -m, "/[0-7]{3,4}/", --, "/\\/.+/"]
  - change: [chmod, "/[0-7]{3,4}/", --, "/\\/.+/"]
  - change: [chown, "/[\\w.][\\w.:-]*/", --, "/\\/.+/"]
  - change: [rm, -rf, --one-file-system, --, "/\\/.+\\/.+/"]
  - change: [podman, unshare, rm, -rf, --one-file-system, --, "/\\/.+\\/.+/"]
  - change: [rmdir, --, "/\\/.+/"]
  - attach: [journalctl, "**"]
reads:
  - /proc/self/mountinfo
  - "{units}/*.mount"
  - /run/systemd/generator/*.mount
calls: [systemd]
limits: { deadline: 5 s, memory: 32 MiB }
