# A pod member, a job and a container of the service's user, each with a directory above the image's volume /app/data.
tosca_definitions_version: tosca_2_0
imports:
  - profile: org.khutulun:1.1
service_template:
  node_templates:
    pod: { type: Pod }
    shared: { type: Directory }
    private: { type: Directory }
    member:
      type: Container
      properties: { image: "localhost/nested:1" }
      requirements:
        - pod: pod
        - directory: { node: shared, relationship: { properties: { inside: /app } } }
    job:
      type: Container
      properties:
        image: "localhost/nested:1"
        command: [sh, -c, "echo run >> /app/data/runs"]
        schedule: by-hand
        retries: 1
      requirements:
        - directory: { node: shared, relationship: { properties: { inside: /app } } }
    plain:
      type: Container
      properties: { image: "localhost/nested:1", service_user: true }
      requirements:
        - directory: { node: private, relationship: { properties: { inside: /app } } }
