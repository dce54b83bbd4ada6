tosca_definitions_version: tosca_2_0

description: Fronts that forward nothing. A process on each host lists the sites in a file, and a container runs on host h1.

imports:
  - profile: org.khutulun:1.1

service_template:
  node_templates:
    lister:
      type: Process
      properties:
        command: [env, --ignore-signal=HUP, sleep, infinity]
        serves_sites: true
        reload_signal: HUP
      artifacts:
        sites: { type: RenderedFile, file: sites.j2 }
    boxed:
      type: Container
      properties: { image: localhost/web:one, pull: never, serves_sites: true }

  policies:
    - everywhere: { type: Placement, targets: [lister], properties: { each_host: true } }
    - here: { type: Placement, targets: [boxed], properties: { hosts: [h1] } }
