tosca_definitions_version: tosca_2_0

imports:
  - profile: org.khutulun:1.1

service_template:
  node_templates:
    # lost: the settings of base.image, because the file is missing
    # Put the file next to the quadlet, and import again
    job@blue:
      type: Container
      properties:
        # decide: the image has no pinned version, so hosts may pull different versions
        image: base.image
        entrypoint: [/bin/sh, -c]
        command: [echo $HOME; exec serve]
        # differs: the container uses the host's network, so its ports are not reserved
        host_network: true
        allow_new_privileges: true
        podman_arguments: [--mount, "type=tmpfs,destination=/scratch", --tz, local]
      requirements:
        - directory: { node: data, relationship: { properties: { inside: /data } } }
    data: { type: Directory, properties: { path: /root/data, keep: true, single_copy: true } }
