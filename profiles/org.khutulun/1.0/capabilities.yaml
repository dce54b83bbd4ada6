tosca_definitions_version: tosca_2_0

description: The capabilities that nodes offer to other nodes.

metadata:
  khutulun.added: [ Enterable ]

capability_types:

  Feature:
    description: >-
      The basic capability of any node. A node that requires it starts after the provider and stops before it.

  Connectable:
    description: Accepts connections from other nodes on a reserved port.
    derived_from: Feature

  Reservable:
    description: A resource that one instance reserves exclusively.

  Usable:
    description: A resource on a host that the host's instances can share.

  Enterable:
    description: An environment, such as a container, in which other programs can run.
    derived_from: Feature
