tosca_definitions_version: tosca_2_0

imports:
  - profile: org.khutulun:1.1

service_template:
  node_templates:
    web:
      type: Container
      properties:
        image: registry.example.org/web:1
        files:
          /etc/nginx/conf.d/default.conf: default
          # decide: colocated_files/php/default.conf has the same name as another file of this
          # container, so it cannot be uploaded: the host must provide
          # /home/colocated_files/php/default.conf
          /etc/php/default.conf: /home/colocated_files/php/default.conf
          # decide: ./missing.conf is missing: the container mounts /srv/colocated-files/missing.conf
          # from its host
          /etc/missing.conf: /srv/colocated-files/missing.conf
        allow_new_privileges: true
      artifacts: { default: { type: File, file: colocated_files/nginx/default.conf } }
