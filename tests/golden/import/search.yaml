tosca_definitions_version: tosca_2_0

imports:
  - profile: org.khutulun:1.1

service_template:
  metadata: { khutulun.private_values: true }
  inputs:
    STACK_VERSION: { type: string, default: "8.19.0" }
    ELASTIC_PASSWORD: { type: string, default: "", metadata: { khutulun.secret: true } }
    ES_PORT: { type: integer, default: 9200 }

  node_templates:
    net: { type: Network, properties: { elastic: true, isolated: true } }

    search:
      type: Container
      properties:
        image: { $concat: ["registry.example.org/search:", { $get_input: STACK_VERSION }] }
        environment:
          node.name: search
          discovery.type: single-node
          JAVA_OPTS: -Xms512m -Xmx512m
          ELASTIC_PASSWORD: { $get_input: ELASTIC_PASSWORD }
        memory_limit: 1 GiB
        restart: "no"
        aliases: [search-search-1]
        add_capabilities: [AUDIT_WRITE, MKNOD, NET_RAW]
        allow_new_privileges: true
        podman_arguments:
          - --ulimit
          - memlock=-1:-1
          - --sysctl=net.ipv4.ip_unprivileged_port_start=0
          - --pids-limit=-1
      requirements:
        - network: net
        - port: { node: search-9200, relationship: { properties: { inside: 9200 } } }
        - directory:
            node: esdata
            relationship: { properties: { inside: /usr/share/search/data } }
    search-9200:
      type: Port
      properties: { port: { $get_input: ES_PORT }, forward_to_container: true }
    esdata: { type: Directory, properties: { keep: true, single_copy: true } }
