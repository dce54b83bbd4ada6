/** The import rules that `deno task arrows` enforces. `docs/architecture.md` describes the modules. */

/** Maps a module to the modules that it may import. A module may only name modules that are listed before it. */
export type ImportTable = Readonly<Record<string, readonly string[]>>;

/** The folders of `core/`, and `dashboard/`. */
export const modules: ImportTable = {
  base: [],
  ports: ["base"],
  yaml: ["base"],
  clout: ["base", "yaml"],
  layout: [],
  tosca: ["base", "yaml", "clout", "layout", "ports"],
  import: ["base", "yaml"],
  lsp: ["base", "tosca"],
  gossip: ["base", "ports"],
  trust: ["base", "ports"],
  store: ["base", "ports", "yaml", "clout"],
  copy: ["base", "ports"],
  plan: ["base", "clout"],
  backup: ["base", "ports", "copy", "plan"],
  rehearse: ["base", "clout", "plan"],
  plugin: ["base", "clout", "plan"],
  mesh: ["base", "clout", "plan", "plugin"],
  plugin_host: ["base", "ports", "store", "plan", "plugin", "mesh"],
  install: ["base", "ports", "plan", "mesh"],
  agent: [
    "base",
    "ports",
    "yaml",
    "clout",
    "tosca",
    "gossip",
    "trust",
    "store",
    "plan",
    "rehearse",
    "plugin",
    "plugin_host",
    "mesh",
    "copy",
    "backup",
    "install",
  ],
  api: ["base", "ports", "agent"],
  author: ["base", "ports", "yaml", "store", "plugin", "plugin_host", "api"],
  cli: ["base", "yaml", "clout", "api", "tosca", "import", "lsp", "author"],
  dashboard: ["base", "layout", "api"],
  platform: ["base", "ports", "plugin"],
  sim: ["base", "ports", "gossip", "plan", "plugin", "copy", "agent"],
  wiring: [
    ...["base", "ports", "trust", "store", "plan", "agent", "api", "author", "lsp", "cli"],
    "platform",
    "plugin_host",
    "install",
  ],
  demo: ["base", "cli"],
};

const agentKernel = ["runtime", "services", "engine"];

/** The subfolders of a module. Files directly in the module's folder connect the subfolders, so no subfolder may import them. */
export const submodules: Readonly<Record<string, ImportTable>> = {
  agent: {
    runtime: [],
    services: ["runtime"],
    engine: ["runtime", "services"],
    "features/data": agentKernel,
    "features/tasks": agentKernel,
    "features/mesh": agentKernel,
    "features/users": agentKernel,
    "features/security": agentKernel,
    "features/confinement": [...agentKernel, "features/security"],
    "features/hosts": [...agentKernel, "features/data", "features/security"],
    "features/recovery": [...agentKernel, "features/data", "features/hosts"],
    "features/status": [
      ...agentKernel,
      ...["features/data", "features/tasks", "features/security", "features/hosts"],
    ],
  },
  import: {
    draft: [],
    compose: ["draft"],
    units: ["draft", "compose"],
  },
  tosca: {
    read: [],
    resolve: ["read"],
    functions: ["read", "resolve"],
    csar: ["resolve"],
    nodes: ["read", "resolve", "functions", "csar"],
    search: [],
    requirements: ["read", "resolve", "functions", "nodes", "search"],
    check: ["read", "resolve", "functions", "nodes"],
    write: ["read", "resolve", "functions", "nodes", "requirements"],
    compile: [
      "read",
      "resolve",
      "functions",
      "nodes",
      "requirements",
      "check",
      "write",
    ],
    types: ["read", "resolve", "functions", "check", "compile"],
    editor: ["read", "resolve", "functions", "requirements", "compile", "types"],
    show: [],
  },
};

/** Maps a package, by its name in `deno.json`, to the only modules that may import it. */
export const packageUsers: ImportTable = {
  "yaml": ["yaml"],
  "@extism/extism": ["platform"],
  "@homebridge/dbus-native": ["platform"],
  "minijinja-js": ["platform"],
  "@stricli/core": ["cli"],
  "preact": ["dashboard"],
  "hono": ["api"],
  "zod": ["agent", "api"],
  "re2js": ["tosca"],
  "fflate": ["tosca"],
  "modern-tar": ["tosca"],
  "@noble/ciphers": ["gossip"],
  "@peculiar/x509": ["trust"],
  "reflect-metadata": ["trust"],
  "ws": ["platform"],
  "diff": ["api"],
};
