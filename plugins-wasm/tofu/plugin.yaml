name: tofu
version: 0.1.0
contract: 2
description: Plans, applies and destroys modules of OpenTofu and Terraform
realises:
  nodes: ["org.khutulun:1.0::Module"]
commands:
  - observe: [/bin/sh, -c, "*", preview, "**"] # plans in a temporary folder
  - observe: [/bin/sh, "/\\/.+\\.module\\/run/", outputs]
  - change: [/bin/sh, "/\\/.+\\.module\\/run/", "/plan|apply|destroy/", "**"]
  - attach: [/bin/sh, "/\\/.+\\.module\\/run/", exec, "**"]
  - attach: [tail, "**"]
  - observe: [tofu, --version]
environment: [HTTPS_PROXY] # The preview downloads providers.
writes:
  - "{data}/{name}.module"
  - "{data}/{name}.module/*"
limits: { deadline: 60 s, memory: 128 MiB }
host_checks:
  doctor: { programs: [tofu] }
  requirements:
    modules: { optional: true, programs: [tofu], version: "1.8" }
