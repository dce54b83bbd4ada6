tosca_definitions_version: tosca_2_0

description: A process with a user, and a root process that switches to a system account. The scenario writes the file `key`.

imports:
  - profile: org.khutulun:1.0

service_template:
  inputs:
    password: { type: string }

  node_templates:
    data:
      type: Directory
      properties: { owner: games }

    app:
      type: Process
      properties:
        user: games
        command: [
          sh,
          -c,
          'cat "$KEY" > "$DATA/copy" && echo "$PASSWORD" >> "$DATA/copy" && exec sleep 1000',
        ]
        environment:
          PASSWORD: { $get_input: password }
          KEY: { $get_artifact: [SELF, key] }
          DATA: { $get_attribute: [SELF, RELATIONSHIP, directory, TARGET, path] }
      artifacts:
        key: { type: File, file: key }
      requirements:
        - directory: data

    site:
      type: Process
      properties:
        command: [
          sh,
          -c,
          'setpriv --reuid=33 --regid=33 --clear-groups cat "$PAGE" && exec sleep 1000',
        ]
        environment:
          PAGE: { $get_artifact: [SELF, page] }
      artifacts:
        page: { type: File, file: container.yaml }
        key: { type: File, file: key }
