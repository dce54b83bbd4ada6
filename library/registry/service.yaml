tosca_definitions_version: tosca_2_0

description: >-
  A container image registry that requires TLS and a login. It runs the distribution's docker-registry.

imports:
- profile: org.khutulun:1.1

dsl_definitions:
  # These two are 1 if the input is set, and otherwise 0.
  has_reader: &has_reader
    $difference: [ 1, { $length: [ { $intersection: [ [ { $get_input: pull_password_secret } ], [ "" ] ] } ] } ]
  has_backup: &has_backup
    $difference: [ 1, { $length: [ { $intersection: [ [ { $get_input: backup_to } ], [ "" ] ] } ] } ]

service_template:

  inputs:
    name:
      description: The registry's DNS name, such as registry.example.org. It must resolve to the registry's host.
      type: string
      validation: { $matches: [ $value, "^[a-z0-9]([a-z0-9.-]*[a-z0-9])?$" ] }
    port:
      description: The registry's HTTPS port.
      type: PortNumber
      default: 5000
    user:
      description: The user name for podman login.
      type: string
      default: registry
      validation: { $matches: [ $value, "^[A-Za-z0-9][A-Za-z0-9._-]*$" ] }
    password_secret:
      description: The name of the secret that holds the password.
      type: string
      default: registry-password
      metadata: { khutulun.secret: false }
    pull_password_secret:
      description: The name of the secret with the password of the user `pull`, who can only pull, at `pull_port`.
      type: string
      default: ""
      metadata: { khutulun.secret: false }
    pull_port:
      description: The HTTPS port for the user `pull`.
      type: PortNumber
      default: 5001
    collect_schedule:
      description: When the space of deleted images is freed, as a systemd calendar expression. Pushes fail meanwhile.
      type: string
      default: by-hand
    backup_to:
      description: The backup destination, as for a Backup policy. By default, there are no scheduled backups.
      type: string
      default: ""
    backup_secret:
      description: The name of the secret that encrypts the backups, with restic or borg. By default, backups are plain tar files.
      type: string
      required: false
      metadata: { khutulun.secret: false }
    backup_schedule:
      description: The time of the backups, as a systemd calendar expression.
      type: string
      default: "*-*-* 02:30"
    path:
      description: >-
        The directory for the images. On a network file system, the directory is shared and the registry can fail over
        to another host. Defaults to a local data directory.
      type: string
      required: false
    hosts:
      description: The hosts that may run the registry, such as [h1]. If empty, any host is allowed.
      type: list
      entry_schema: string
      default: []
    acme:
      description: >-
        The directory URL of an ACME server, which validates the name on port 80 of the registry's host. If omitted, the
        cluster's CA issues the certificate.
      type: string
      required: false
    agree_to_terms:
      description: Whether you agree to the ACME server's terms of service.
      type: boolean
      default: false
    challenge_port:
      description: >-
        The port on which the host answers the ACME server's challenges. If library/front runs on the host with `acme`,
        set it to 8402, to which the front forwards the challenges.
      type: PortNumber
      required: false

  node_templates:
    program:
      type: Package
      properties:
        names: { debian: docker-registry, fedora: docker-distribution }
        start: false
    perl:
      type: Package
      properties:
        names: { debian: perl-base, fedora: perl-interpreter }
        start: false
    https:
      type: Port
      properties: { port: { $get_input: port } }
    images:
      type: Directory
      properties: { path: { $get_input: path } }
    tls:
      type: Certificate
      properties:
        names: [ { $get_input: name } ]
        acme: { $get_input: acme }
        agree_to_terms: { $get_input: agree_to_terms }
        challenge_port: { $get_input: challenge_port }
    registry:
      type: Process
      metadata:
        khutulun.secret_commands:
          PASSWORD_FILE: khutulun secret set {name} --namespace {namespace}
      properties:
        command: [ sh, { $get_artifact: [ SELF, start ] }, { $get_artifact: [ SELF, config ] } ]
        environment:
          LOGIN_USER: { $get_input: user }
          REGISTRY_HTTP_ADDR: { $concat: [ ":", { $text: [ { $get_input: port } ] } ] }
          REGISTRY_HTTP_TLS_CERTIFICATE: { $get_attribute: [ SELF, RELATIONSHIP, certificate, certificate ] }
          REGISTRY_HTTP_TLS_KEY: { $get_attribute: [ SELF, RELATIONSHIP, certificate, key ] }
          REGISTRY_STORAGE_FILESYSTEM_ROOTDIRECTORY: { $get_attribute: [ images, path ] }
        secrets: { PASSWORD_FILE: { $get_input: password_secret } }
        settings:
          RuntimeDirectory: { $concat: [ khutulun-registry-, { $text: [ { $get_input: port } ] } ] }
          RuntimeDirectoryMode: "0700"
      artifacts:
        start: { type: File, file: start.sh }
        config: { type: File, file: registry.yml }
      requirements:
      - package: program
      - package: perl
      - port: https
      - directory: images
      - certificate: tls
    # The registry has no rights for single users, so a second, read-only process serves the same images.
    pull_https:
      type: Port
      count: *has_reader
      properties: { port: { $get_input: pull_port } }
    reader:
      type: Process
      count: *has_reader
      metadata:
        khutulun.secret_commands:
          PASSWORD_FILE: khutulun secret set {name} --namespace {namespace}
      properties:
        command: [ sh, { $get_artifact: [ SELF, start ] }, { $get_artifact: [ SELF, config ] } ]
        environment:
          LOGIN_USER: pull
          READ_ONLY: "true"
          REGISTRY_HTTP_ADDR: { $concat: [ ":", { $text: [ { $get_input: pull_port } ] } ] }
          REGISTRY_HTTP_TLS_CERTIFICATE: { $get_attribute: [ SELF, RELATIONSHIP, certificate, certificate ] }
          REGISTRY_HTTP_TLS_KEY: { $get_attribute: [ SELF, RELATIONSHIP, certificate, key ] }
          REGISTRY_STORAGE_FILESYSTEM_ROOTDIRECTORY: { $get_attribute: [ images, path ] }
        secrets: { PASSWORD_FILE: { $get_input: pull_password_secret } }
        settings:
          RuntimeDirectory: { $concat: [ khutulun-registry-, { $text: [ { $get_input: pull_port } ] } ] }
          RuntimeDirectoryMode: "0700"
      artifacts:
        start: { type: File, file: start.sh }
        config: { type: File, file: registry.yml }
      requirements:
      - package: program
      - package: perl
      - port: pull_https
      - directory: images
      - certificate: tls
    collect:
      type: Process
      properties:
        command: [ sh, { $get_artifact: [ SELF, program ] }, { $get_artifact: [ SELF, config ] } ]
        schedule: { $get_input: collect_schedule }
        environment: { REGISTRY_STORAGE_FILESYSTEM_ROOTDIRECTORY: { $get_attribute: [ images, path ] } }
      artifacts:
        program: { type: File, file: collect.sh }
        config: { type: File, file: registry.yml }
      requirements:
      - package: program
      - directory: images

  policies:
  - listening: { type: HealthCheck, targets: [ registry, reader ], properties: { interval: 1 m } }
  - together: { type: Colocation, targets: [ registry, reader, collect ] }
  - backup:
      type: Backup
      targets: [ images ]
      properties:
        to: { $token: [ { $concat: [ "/var/backups|", { $get_input: backup_to } ] }, "|", *has_backup ] }
        schedule: { $token: [ { $concat: [ "by-hand|", { $get_input: backup_schedule } ] }, "|", *has_backup ] }
        password: { $get_input: backup_secret }
        pause: true
  - allowed_hosts:
      type: Placement
      targets: [ registry ]
      properties: { hosts: { $get_input: hosts } }

  outputs:
    registry:
      description: The prefix of image names, and the argument of podman login.
      type: string
      value: { $concat: [ { $get_input: name }, ":", { $text: [ { $get_input: port } ] } ] }
    address:
      description: The address to which the name must resolve.
      type: string
      value: { $get_attribute: [ https, address ] }
