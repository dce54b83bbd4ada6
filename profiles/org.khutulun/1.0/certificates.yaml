tosca_definitions_version: tosca_2_0

description: Certificates that programs show to their clients.

metadata:
  khutulun.added: [ Certificate, Presentable, Presents ]

imports:
- data.yaml

capability_types:

  Presentable:
    description: Something that a server shows to prove its name.

relationship_types:

  Presents:
    description: >-
      The source has the target's files before it starts, and its user alone can read them. When they are renewed it gets its
      `reload_signal`; without one it restarts. The attributes are their paths.
    attributes:
      certificate:
        description: The certificate, those of its issuers, and after them its private key.
        type: string
      key:
        description: The private key alone.
        type: string
      authority:
        description: The certificates of its issuers alone.
        type: string
    valid_capability_types: [ Presentable ]

node_types:

  Certificate:
    description: >-
      A TLS certificate for some names, from an ACME server such as Let's Encrypt, or from the cluster's own authority. All copies of
      its users have the same one. It is renewed automatically.
    properties:
      names:
        description: DNS names, such as shop.example.org or *.example.org; for the cluster's own authority also addresses.
        type: list
        entry_schema: string
        validation: { $and: [ { $greater_or_equal: [ { $length: [ $value ] }, 1 ] }, { $less_or_equal: [ { $length: [ $value ] }, 100 ] } ] }
      acme:
        description: >-
          The directory of an ACME server, such as https://acme-v02.api.letsencrypt.org/directory. Where left out, the cluster's own
          authority issues it: khutulun certificate authority.
        type: string
        required: false
      agree_to_terms:
        description: Whether you agree to the terms of service of that server.
        type: boolean
        default: false
      email:
        description: Where that server reaches you.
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
          The port on which the hosts of its users answer that server for a moment (HTTP-01); 80 where left out. If a program has
          port 80, name another, and let the program pass /.well-known/acme-challenge/ on to it.
        type: PortNumber
        required: false
      dns_command:
        description: >-
          Proves the names by DNS instead (DNS-01). It is run on a host with three more words: `add` or `remove`, the name of a TXT
          record, and its value; after `add` it ends once the record is served. The first word may name an artifact of this node.
        type: list
        entry_schema: string
        required: false
      secret_values:
        description: "Variables for that command whose values are secrets: the name of a variable to the name of a secret."
        type: map
        entry_schema: string
        default: {}
      lifetime:
        description: How long a certificate of the cluster's own authority is valid; 90 d where left out.
        type: Duration
        required: false
        validation: { $greater_or_equal: [ $value, 1 m ] }
    capabilities:
      presentable: Presentable
