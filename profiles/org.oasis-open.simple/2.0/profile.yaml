tosca_definitions_version: tosca_2_0

profile: org.oasis-open.simple:2.0

description: >-
  The types of the community's TOSCA Simple Profile 2.0, so that its templates run unchanged. Their scripts run on
  existing hosts. Additional features of the types come from org.khutulun:1.0.

imports:
- data.yaml
- capabilities.yaml
- relationships.yaml
- nodes.yaml
- others.yaml
