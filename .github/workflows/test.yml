# Runs the fast test tier with the README's command. The other tiers are in the merge check, .ci/run.
# The fast tier needs neither root nor the Git history, and only programs of the base system, such as bash, tar and ss.
name: Test

on:
  push:
  pull_request:

permissions:
  contents: read

jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-node@8fccf151e3ba8038c300f83b40c8fd1e94f9c5ce # v7.2.0
        with:
          node-version: 26
      - run: npx -y deno@2.9.5 task test
