name: process
version: 0.2.0
contract: 1
description: Runs programs and scripts directly on the host, with the template's artifacts
realises:
  nodes: ["org.khutulun:1.0::Process"]
commands:
  - observe: [find, "*", "(", -cnewer, "*", -o, "!", -cnewer, "*", ")", -print, -quit]
  - observe: [find, "*", -cnewer, "*", -print, -quit]
  - change: [mkdir, -p, "/\\/.+/"]
  - change: ["/tar|bsdtar/", --extract, --file, "*", --directory, "*", --no-same-owner, "*"]
  - change: [sync, --file-system, "/\\/.+/"]
  - attach: ["**"]
reads:
  - "{data}/{name}"
writes:
  - "{data}/{name}"
  - "{data}/{name}/*"
calls: [systemd, script, source-folder]
limits: { deadline: 10 s, memory: 128 MiB }
