import { deepEqual, equal, match } from "node:assert/strict";
import { fakeAgent, serveInMemory } from "../../../../tests/support/fake_agent.ts";
import { problemsOf } from "../../../../tests/import/samples.ts";
import { runInMemory } from "../../../../tests/support/cli/fake_environment.ts";
import { deriveServiceName, generateTemplate } from "./adopted_template.ts";

const agent = () => fakeAgent({ services: { outputs: () => Promise.resolve({}) } });
const world = () => ({ connection: serveInMemory(agent()) });

Deno.test("adopt prints its plan, and proceeds only after confirmation", async () => {
  const asked = ["adopt", "nginx.service"];
  const refused = await runInMemory(asked, { ...world(), typed: "n\n" });
  deepEqual([refused.code, refused.stdout, refused.written.size], [0, "", 0]);
  match(
    refused.stderr,
    /^nginx.service is from package nginx, and has been running since .* as pid 87\. /,
  );
  match(refused.stderr, /2\. Reserve tcp\/80 on alpha for nginx-0\n.*\nDo it\? \[y\/N\] Nothing/s);
  for (const [typed, ...more] of [["y\n"], [undefined, "--yes"]] as const) {
    const { code, stderr, stdout, written } = await runInMemory([
      ...asked,
      ...more,
      "--name",
      "front",
    ], {
      ...world(),
      ...(typed !== undefined && { typed }),
    });
    deepEqual([code, [...written.keys()]], [0, ["front.yaml"]], stderr);
    match(stdout, /The program still runs as pid 87\. .*khutulun eject front\n$/);
  }
});

Deno.test("adopt changes nothing without a terminal, in a dry run, or if the service name is taken", async () => {
  const cases = [
    [["adopt", "nginx"], 2, /--yes/],
    [["adopt", "nginx", "--dry-run"], 0, /from package nginx/],
    [["adopt", "nginx", "--yes", "--name", "hello"], 2, /There is a service "hello" already/],
  ] as const;
  for (const [args, exit, says] of cases) {
    const { code, stderr, written } = await runInMemory(args, world());
    deepEqual([code, written.size], [exit, 0], args.join(" "));
    match(stderr, says);
  }
});

Deno.test("adopt generates a valid template for any unit name and set of ports", async () => {
  const found = { host: "h1", pid: 1, since: "2026-01-01T00:00:00Z" };
  const cases = [
    { ...found, unit: "nginx.service", ports: ["tcp/80", "udp/53", "tcp/8080"] },
    { ...found, unit: "http.service", ports: ["tcp/80"] },
    { ...found, unit: "getmail@Ann.service", ports: [] },
    { ...found, container: "Shop_1", ports: ["tcp/80"] },
  ];
  deepEqual(cases.map(deriveServiceName), ["nginx", "http", "getmail-ann", "shop-1"]);
  for (const each of cases) {
    const template = generateTemplate(each, deriveServiceName(each));
    deepEqual(await problemsOf(template), [], template);
  }
});

Deno.test("eject lists the units, directories and ports that remain on each host", async () => {
  const { code, stdout } = await runInMemory(["eject", "hello", "--dry-run"], world());
  equal(code, 0);
  equal(
    stdout,
    `Host "alpha" would keep these resources, no longer managed by Khutulun:
  unit       khutulun.hello.web-0.service
  directory  /srv/hello
  port       tcp/8080, free for other services
`,
  );
});
