/** Tests the build of a SourceFolder on a host without systemd, whose agent is root and has no service users. */
import { deepEqual, doesNotMatch, equal, match } from "node:assert/strict";
import { eventually } from "../../support/eventually.ts";
import { testWith } from "../../support/needs.ts";
import { RealAgent } from "../../support/system/real_agent.ts";

function template(properties) {
  return `tosca_definitions_version: tosca_2_0
imports: [ { profile: org.khutulun:1.1 } ]
service_template:
  node_templates:
    app:
      type: Process
      artifacts:
        code: { type: SourceFolder, file: app, properties: ${JSON.stringify(properties)} }
      properties: { command: [ sleep, "1000" ] }
`;
}

function test(name, work) {
  testWith(["root", "setpriv"], name, () =>
    RealAgent.withRunning(async (agent) => {
      await Deno.chmod(agent.directory, 0o755);
      await agent.write("shop/app/lock", "one\n");
      const deploy = async (properties) => {
        const path = await agent.write("shop/service.yaml", template(properties));
        return agent.run(["service", "deploy", "shop", path, "--min-uptime", "0s"]);
      };
      const mustDeploy = async (properties) => {
        const { code, stderr } = await deploy(properties);
        equal(code, 0, stderr);
      };
      const exec = async (line) =>
        (await agent.must("service", "exec", "shop", "app-0", "--", "sh", "-ec", line)).trim();
      await work({ agent, deploy, mustDeploy, exec });
    }));
}

test("a build never runs as root, leaves no process, and cannot keep a setuid bit", async ({ agent, exec, mustDeploy }) => {
  await mustDeploy({
    install: "id -u > installer; cp /bin/true tool; chmod 6777 tool",
    build:
      "id -u > builder; grep NoNewPrivs /proc/self/status > status; sleep 987 &\nexport PATH=/opt",
  });
  deepEqual(
    (await exec("cat installer builder; cut -f 2 status; stat -c '%u %a' . tool")).split("\n"),
    [
      "65534",
      "65534",
      "1",
      "0 555",
      "0 555",
    ],
  );
  await eventually(() => !agent.processes().some(({ command }) => command.includes("987")));
  await agent.must("service", "delete", "shop");
  doesNotMatch(agent.serviceFiles().join("\n"), /shop/);
});

test("the source replaces a link of the dependencies, also when the release is loaded", async ({ agent, exec, mustDeploy }) => {
  const outside = await agent.write("outside/page", "untouched");
  await agent.write("shop/app/static/page", "one");
  await agent.write("shop/app/odd name\n-x", "odd");
  const properties = {
    install:
      `ln -s '${agent.directory}/outside' static; ln -s '${outside}' lock; mkdir empty; date +%N > installed`,
  };
  const describe = () =>
    exec("find . -printf '%y %m %p\\n' | sort; cat installed static/page lock odd*");
  await mustDeploy(properties);
  const first = await describe();
  match(first, /^d 555 \.\/empty$/m);
  match(first, /\noneone\nodd$/);
  await agent.write("shop/app/static/page", "two");
  await mustDeploy({ install: "true" });
  await mustDeploy({ install: "true # and forget the last dependencies" });
  const { stderr, stdout } = await agent.run(["service", "rollback", "shop", "--to", "1"]);
  doesNotMatch(stdout + stderr, /^build /m);
  equal(await describe(), first);
  equal(await Deno.readTextFile(outside), "untouched");
});

test("a host that has lost its folders takes the dependencies from the store", async ({ agent, exec, mustDeploy }) => {
  const properties = { install: "date +%N > installed", install_inputs: ["lock"] };
  await mustDeploy(properties);
  const installed = await exec("cat installed");
  await mustDeploy({ install: "true" });
  await mustDeploy({ install: "true # and forget the last dependencies" });
  await agent.write("shop/app/new", "");
  await mustDeploy(properties);
  equal(await exec("cat installed new"), installed);
  match(await agent.must("service", "logs", "shop", "--build"), /dependencies are reused/);
});

test("a result that would fail later is refused with its cause", async ({ deploy, exec, mustDeploy }) => {
  await mustDeploy({});
  for (
    const [properties, cause] of [
      [
        { install: "true", install_inputs: ["missing"] },
        /has no "missing", which install_inputs names/,
      ],
      [{ build: 'ln -s "$HOME/python" python' }, /the link "python" into HOME/],
      [{ build: "mkfifo pipe" }, /"pipe", which is a socket, a pipe or a device/],
      [{ build: "echo oops; false; echo unreached" }, /oops\s+The command failed with exit code 1/],
    ]
  ) {
    const { code, stderr } = await deploy(properties);
    equal(code, 1);
    match(stderr, cause);
    await eventually(async () => await exec("ls").catch(() => "") === "lock");
  }
});

test("a command runs in the folder of its replica while an update is held, and needs a built folder", async ({ agent, deploy }) => {
  equal((await deploy({ build: "false" })).code, 1);
  const cat = (id) => agent.run(["service", "exec", "shop", id, "--", "cat", "lock"]);
  const { stderr } = await cat("app-0");
  match(stderr, /its folder is not built on the host yet/);
  doesNotMatch(stderr, /Report it/);
  const path = await agent.write(
    "shop/service.yaml",
    `${
      template({})
    }  policies: [ two: { type: Redundancy, targets: [app], properties: { min: 2, max: 2 } } ]\n`,
  );
  await agent.must("service", "deploy", "shop", path, "--min-uptime", "0s");
  await agent.write("shop/app/lock", "two\n");
  await agent.must("service", "deploy", "shop", path, "--min-uptime", "0s", "--hold");
  deepEqual([(await cat("app-0")).stdout, (await cat("app-1")).stdout], ["two\n", "one\n"]);
});

test("a job keeps the old source until the migration of the new source has succeeded", async ({ agent }) => {
  const path = await agent.write(
    "shop/service.yaml",
    `${template({})}      requirements: [ dependency: migrate ]
    migrate: { copy: app, properties: { command: [ grep, one, lock ], schedule: once }, requirements: [] }
    clean: { copy: app, properties: { command: [ cat, lock ], schedule: by-hand } }
`,
  );
  await agent.must("service", "deploy", "shop", path, "--min-uptime", "0s");
  await agent.write("shop/app/lock", "two\n");
  equal((await agent.run(["service", "deploy", "shop", path, "--no-rollback"])).code, 1);
  const cat = (node) =>
    agent.must("service", "exec", "--one-off", "shop", node, "--", "cat", "lock");
  deepEqual([await cat("migrate"), await cat("clean"), await cat("app")], [
    "two\n",
    "one\n",
    "one\n",
  ]);
});
