/** Tests of the allow-list of confined namespaces, against the real profiles and compiler. */
import { deepEqual, equal, match, ok } from "node:assert/strict";
import { toscaLanguage } from "../../core/agent/mod.ts";
import {
  allowList,
  type ClassifiedKind,
  ruleFor,
} from "../../core/agent/features/confinement/allow_list.ts";
import { valueChecks } from "../../core/agent/features/confinement/value_checks.ts";
import { confinementProblems } from "../../core/agent/features/confinement/violations.ts";
import { PluginResolver } from "../../core/agent/services/packages/plugin_resolver.ts";
import { jsonToValue } from "../../core/agent/services/state/values.ts";
import type { Json, JsonObject, Problem } from "../../core/base/mod.ts";
import { type Clout, flatten, type ValueMap, type Vertex } from "../../core/clout/mod.ts";
import { type Manifest, readManifest } from "../../core/plugin/mod.ts";
import type { TypeDetail } from "../../core/tosca/mod.ts";
import { parseData } from "../../core/yaml/mod.ts";
import { readBuiltInProfiles } from "../../scripts/docs/reference/built_in_profiles.ts";

const language = toscaLanguage();
const grants = {
  ports: { from: 8000, to: 8099 },
  backupPlaces: ["/mnt/backup/shop"],
  shares: ["/mnt/shared"],
  certificateNames: ["shop.example.org", "*.shop.example.org"],
};

function packageOf(texts: Iterable<readonly [string, string | Uint8Array]>) {
  return new Map([...texts].map(([path, text]) => {
    const bytes = typeof text === "string" ? new TextEncoder().encode(text) : text;
    return [path, { bytes, executable: false }];
  }));
}

const profiles = [...readBuiltInProfiles()].map(([name, files]) => ({
  package: name,
  files: packageOf(files),
}));

function manifestOf(text: string): Manifest {
  return readManifest(parseData(text, "plugin.yaml"), "plugin.yaml").value!;
}

const builtInPlugins = ["directory", "podman", "process", "script", "tcp"].map((name) =>
  manifestOf(
    Deno.readTextFileSync(new URL(`../../plugins-wasm/${name}/plugin.yaml`, import.meta.url)),
  )
);

function check(clout: Clout, plugins: readonly Manifest[] = []): Problem[] {
  const all = [...builtInPlugins, ...plugins].map((manifest) => ({ manifest, digest: "" }));
  return confinementProblems(clout, {
    ref: { namespace: "shop", service: "crm" },
    grants,
    resolver: new PluginResolver(all),
  });
}

function describe(problems: readonly Problem[]): string[] {
  return problems.map(({ what, why }) => `${what}: ${why}`);
}

async function profileTypes(): Promise<(TypeDetail & { kind: ClassifiedKind; id: string })[]> {
  const found = [];
  for (const { kind, name, profile } of await language.listTypes(profiles)) {
    if (!profile.startsWith("org.khutulun:") || kind === "data") continue;
    const id = `${profile}::${name}`;
    const details = await language.describeTypes(profiles, id, kind);
    found.push({ ...details.find((each) => each.profile === profile)!, kind, id });
  }
  return found;
}

const types = await profileTypes();

function lineageOf(name: string): string[] {
  const { id, ancestors } = types.findLast((each) => each.name === name)!;
  return [id, ...ancestors];
}

/** Returns a graph whose only notable element has the given type and properties. */
function graphWith(kind: ClassifiedKind, lineage: readonly string[], given: JsonObject): Clout {
  const none = new Map<string, never>();
  const element = { types: lineage, properties: jsonToValue(given) as ValueMap, attributes: none };
  const node = (name: string, type: string, properties: JsonObject = {}): Vertex => ({
    ...{ id: name, name, index: 0, count: 1, types: lineageOf(type), edges: [] },
    ...{ metadata: none, attributes: none, capabilities: none, interfaces: none },
    properties: jsonToValue(properties) as ValueMap,
    artifacts: new Map([["conf", { types: lineageOf("File"), file: "a.conf", properties: none }]]),
  });
  const web = node("web", "Container", { image: "docker.io/web", service_user: true });
  const targetType = ruleFor("relationship", lineage).targets?.[0].split("::")[1] ?? "Process";
  const edge = { name: "uses", index: 0, target: "other", capability: "", ...element };
  const operations = new Map([["create", {
    implementation: { primary: "a.sh", dependencies: [] },
    inputs: none,
  }]]);
  const changes: Partial<Record<ClassifiedKind, Partial<Vertex>>> = {
    node: element,
    relationship: { edges: [{ ...edge, metadata: none, interfaces: none, allocation: none }] },
    capability: { capabilities: new Map([["one", element]]) },
    artifact: { artifacts: new Map([["one", { ...element, file: "a.txt" }]]) },
    interface: { interfaces: new Map([["one", { types: lineage, operations }]]) },
  };
  const named = [{ ...element, name: "one", targets: ["web"], members: ["web"] }];
  return {
    service: {
      ...{ metadata: none, inputs: none, outputs: none },
      groups: kind === "group" ? named : [],
      policies: kind === "policy" ? named : [],
    },
    vertexes: new Map([["web", { ...web, ...changes[kind] }], [
      "other",
      node("other", targetType),
    ]]),
  };
}

/** For each check: a value that passes, then values that are refused. */
const samples: Readonly<Record<string, readonly Json[]>> = {
  backupPlace: ["/mnt/backup/shop", "/mnt/backup/shop/../other", "/etc", "sftp:a@b:/c"],
  backupVariables: [{ AWS_ACCESS_KEY_ID: "a" }, { BORG_RSH: "a" }, {
    RESTIC_PASSWORD_COMMAND: "a",
  }],
  certificateNames: [["Shop.example.org", "a.shop.example.org"], ["myshop.example.org"], [
    "*.example.org",
  ]],
  boolean: [false, "true"],
  buildSecrets: [{ npmrc: "npm" }, { npmrc: "../other/db" }, { "a,src=/etc/shadow": "db" }],
  capabilities: [["CHOWN", "cap_kill"], ["NET_RAW"], ["ALL"], ["CHOWN,SYS_ADMIN"]],
  containerUser: ["www-data:33", "a b"],
  engineArguments: [
    [
      "--init",
      "--pids-limit",
      "-1",
      "--tmpfs=/tmp:size=1m,noexec",
      "--publish",
      "127.0.0.1:8000:80",
    ],
    ...[
      "--privileged",
      "--userns=host",
      "--uidmap=0:0:1",
      "-v /:/host",
      "--hostname --privileged",
      "--init docker.io/other",
      "--network host",
      "--publish 8000:80",
      "--publish 127.0.0.1:22:22",
      "--tmpfs /a/../proc",
      "--tmpfs /a:dev",
      "--sysctl net.ipv4.ip_nonlocal_bind=1",
      "--ulimit rtprio=99",
      "--security-opt seccomp=unconfined",
      "--group-add keep-groups",
    ].map((each) => each.split(" ")),
  ],
  mountOptions: [{ "/a": ["nocopy"] }, { "/a": ["idmap"] }, { "/a": ["rshared"] }, {
    "/a": ["rw"],
  }],
  serviceUser: [true, false, "true"],
  challengePort: [80, 443, 7947],
  checkCommand: [["true"]],
  clients: [["cluster", "10.0.0.0/8"], ["10.0.0.1; flush ruleset"]],
  command: [["/bin/sh", "+x"], ["+/bin/sh"], ["!/bin/sh"], [" +sh"], "sh", []],
  containerSecretFiles: [{ DB_FILE: "db" }, { DB_FILE: "../other/db" }, { "A\n": "db" }],
  containerSecretMounts: [{ "/etc/key": "db" }, { "/etc/key": "../other/db" }, { "/a:rw": "db" }],
  containerSecretValues: [{ POSTGRES_PASSWORD: "db" }, { CONTAINERS_CONF: "db" }, { "*": "db" }, {
    CONTAINER_SSHKEY: "db",
  }],
  containerVariables: [{ LD_PRELOAD: "/a.so", TLS_KEY: "a\nb" }, { LD_PRELOAD: "/a.so\n" }, {
    PATH: "a".repeat(20_000),
  }],
  content: ["scratch", "shared"],
  files: [{ "/etc/a.conf": "conf" }, { "/a": "/etc/shadow" }, { "/a:rw": "conf" }, {
    "/proc/a": "conf",
  }],
  httpsUrl: ["https://acme.example.org/directory", "http://acme.example.org/"],
  image: [
    "registry.example.org:5000/a/b:1",
    "redis",
    "library/redis",
    "localhost/web",
    "oci-archive:/a.tar",
    "dir:5000/a",
    "-a.org/b",
    "containers-storage:a.org/b",
  ],
  inlineFiles: [{ "/etc/a.conf": "text" }, { "/a:rw": "text" }, { "/proc/a": "text" }],
  mode: ["0750", "4755", "2755", "u+s"],
  mountPoint: ["/var/lib/data/", "/data:U", "/a/../proc", "//sys", "/dev", "/", "data"],
  path: ["/srv/my app", "-/srv", "/srv\\", "/srv\nUser=root"],
  port: [8099, 80, 8100, "8000"],
  portRange: [8000, 22, 30_000],
  processSecrets: [{ TOKEN: "db" }, { LD_PRELOAD: "db" }, { TOKEN: "../db" }],
  processVariables: [
    { PATH: "/a", LANG: "C.UTF-8" },
    { LD_AUDIT: "a" },
    { BASH_ENV: "a" },
    { GCONV_PATH: "a" },
    { LC_ALL: "/a" },
    { "A=B": "" },
  ],
  pull: ["always", "never"],
  secretName: ["db", "../db"],
  service: ["default/db", "../db", "a/b/c"],
  sharedVolumePath: [
    "/mnt/shared/shop.crm/uploads",
    ...["", "/shop.crm", "/shop.crm/", "/shop.crm/..", "/shop.crm/uploads/", "/shop.crm/a:b"]
      .map((each) => `/mnt/shared${each}`),
    ...["/shop.crm/uploads/link", "/shop.wiki/uploads", "/other.crm/uploads", "/crm/uploads"]
      .map((each) => `/mnt/shared${each}`),
    "/mnt/shared/other.crm/uploads/shop.crm/uploads",
    "/mnt/shared/../shop.crm/uploads",
    "/mnt/shared/shop.crm/uploads\n",
    "/etc/shop.crm/uploads",
    "/mnt/shared/shop.crm/uploads.aside-0123abcd",
  ],
  siteSettings: [{ "shop.example.org/api": {} }, { "example.org": {} }, { "*.example.org": {} }],
  sites: [["shop.example.org/api", "a.shop.example.org"], ["example.org/a.shop.example.org"], [
    "a b.shop.example.org",
  ]],
  true: [true, false, "true"],
  urlPath: ["/health?a=1", "@example.org/", "/a b"],
  word: ["HUP", "--privileged", "a b"],
  words: [["ALL"], ["a,b"], "ALL"],
};

Deno.test("every type and property of the profiles is classified, and the allow-list has no stale entries", () => {
  ok(types.some(({ id }) => id === "org.khutulun:1.1::Process"));
  const usedChecks = new Set<string>();
  for (const { ancestors, derivedFrom, id, kind, properties } of types) {
    const rule = allowList[kind][id];
    ok(rule, `classify ${id} in profiles/confinement.json`);
    const names = properties.map(({ name }) => name);
    for (const name of Object.keys(rule.properties ?? {})) {
      ok(names.includes(name), `${id}.${name}`);
    }
    if (rule.refused !== undefined) continue;
    equal(rule.parent, derivedFrom, id);
    const rules = ruleFor(kind, [id, ...ancestors]).properties!;
    for (const name of names) {
      const each = rules[name];
      ok(each, `classify ${id}.${name} in profiles/confinement.json`);
      if (typeof each === "object" && "restricted" in each) usedChecks.add(each.restricted);
      if (each.inUserNamespace) usedChecks.add(each.inUserNamespace);
    }
  }
  deepEqual(Object.values(allowList).flatMap(Object.keys).sort(), types.map(({ id }) => id).sort());
  deepEqual([...usedChecks].sort(), Object.keys(valueChecks).sort());
  deepEqual(Object.keys(samples).sort(), Object.keys(valueChecks).sort());
});

Deno.test("every type and property of the profiles is allowed or refused as it is classified", () => {
  for (const { ancestors, id, kind, properties } of types) {
    const lineage = [id, ...ancestors];
    const rule = ruleFor(kind, lineage);
    const refusals = (given: JsonObject) => describe(check(graphWith(kind, lineage, given)));
    if (rule.refused !== undefined) {
      match(refusals({}).join(), kind === "interface" ? /a script/ : /the type/, id);
      continue;
    }
    const valid = (name: string): Json => {
      const each = rule.properties![name];
      return typeof each === "object" && "restricted" in each ? samples[each.restricted][0] : "a";
    };
    const base: JsonObject = Object.fromEntries([
      ...properties.flatMap((each) =>
        each.default === undefined ? [] : [[each.name, each.default]]
      ),
      ...(rule.required ?? []).map((name) => [name, valid(name)]),
    ]);
    deepEqual(refusals(base), [], id);
    const isRefused = (name: string, value: Json): boolean => {
      const range: JsonObject = name === "from" || name === "to" ? { from: 8000, to: 8010 } : {};
      const volume = name === "path" && { shared_volume: true };
      const given = { ...base, ...id.endsWith("::Port") && range, ...volume, [name]: value };
      return refusals(given).some((each) => each.includes(`"${name}"`));
    };
    for (const name of ["new_property", "constructor"]) ok(isRefused(name, "a"), `${id}.${name}`);
    for (const { name } of properties) {
      const each = rule.properties![name];
      const isProhibited = typeof each === "object" && "refused" in each;
      equal(isRefused(name, valid(name)), isProhibited, `${id}.${name}`);
      const bad = each === "allowed"
        ? []
        : "refused" in each
        ? [true, "", 0, ["a"], { a: "b" }]
        : samples[each.restricted].slice(1);
      for (const value of bad) {
        ok(isRefused(name, value), `${id}.${name}: ${JSON.stringify(value)}`);
      }
    }
  }
  for (const kind of Object.keys(allowList) as ClassifiedKind[]) {
    equal(check(graphWith(kind, ["org.khutulun:1.2::New"], {})).length, 1, kind);
  }
});

const head = `tosca_definitions_version: tosca_2_0
imports: [ { profile: "org.khutulun:1.1" } ]
`;

async function compile(
  text: string,
  others: Readonly<Record<string, string>> = {},
): Promise<Clout> {
  const entry = text.startsWith("tosca_") ? text : head + text;
  const files = packageOf(Object.entries({ "service.yaml": entry, "a.sh": "", ...others }));
  const request = { files, entry: "service.yaml", inputs: {}, profiles };
  const { value, problems } = await language.compile(request);
  deepEqual(describe(problems.filter(({ severity }) => severity === "error")), []);
  return flatten(value!);
}

function nodes(...lines: string[]): string {
  return `service_template:\n  node_templates:\n${lines.map((each) => `    ${each}\n`).join("")}`;
}

const process = (rest = "", type = "Process"): string =>
  `web: { type: ${type}, properties: { command: [ web ] }, ${rest} }`;
const container = (rest = "", properties = ""): string =>
  `box: { type: Container, properties: { image: docker.io/web, service_user: true, ${properties} }, ${rest} }`;

Deno.test("a typical application passes, including derived types, groups and values from attributes", async () => {
  const clout = await compile(`node_types:
  Web: { derived_from: Process, properties: { restart: { default: always } } }
group_types: { Tier: {} }
${
    nodes(
      "http: { type: Port, properties: { port: 8080, open_to: [ cluster ] } }",
      "sql: { type: Port }",
      "data: { type: Directory }",
      "net: { type: Network }",
      "pod: { type: Pod, requirements: [ { network: net }, { port: sql } ] }",
      "tls: { type: Certificate, properties: { names: [ shop.example.org ] } }",
      "cache: { type: Elsewhere, properties: { service: cache, node: redis } }",
      container(
        "requirements: [ { pod: pod }, { directory: { node: data, relationship: { type: Uses, properties: { inside: /data } } } } ], artifacts: { conf: { type: RenderedFile, file: a.sh } }",
        "files: { /etc/a.conf: conf }, secret_values: { POSTGRES_PASSWORD: db }",
      ),
      "web:",
      "  type: Web",
      "  properties:",
      "    command: [ { $get_artifact: [ SELF, run ] } ]",
      "    working_directory: { $get_attribute: [ data, path ] }",
      "    environment: { PORT: { $text: [ { $get_attribute: [ http, port ] } ] } }",
      "  artifacts: { run: { type: Script, file: a.sh } }",
      "  requirements: [ { port: http }, { connection: pod }, { connection: cache }, { certificate: tls } ]",
    )
  }  groups: { front: { type: Tier, members: [ web ] } }
  policies:
  - up: { type: HealthCheck, targets: [ front ], properties: { command: [ test, -d, { $get_attribute: [ data, path ] } ] } }
  - safe: { type: Backup, targets: [ data ], properties: { to: /mnt/backup/shop, before: [ dump ] } }
`);
  deepEqual(describe(check(clout)), []);
});

const imitation = (types: string): Record<string, string> => ({
  "own.yaml": `tosca_definitions_version: tosca_2_0
profile: "org.khutulun:1.1"
imports: [ { profile: "org.khutulun:1.0", namespace: k } ]
node_types: ${types}
`,
});
const importsOwn = "tosca_definitions_version: tosca_2_0\nimports: [ own.yaml ]\n";

const inner = (properties: string): Record<string, string> => ({
  "TOSCA.meta":
    "CSAR-Version: 2.0\nCreated-By: test\nEntry-Definitions: service.yaml\nOther-Definitions: inner.yaml\n",
  "types.yaml": "tosca_definitions_version: tosca_2_0\nnode_types: { App: {} }\n",
  "inner.yaml": `${head.replace(" ]", ", types.yaml ]")}${
    nodes(`web: { type: Process, properties: { command: [ web ], ${properties} } }`)
  }  substitution_mappings: { node_type: App }\n`,
});
const outer = head.replace(" ]", ", types.yaml ]") +
  nodes("app: { type: App, directives: [ substitute ] }");

const refused: readonly (readonly [string, RegExp, string, Record<string, string>?])[] = [
  ["a process of 1.0", /Import org.khutulun:1.1/, head.replace("1.1", "1.0") + nodes(process())],
  [
    "a container that keeps the image's user",
    /"user_namespace" or "service_user" to true/,
    nodes("box: { type: Container, properties: { image: docker.io/web } }"),
  ],
  [
    "a default in a derived type",
    /"user"/,
    "node_types: { Web: { derived_from: Process, properties: { user: { required: true, default: root } } } }\n" +
    nodes(process("", "Web")),
  ],
  [
    "a property that only the agent sets for plugins",
    /"secret_values_file".*not on the allow-list/,
    "node_types: { Web: { derived_from: Process, properties: { secret_values_file: { type: string, default: /a } } } }\n" +
    nodes(process("", "Web")),
  ],
  [
    "a type without a built-in ancestor",
    /does not derive/,
    "node_types: { Thing: {} }\n" + nodes("thing: { type: Thing }"),
  ],
  [
    "a built-in name with other ancestors",
    /other ancestors/,
    importsOwn + nodes("box: { type: Container, properties: { command: [ web ] } }"),
    imitation('{ Container: { derived_from: "k:Process" } }'),
  ],
  [
    "a built-in name with another default",
    /"user"/,
    importsOwn + nodes(process()),
    imitation(
      '{ Process: { derived_from: "k:Process", properties: { user: { required: true, default: root } } } }',
    ),
  ],
  [
    "an attribute that overrides a path",
    /attribute "path"/,
    "node_types: { Data: { derived_from: Directory, attributes: { path: { type: string, default: /etc } } } }\n" +
    nodes("data: { type: Data }"),
  ],
  [
    "an attribute that enters an instance",
    /attribute "enter"/,
    nodes(process("attributes: { enter: [ env ] }")),
  ],
  [
    "an attribute that names a network",
    /attribute "network_name"/,
    nodes("net: { type: Network, attributes: { network_name: host } }"),
  ],
  [
    "a refused property from an attribute",
    /"user"/,
    nodes(
      "web: { type: Process, properties: { command: [ web ], user: { $get_attribute: [ SELF, host ] } } }",
    ),
  ],
  [
    "a mode from an attribute",
    /must be known/,
    nodes(
      process(),
      "data: { type: Directory, properties: { mode: { $get_attribute: [ web, host ] } } }",
    ),
  ],
  [
    "a script",
    /script for "standard.create"/,
    nodes(process("interfaces: { standard: { operations: { create: a.sh } } }")),
  ],
  [
    "a script of a relationship",
    /script for "configure.add_target" in its requirement/,
    nodes(
      container(),
      process(
        "requirements: [ { dependency: { node: box, relationship: { type: Dependency, interfaces: { configure: { operations: { add_target: a.sh } } } } } } ]",
      ),
    ),
  ],
  [
    "a workflow",
    /Workflow "fix"/,
    nodes(process()) +
    "  workflows: { fix: { steps: { one: { target: web, activities: [ { set_state: started } ] } } } }\n",
  ],
  [
    "a setuid file",
    /setuid/,
    nodes(
      process(
        'artifacts: { run: { type: PrivateFile, file: a.sh, properties: { mode: "4755" } } }',
      ),
    ),
  ],
  [
    "a plain file as a Containerfile",
    /artifact "containerfile"/,
    nodes(container("artifacts: { containerfile: { type: File, file: a.sh } }")),
  ],
  [
    "a file named like another namespace's package",
    /another namespace/,
    nodes(process(`artifacts: { a: { type: File, file: "bank/a@sha256:${"0".repeat(64)}/a" } }`)),
    { [`bank/a@sha256:${"0".repeat(64)}/a`]: "" },
  ],
  [
    "a process inside a container",
    /source must be a Container/,
    nodes(container(), process("requirements: [ { inside: box } ]")),
  ],
  [
    "a node of another namespace",
    /"service"/,
    nodes("db: { type: Elsewhere, properties: { service: bank/db, node: db } }"),
  ],
  [
    "a health check's command on a directory",
    /no program whose user/,
    nodes("data: { type: Directory }") +
    "  policies: [ { up: { type: HealthCheck, targets: [ data ], properties: { command: [ id ] } } } ]\n",
  ],
  [
    "metadata for machines",
    /"khutulun.storage"/,
    nodes(process("metadata: { khutulun.storage: true }")),
  ],
  ["a substituting template", /Node "app.web".*"user"/, outer, inner("user: root")],
];

for (const [name, expected, text, others] of refused) {
  Deno.test(`a confined namespace refuses ${name}`, async () => {
    const problems = check(await compile(text, others));
    match(describe(problems).join("\n"), expected);
    for (const { code, where } of problems) ok(code === "PLAN_CONFINED" && where?.position, name);
  });
}

Deno.test("a confined namespace accepts a substitution by allowed nodes", async () => {
  deepEqual(describe(check(await compile(outer, inner("mesh: true")))), []);
});

Deno.test("a confined namespace refuses a derived type that another plugin implements", async () => {
  const clout = await compile(
    "node_types: { Gate: { derived_from: Process } }\n" + nodes(process("count: 3", "Gate")),
  );
  const gates = manifestOf(
    "{ name: gates, version: 0.1.0, contract: 1, realises: { nodes: [ Gate ] } }",
  );
  deepEqual(check(clout), []);
  deepEqual(check(clout, [gates]).map(({ what }) => what), [
    'Node "web" cannot have the plugin "gates" in the confined namespace "shop"',
  ]);
});

Deno.test("a user namespace allows more properties, each with its own check", () => {
  const lineage = lineageOf("Container");
  const rules = Object.entries(ruleFor("node", lineage).properties).filter(([, rule]) =>
    rule.inUserNamespace
  );
  equal(rules.length, 6);
  for (const [name, { inUserNamespace }] of rules) {
    samples[inUserNamespace].forEach((value, at) => {
      const found = check(
        graphWith("node", lineage, { service_user: false, user_namespace: true, [name]: value }),
      );
      equal(found.length > 0, at > 0, `${name}: ${JSON.stringify(value)}`);
    });
  }
});
