tosca_definitions_version: tosca_2_0
imports:
  - profile: org.khutulun:1.1
service_template:
  inputs:
    options: { type: list, entry_schema: string, default: [z] }
  node_templates:
    own: { type: Directory }
    named: { type: Directory, properties: { path: /srv/named, owner: "999" } }
    db:
      type: Container
      properties:
        image: "localhost/client:one"
        user: writer
        command:
          - sh
          - -ec
          - |
              trap 'exit 0' TERM
              tr -d '\0\n' < /proc/self/attr/current > /data/report; echo >> /data/report
              cat "$KEY_FILE" >> /data/report; echo >> /data/report
              curl -sS --unix-socket "$KHUTULUN_MESH" http://mesh/v1/self | grep -o '"instance":"db-0"' >> /data/report
              grep . /data/report > /named/report
              sleep 9999 & wait
        secrets: { KEY_FILE: key }
        mesh: true
        mount_options: { /named: { $get_input: options } }
      requirements:
        - directory: { node: own, relationship: { properties: { inside: /data } } }
        - directory: { node: named, relationship: { properties: { inside: /named } } }
