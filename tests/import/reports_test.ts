/** Compose projects from bug reports. The first line of each `compose.yaml` states the expected result. */
import { deepEqual, equal, ok } from "node:assert/strict";
import { convert, type Converted, dockerDefaults, evaluate } from "./convert.ts";
import { samplesIn } from "./samples.ts";

type Check = (result: Converted, property: (node: string, name: string) => unknown) => void;

const directory = (node: string, properties: object) => ({
  directory: { node, relationship: { properties } },
});

const checks: Readonly<Record<string, Check>> = {
  "check-needs-shell": ({ policy }) => {
    deepEqual(policy["one-answers"].command, [
      "/bin/sh",
      "-c",
      "http_proxy='' wget -qO- localhost || exit 1",
    ]);
    deepEqual(policy["two-answers"].command, ["/bin/sh", "-c", "exit 0"]);
  },
  "compose-settings": ({ project, node }, property) => {
    equal(project, "shop");
    deepEqual([node.worker.type, node.worker.count], ["Container", undefined]);
    ok(node.web.requirements!.some(({ port }) => port === "https"));
    equal(property("https", "port"), 443);
  },
  "ends-by-itself": ({ node }, property) => {
    deepEqual([property("prepare", "restart"), property("prepare", "may_exit")], ["no", true]);
    deepEqual([property("app", "restart"), property("app", "may_exit")], ["always", undefined]);
    ok(node.app.requirements!.some(({ dependency }) => dependency === "prepare"));
  },
  "env-file-empty": ({ notes, node }) => {
    deepEqual([notes, node.app.properties.environment, node.app.artifacts], [
      [],
      undefined,
      undefined,
    ]);
  },
  "env-file-forms": (_, property) => {
    deepEqual(property("one", "environment"), { HOST: "db", URL: "pg://db/shop" });
    deepEqual(property("two", "environment"), { HASH: "$2a$10$abcdef", QUOTED: '"x"' });
  },
  "env-file-order": (_, property) => deepEqual(property("app", "environment"), { MODE: "live" }),
  "env-quoting": (_, property) => {
    deepEqual(property("app", "environment"), {
      COLOUR: "#336699",
      PATTERN: "^\\d+$",
      HASH: "a$b",
      NAME: "it's",
    });
  },
  "extended-env-file": (_, property) =>
    deepEqual(property("app", "environment"), { A: "1", B: "1" }),
  "image-prefix": (_, property) => {
    deepEqual(["web", "worker", "cache", "mail"].map((name) => property(name, "image")), [
      "docker.io/example/app:1",
      "docker.io/example/app:1",
      "docker.io/library/redis:7",
      "registry.example.org/mail:1",
    ]);
  },
  "included-env": (_, property) => equal(property("db", "image"), "docker.io/library/postgres:17"),
  "single-files": ({ nodes, noteKeys }, property) => {
    deepEqual(property("app", "files"), {
      "/app/settings.json": "settings",
      "/etc/app.yml": "/opt/shop/app.yml",
    });
    deepEqual([noteKeys, nodes.Directory], [["differs read-only-file"], undefined]);
  },
  "unset-and-default": ({ node, inputDefinitions }, property) => {
    deepEqual([property("web", "environment"), property("worker", "environment")], [
      undefined,
      undefined,
    ]);
    deepEqual(node.web.requirements!.find(({ port }) => port), {
      port: { node: "http", relationship: { properties: { inside: 3000 } } },
    });
    deepEqual([property("http", "port"), inputDefinitions], [8080, {}]);
  },
  "variable-as-words": ({ node }) => {
    deepEqual(node.app.properties.command, ["serve", "--workers", "4", "--quiet"]);
  },
  "variable-in-env": ({ node }, property) => {
    deepEqual(property("app", "environment"), { URL: "https://shop.example.org/" });
    deepEqual(node.app.requirements!.filter((each) => each.directory), [
      directory("data", { inside: "/data" }),
    ]);
    equal(property("data", "path"), "/srv/shop/data");
  },
  "variable-in-network": ({ noteKeys }, property) => {
    deepEqual([property("web", "aliases"), property("back", "subnet")], [
      ["shop.test", "home-web-1"],
      "172.29.1.0/24",
    ]);
    deepEqual(property("web", "podman_arguments"), ["--ip", "172.29.1.10", ...dockerDefaults]);
    deepEqual(noteKeys.filter((key) => key.startsWith("lost")), []);
  },
  "variable-in-option": ({ node }, property) => {
    deepEqual(property("app", "podman_arguments"), ["--read-only", ...dockerDefaults]);
    deepEqual(node.app.requirements!.filter((each) => each.directory), [
      directory("pages", { inside: "/pages", read_only: true }),
      directory("data", { inside: "/data" }),
    ]);
    equal(property("data", "path"), "/srv/home/data");
  },
};

for (const [name, sample] of samplesIn("reports")) {
  if (!(`${name}/compose.yaml` in sample)) continue;
  Deno.test(`import: the reported project ${name} gives its expected result`, async () => {
    const files = Object.entries(sample).map(([path, text]) => [path.slice(name.length + 1), text]);
    // A direct deployment does not allow missing values, and must give the same template.
    const result = await convert(Object.fromEntries(files), { allowMissing: false });
    equal((await convert(Object.fromEntries(files), {})).template, result.template);
    checks[name](
      result,
      (node, property) => evaluate(result, result.node[node].properties[property]),
    );
  });
}
