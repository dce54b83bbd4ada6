import type { Mistake } from "./valid_template.ts";

/** Mistakes that use the syntax of earlier TOSCA drafts and versions. */
export const drafts: readonly Mistake[] = [
  [
    "earlier TOSCA: occurrences requirement",
    "count_range: [ 1, 1 ]",
    "occurrences: [ 1, 1 ]",
    "TOSCA_KEYNAME_DRAFT 46",
  ],
  [
    "earlier TOSCA: constraints",
    "validation: { $less_or_equal: [ $value, 65535 ] }",
    "constraints: [ less_or_equal: 65535 ]",
    "TOSCA_KEYNAME_DRAFT 7",
  ],
  [
    "earlier TOSCA: get_input",
    "properties: { port: 80 }",
    "properties: { port: { get_input: p } }",
    "TOSCA_VALUE_TYPE 60",
  ],
  [
    "earlier TOSCA: valid_source_types",
    "    valid_capability_types: [ Host ]",
    "    valid_target_types: [ Host ]",
    "TOSCA_KEYNAME_DRAFT 27",
  ],
  [
    "earlier TOSCA: topology_template",
    "service_template:",
    "topology_template:",
    "TOSCA_KEYNAME_DRAFT 51",
  ],
  [
    "earlier TOSCA: operations direct",
    "        operations: { start: { implementation: run } }",
    "        start: { implementation: run }",
    "TOSCA_KEYNAME_DRAFT 50",
  ],
  [
    "earlier TOSCA: operations direct other",
    "        operations: { start: { implementation: run } }",
    "        reboot: { implementation: run }",
    "TOSCA_KEYNAME_DRAFT 50",
  ],
  [
    "earlier TOSCA: range",
    "cores: { type: integer, default: 4 }",
    "cores: { type: range, default: [ 1, 2 ] }",
    "TOSCA_TYPE_UNKNOWN 37",
  ],
  [
    "earlier TOSCA: scalar-unit",
    "cores: { type: integer, default: 4 }",
    "cores: { type: scalar-unit.size, default: 4 GB }",
    "TOSCA_TYPE_UNKNOWN 37",
  ],
  ["earlier TOSCA: version", "tosca_2_0\n", "tosca_simple_yaml_1_3\n", "TOSCA_VERSION 1"],
  [
    "earlier TOSCA: selectable",
    "      type: Machine\n",
    "      type: Machine\n      directives: [ selectable ]\n",
    "TOSCA_DIRECTIVE 57",
  ],
  [
    "earlier TOSCA: node_filter",
    "        - host: machine",
    "        - host: { node: machine, node_filter: { properties: [ cores: { greater_than: 2 } ] } }",
    "TOSCA_VALUE_TYPE 62",
  ],
  [
    "earlier TOSCA: tosca.nodes.Root",
    "  Machine:\n    prop",
    "  Machine:\n    derived_from: tosca.nodes.Root\n    prop",
    "TOSCA_TYPE_UNKNOWN 35",
  ],
  [
    "earlier TOSCA: namespace",
    "repositories:",
    "namespace: org.x\nrepositories:",
    "TOSCA_KEYNAME_DRAFT 2",
  ],
  [
    "earlier TOSCA: status",
    "cores: { type: integer,",
    "cores: { status: supported, type: integer,",
    "TOSCA_KEYNAME_DRAFT 37",
  ],
  [
    "earlier TOSCA: credential",
    'https://example.org/" }',
    'https://example.org/", credential: { token: x } }',
    "TOSCA_KEYNAME_DRAFT 3",
  ],
  [
    "earlier TOSCA: implementation timeout",
    "{ implementation: run }",
    "{ implementation: { primary: run, timeout: 60 } }",
    "TOSCA_KEYNAME_DRAFT 50",
  ],
  [
    "earlier TOSCA: occurrences assignment",
    "        - host: machine",
    "        - host: { node: machine, occurrences: 1 }",
    "TOSCA_KEYNAME_DRAFT 62",
  ],
  [
    "earlier TOSCA: capability occurrences",
    "capabilities: { host: Host }",
    "capabilities: { host: { type: Host, occurrences: [ 1, 1 ] } }",
    "TOSCA_KEYNAME_DRAFT 39",
  ],
  [
    "earlier TOSCA: valid_source_types capability",
    "capabilities: { host: Host }",
    "capabilities: { host: { type: Host, valid_source_types: [ Program ] } }",
    "TOSCA_KEYNAME_DRAFT 39",
  ],
  [
    "earlier TOSCA: trigger",
    "spread: { type: Spread,",
    "spread: { triggers: { t: { event: x, schedule: {}, action: [ set_state: a ] } }, type: Spread,",
    "TOSCA_KEYNAME_DRAFT 68",
  ],
  [
    "earlier TOSCA: group interfaces",
    "all: { type: Machines,",
    "all: { interfaces: {}, type: Machines,",
    "TOSCA_KEYNAME_DRAFT 66",
  ],
  [
    "earlier TOSCA: in_range",
    "$less_or_equal: [ $value, 65535 ]",
    "$in_range: [ $value, [ 1, 65535 ] ]",
    "TOSCA_FUNCTION_UNKNOWN 7",
  ],
  [
    "earlier TOSCA: import short map",
    "repositories:",
    "imports: [ other: a.yaml ]\nrepositories:",
    "TOSCA_KEYNAME_DRAFT 2",
  ],
];
