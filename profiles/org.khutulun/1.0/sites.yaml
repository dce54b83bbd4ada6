tosca_definitions_version: tosca_2_0

description: The settings of sites.

metadata:
  khutulun.added: [ SiteSettings ]

data_types:

  SiteSettings:
    description: How the front serves one site. A site inherits nothing from a site with a shorter path.
    properties:
      allow:
        description: The addresses and subnets of the allowed clients. Other clients get status 403.
        type: list
        entry_schema: string
        required: false
      login:
        description: A secret with the users of a basic login, one on each line, as htpasswd -nB prints them.
        type: string
        required: false
      certificate:
        description: A secret with the certificate for the site's name, its issuers and its private key, as PEM.
        type: string
        required: false
      redirect:
        description: Another site, such as example.org. Requests are redirected there with the rest of their path.
        type: string
        required: false
      strip_prefix:
        description: Whether the site's path is removed from requests, and sent as X-Forwarded-Prefix.
        type: boolean
        required: false
      hsts_seconds:
        description: For how long browsers must use HTTPS for the site's name (Strict-Transport-Security).
        type: integer
        required: false
      compress:
        description: Whether the front compresses text responses with gzip.
        type: boolean
        required: false
      http2:
        description: Whether the program speaks HTTP/2 without TLS, as gRPC servers do.
        type: boolean
        required: false
