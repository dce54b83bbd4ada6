name: source-folder
version: 0.1.0
contract: 2
description: Builds the source folders of processes, and loads the results from the image store
commands:
  - change: [
      /bin/sh,
      "/\\/.+\\/builds\\.[^\\/]+\\/run/",
      "/build|load|prune/",
      "/[^-\\/][^\\/]*/",
      "**",
    ]
  - change: [/bin/sh, "/\\/.+\\/builds\\.[^\\/]+\\/run/", prune, "/[^-\\/][^\\/]*/"]
  - change: [/bin/sh, "/\\/.+\\/builds\\.[^\\/]+\\/run/", remove]
  - change: [test, -e, "/\\/.+\\.done/"]
  - change: [chmod, "/o[+-]rx/", "/\\/.+\\/builds\\.[^\\/]+\\/releases/"]
  - attach: [/bin/sh, "/\\/.+\\/builds\\.[^\\/]+\\/run/", export, "*", "*"]
environment:
  - BUILD_COMMAND
  - BUILD_INPUTS
  - BUILD_INSTALL
  - BUILD_KEY
  - BUILD_MANAGER
  - BUILD_PRIVATE
  - BUILD_SECRETS
  - BUILD_SECRETS_FROM
  - BUILD_STORE
  - BUILD_USER
  - BUILD_VARIABLES
  - BUILD_WRITABLE
reads:
  - "{units}/{name}.service"
  - "{data}/{name}.service"
  - "{data}/builds.*/releases/*.done"
writes:
  - "{data}/builds.*/run"
limits: { deadline: 10 s, memory: 64 MiB }
