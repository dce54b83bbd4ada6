name: folder
version: 0.1.0
contract: 1
description: Makes a directory with a mode
realises:
  nodes: ["org.example.folder:1.0::Folder"]
# The only commands that the plugin may run: one that observes the host, and three that change it.
commands:
  - observe: [stat, -c, "%a", --, "*"]
  - change: [mkdir, -p, -m, "/[0-7]{3,4}/", --, "/\\/.+/"]
  - change: [chmod, "/[0-7]{3,4}/", --, "/\\/.+/"]
  - change: [rm, -rf, --, "/\\/.+\\/.+/"]
