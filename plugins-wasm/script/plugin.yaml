name: script
version: 0.1.0
contract: 2
description: Runs the lifecycle scripts of nodes, and records which have succeeded
realises:
  nodes: ["org.khutulun:1.0::Software"]
commands:
  - change: ["/\\/.+\\/once/", "/[a-z_]+/", "*", "/\\.\\/.+/", "**"]
environment: ["*"]
reads:
  - /proc/sys/kernel/random/boot_id
writes:
  - "{data}/{name}"
  - "{data}/{name}/*"
  - "{data}/{name}.operations"
  - "{data}/{name}.operations/*"
limits: { deadline: 10 s, memory: 64 MiB }
