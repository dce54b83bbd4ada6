import { deepEqual } from "node:assert/strict";
import { parse } from "yaml";
import { importFiles } from "../../core/import/mod.ts";
import { dockerDefaults, lowPorts } from "./convert.ts";
import { defaultOptions, imported, memoryImport, problemsOf } from "./samples.ts";

const names = ["user", "sandbox", "allow_new_privileges", "podman_arguments"];

/** Imports one file, and returns the properties that determine privileges, for each node that has any. */
async function privilegesOf(path: string, text: string) {
  const { template } = await importFiles(memoryImport({ [path]: text }), [path], defaultOptions);
  deepEqual(await problemsOf(template), [], template);
  const { imports, service_template: { node_templates: nodes } } = parse(template);
  deepEqual(imports, [{ profile: "org.khutulun:1.1" }]);
  return Object.values<{ type: string; properties?: object }>(nodes).flatMap(
    ({ type, properties }) => {
      const found = Object.entries(properties ?? {}).filter(([name]) => names.includes(name));
      return found.length > 0 ? [{ type, ...Object.fromEntries(found) }] : [];
    },
  );
}

Deno.test("import: a container may gain privileges unless its file forbids that", async () => {
  const compose = (options: string) =>
    privilegesOf("compose.yaml", `services: { web: { image: a/b, security_opt: [${options}] } }`);
  const type = "Container";
  deepEqual(await compose(""), [{
    type,
    allow_new_privileges: true,
    podman_arguments: dockerDefaults,
  }]);
  deepEqual(await compose("no-new-privileges"), [{ type, podman_arguments: dockerDefaults }]);
  deepEqual(await compose('"label=disable", "no-new-privileges:true"'), [
    { type, podman_arguments: ["--security-opt", "label=disable", ...dockerDefaults] },
  ]);
  deepEqual(
    await privilegesOf("web.container", "[Container]\nImage=a/b\nNoNewPrivileges=true\n"),
    [],
  );
});

Deno.test("import: a pod allows new privileges if one of its containers does", async () => {
  const text = `services:
  web: { image: a/b, security_opt: [no-new-privileges] }
  helper: { image: a/c, network_mode: "service:web" }`;
  deepEqual(await privilegesOf("compose.yaml", text), [
    { type: "Pod", allow_new_privileges: true, podman_arguments: [lowPorts] },
    { type: "Container", podman_arguments: ["--pids-limit=-1"] },
    { type: "Container", allow_new_privileges: true, podman_arguments: ["--pids-limit=-1"] },
  ]);
});

Deno.test("import: a unit keeps its user, and gets no sandbox", async () => {
  const unit = (line: string, path = "web.service") =>
    privilegesOf(path, `[Service]\nExecStart=/bin/web\n${line}\n`);
  const type = "Process";
  deepEqual(await unit(""), [{ type, user: "root" }]);
  deepEqual(await unit("User=root"), [{ type, user: "root" }]);
  deepEqual(await unit("User=www-data"), [{ type, user: "www-data", sandbox: false }]);
  deepEqual(await unit("DynamicUser=yes"), [{ type, sandbox: false }]);
  deepEqual(await unit("", ".config/systemd/user/web.service"), [{ type, sandbox: false }]);
});

Deno.test("import: an input that is named like a password is secret, unless its default is too short to hide", async () => {
  const text =
    "services: { web: { image: a/b, command: ['${DB_PASSWORD}', '${API_TOKEN:-test}', '${TAG}'] } }";
  const { template } = await importFiles(
    memoryImport({ "compose.yaml": text }),
    ["compose.yaml"],
    defaultOptions,
  );
  deepEqual(await problemsOf(template), [], template);
  const { inputs } = parse(template).service_template;
  const marks = ["DB_PASSWORD", "API_TOKEN", "TAG"].map((name) =>
    inputs[name].metadata?.["khutulun.secret"]
  );
  deepEqual(marks, [true, false, undefined]);
});

Deno.test("import: a compose service gets Docker's default capabilities, unless it drops them", async () => {
  const cases = {
    "user: nobody": "[AUDIT_WRITE, MKNOD, NET_RAW]",
    "cap_add: [NET_ADMIN], cap_drop: [cap_net_raw]": "[NET_ADMIN, AUDIT_WRITE, MKNOD]",
    "cap_drop: [ALL]": undefined,
    "privileged: true": undefined,
  };
  for (const [settings, expected] of Object.entries(cases)) {
    const text = `services: { web: { image: example.org/web:1, ${settings} } }`;
    const { template } = await imported({ "shop/compose.yaml": text });
    deepEqual(/add_capabilities: (.*)/.exec(template)?.[1], expected, settings);
  }
});
