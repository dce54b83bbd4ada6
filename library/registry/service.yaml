tosca_definitions_version: tosca_2_0

description: >-
  A container image registry that requires TLS and a login. It runs the distribution's docker-registry.

imports:
- profile: org.khutulun:1.1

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

  policies:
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
