tosca_definitions_version: tosca_2_0

description: Two replicas of a system container whose root file systems are scratch.

imports:
  - profile: org.khutulun:1.0

service_template:
  node_templates:
    box:
      type: SystemContainer
      properties: { image: /srv/guests/one.tar, command: [sleep, "9999"], content: scratch }
  policies:
    - two: { type: Redundancy, targets: [box], properties: { min: 1, max: 2 } }
