tosca_definitions_version: tosca_2_0

description: The data types of properties and attributes.

imports:
- { profile: org.khutulun:1.0, namespace: khutulun }

data_types:

  scalar-unit.size:
    description: An amount of memory or storage.
    derived_from: khutulun:Size

  scalar-unit.time:
    description: A length of time.
    derived_from: scalar
    data_type: float
    units: { ns: 0.000000001, us: 0.000001, ms: 0.001, s: 1, m: 60, h: 3600, d: 86400 }
    canonical_unit: s

  scalar-unit.frequency:
    description: A frequency.
    derived_from: scalar
    data_type: float
    units: { Hz: 1, kHz: 1000, MHz: 1000000, GHz: 1000000000 }
    canonical_unit: Hz

  scalar-unit.bitrate:
    description: A data rate.
    derived_from: scalar
    data_type: float
    units: { bps: 1, Kbps: 1000, Mbps: 1000000, Gbps: 1000000000, Tbps: 1000000000000 }
    canonical_unit: bps

  json:
    description: A string that contains JSON.
    derived_from: string

  xml:
    description: A string that contains XML.
    derived_from: string

  Credential:
    description: >-
      Login credentials. Unlike a secret (khutulun secret set), they are visible to anyone who can read the service's
      graph or the scripts' variables.
    properties:
      protocol: { type: string, required: false }
      token_type: { type: string, default: password }
      token: { type: string }
      keys: { type: map, entry_schema: string, required: false }
      user: { type: string, required: false }

  TimeInterval:
    properties:
      start_time: { type: timestamp }
      end_time: { type: timestamp }

  PortDef:
    description: A port of a network protocol.
    derived_from: khutulun:PortNumber

  PortSpec:
    description: Ports of a connection.
    properties:
      protocol:
        type: string
        default: tcp
        validation: { $valid_values: [ $value, [ udp, tcp, igmp ] ] }
      target: { type: PortDef, required: false }
      target_range: { type: list, entry_schema: integer, required: false }
      source: { type: PortDef, required: false }
      source_range: { type: list, entry_schema: integer, required: false }
