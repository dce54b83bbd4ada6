tosca_definitions_version: tosca_2_0

description: An application that is built from a folder and runs on each host, and two servers whose images are in a registry.

imports:
  - profile: org.khutulun:1.0

service_template:
  inputs:
    pinned:
      type: string
      description: An image with its digest.

  node_templates:
    app:
      type: Container
      artifacts:
        context: { type: Folder, file: app }

    tagged:
      type: Container
      properties: { image: "h1:5000/checked:one" }

    pinned:
      type: Container
      properties: { image: { $get_input: pinned } }

    shipped:
      type: Container
      artifacts:
        image: { type: Folder, file: Shipped }

  policies:
    - everywhere:
        type: Placement
        targets: [app]
        properties: { each_host: true }
    - away:
        type: Placement
        targets: [tagged, pinned]
        properties: { hosts: [h2, h3] }
    - here:
        type: Placement
        targets: [shipped]
        properties: { hosts: [h1] }
