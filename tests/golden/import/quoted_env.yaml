tosca_definitions_version: tosca_2_0

imports:
  - profile: org.khutulun:1.1

service_template:
  node_templates:
    app:
      type: Container
      properties:
        image: registry.example.org/app:1
        environment:
          NAME: with blanks
          # decide: TOKEN looks like a secret, and would be stored unencrypted in the cluster state
          # khutulun secret set quoted-env-app, then import again with --replace --secret TOKEN=quoted-env-app
          TOKEN: a$b
          LEVEL: high
        allow_new_privileges: true
