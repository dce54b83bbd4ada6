tosca_definitions_version: tosca_2_0

description: The lifecycle interfaces. Their names follow the community's Simple Profile 2.0.

metadata:
  khutulun.added: [ Lifecycle.Standard, Relationship.Configure, secret ]

functions:

  secret:
    description: >-
      The value of a secret in the service's namespace (khutulun secret set). The call must be the whole input of an
      operation, as in `PASSWORD: { $secret: db-password }`, or an argument in the `command` or `entrypoint` of a Process,
      a Container or their HealthCheck. `$concat` and `$join` can make it part of such an argument. The host inserts the value.
    signatures:
    - { arguments: [ string ], result: string }

interface_types:

  Lifecycle.Standard:
    description: >-
      Each operation may have a script. The script receives the inputs as environment variables, and writes outputs as
      NAME=VALUE lines to the file that KHUTULUN_OUTPUTS names. KHUTULUN_SERVICE and KHUTULUN_NAMESPACE name the
      service. A successful operation reruns only if its inputs or files change, or at a restart if a `$secret` input has
      a new value. An interrupted operation runs again.
    operations:
      create:
        description: Runs first, and only once per host.
      configure:
        description: Runs before `start`, and again after a change.
      start:
        description: Runs when the node starts, after its dependencies are ready.
      modify:
        description: Runs after a change, instead of `stop`, `configure` and `start`.
      stop:
        description: Runs when a started node is stopped.
      delete:
        description: Runs when the node is removed from its service, but not when it moves to another host.

  Relationship.Configure:
    description: >-
      Like `Lifecycle.Standard`, but for a relationship. The scripts receive the variables SOURCE, SOURCE_ADDRESS,
      TARGET and TARGET_ADDRESS, with the two instances and their hosts' addresses. The source starts after all scripts
      have succeeded.
    operations:
      pre_configure_target:
        description: Runs on the target's host when the target is ready.
      post_configure_target:
        description: Runs after `pre_configure_target`.
      add_source:
        description: Runs on the target's host, after `post_configure_target`.
      pre_configure_source:
        description: Runs on the source's host, after the target's operations.
      post_configure_source:
        description: Runs after `pre_configure_source`.
      add_target:
        description: Runs on the source's host, after `post_configure_source`.
      target_changed:
        description: >-
          Runs on the source's host after a change, instead of `remove_target` and the source's setup operations.
      remove_target:
        description: Runs on the source's host when the source has stopped.
      remove_source:
        description: Runs on the target's host when the source has stopped.
