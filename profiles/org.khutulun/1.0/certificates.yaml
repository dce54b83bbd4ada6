tosca_definitions_version: tosca_2_0

description: TLS certificates that programs present to their clients.

metadata:
  khutulun.added: [ Certificate, Certificate.external_account_id, Certificate.external_account_key, Certificate.for_sites, Presentable, Presents ]

imports:
- data.yaml

capability_types:

  Presentable:
    description: A certificate that a server presents to prove its identity.

relationship_types:

  Presents:
    description: >-
      The source receives the target's certificate files before it starts. Only the source's user can read them. After a
      renewal, the source gets its `reload_signal`, or restarts if it has none. The attributes are the files' paths.
    attributes:
      certificate:
        description: The file with the certificate, its issuer chain and its private key, in that order.
        type: string
      key:
        description: The file with only the private key.
        type: string
      authority:
        description: The file with only the issuer chain.
        type: string
    valid_capability_types: [ Presentable ]

node_types:

  Certificate:
    description: >-
      A TLS certificate from an ACME server such as Let's Encrypt, or from the cluster's certificate authority (CA). All
      replicas that use it share the same certificate. It is renewed automatically.
    properties:
      names:
        description: >-
          DNS names, such as shop.example.org or *.example.org. The cluster's CA also accepts IP addresses. Required
          unless `for_sites` is set.
        type: list
        entry_schema: string
        required: false
        validation: { $and: [ { $greater_or_equal: [ { $length: [ $value ] }, 1 ] }, { $less_or_equal: [ { $length: [ $value ] }, 100 ] } ] }
      for_sites:
        description: >-
          Whether to keep one certificate for each host name of the cluster's sites, instead of one for `names`. Only a
          workload with `serves_sites` can use this node. Its rendered files find the certificates in the folder
          `trusted.NODE.directory`, and by name in `trusted.NODE.sites`. The relationship's attributes refer to a
          fallback certificate for unknown names.
        type: boolean
        required: false
      acme:
        description: >-
          The directory URL of an ACME server, such as https://acme-v02.api.letsencrypt.org/directory. If omitted, the
          cluster's CA issues the certificate (see khutulun certificate authority).
        type: string
        required: false
      agree_to_terms:
        description: Whether you agree to the ACME server's terms of service.
        type: boolean
        default: false
      email:
        description: Your contact address for the ACME server.
        type: string
        required: false
      external_account_id:
        description: The key identifier (EAB KID), if the server requires an external account binding.
        type: string
        required: false
      external_account_key:
        description: The name of a secret whose value is the base64url-encoded HMAC key of that binding.
        type: string
        required: false
      challenge_port:
        description: >-
          The port on which hosts that use the certificate briefly answer HTTP-01 challenges. Defaults to 80. If a
          program uses port 80, choose another port, and configure the program to forward /.well-known/acme-challenge/
          to that port.
        type: PortNumber
        required: false
      dns_command:
        description: >-
          A command that answers DNS-01 challenges, instead of HTTP-01. It runs on a host with three extra arguments:
          `add` or `remove`, the name of a TXT record, and the record's value. For `add`, it must exit only after the
          record is served. The first word may name an artifact of this node.
        type: list
        entry_schema: string
        required: false
      secret_values:
        description: Secret environment variables for `dns_command`. Maps each variable name to a secret name.
        type: map
        entry_schema: string
        default: {}
      lifetime:
        description: The validity period of a certificate from the cluster's CA. Defaults to 90 d.
        type: Duration
        required: false
        validation: { $greater_or_equal: [ $value, 1 m ] }
    capabilities:
      presentable: Presentable
