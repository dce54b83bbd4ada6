/** An ordinary compose project in a confined namespace, with quotas, and as other roles see it. */
import { deepEqual, doesNotMatch, equal, match, notEqual, ok } from "node:assert/strict";
import { rootIdOf } from "../../core/agent/services/users/id_ranges.ts";
import { writeText } from "../laws/sim/disk.ts";
import { ComposeHost } from "../support/cli/compose_host.ts";

const as = (role, namespaces?) => ({ caller: { role, name: role, from: "10.0.0.9", namespaces } });
const deployer = as("deployer", ["team"]);
const mountsWithShare = "20 1 8:1 / / rw - ext4 /dev/sda1 rw\n" +
  "30 20 0:30 / /mnt/crm rw - nfs4 nas:/share rw\n";

function withTeam(options, test) {
  return ComposeHost.with(async (it) => {
    await it.succeed(`namespace confine team ${options}`);
    const deploy = (name, ...lines) => {
      it.files["compose.yaml"] = [
        "services:",
        "  web:",
        "    image: nginx:1",
        ...lines.map((each) => `    ${each}`),
      ].join("\n");
      return it.run(
        `service deploy ${name} compose.yaml`,
        name.startsWith("team/") ? deployer : {},
      );
    };
    const file = (pattern) =>
      Object.entries(it.host.files()).find(([path]) => pattern.test(path))?.[1];
    await test(it, deploy, file);
  });
}

Deno.test("common settings deploy unchanged, in the service's own user namespace and the namespace's slice", () =>
  withTeam("--ports 8000-8099", async (it, deploy, file) => {
    it.files[".env"] = "GITHUB_TOKEN_RO=tiger-lily\nDB_PASSWORD=water-lily\n";
    const { code } = await deploy(
      "team/one",
      "ports: [8080:80, '127.0.0.1:8081:81']",
      "volumes: [./uploads:/uploads, /etc/localtime:/etc/localtime:ro]",
      ...[
        "user: '33'",
        "init: true",
        "tmpfs: [/tmp]",
        "shm_size: 128m",
        "cap_add: [CHOWN]",
        "labels: { a: b }",
        "env_file: .env",
      ],
    );
    equal(code, 0, it.output);
    await deploy("team/two");
    const [one, two] = ["one", "two"].map((name) =>
      file(new RegExp(`^/etc/.*team.${name}.web-0.(container|service)$`))
    );
    const rootOf = (unit) => Number(/--uidmap=0:(\d+):65536/.exec(unit)[1]);
    ok(rootOf(one) > 2 ** 31);
    notEqual(rootOf(one), rootOf(two));
    match(one, /^Slice=system-khutulun.team.slice$/m);
    doesNotMatch(one, /\/srv|NET_RAW|--env=GITHUB/);
    equal(file(/one.web-0\/values.env$/), 'DB_PASSWORD="water-lily"\n');
    equal(file(/one.web-0\/.values.list$/), "GITHUB_TOKEN_RO=tiger-lily\n");
  }));

Deno.test("each forbidden setting gets one error at its line", () =>
  withTeam("--ports 8000-8099", async (it, deploy) => {
    const forbidden = [
      "privileged: true",
      "pid: host",
      "cap_add: [SYS_ADMIN]",
      "ports: [80:80]",
      "devices: [/dev/sda]",
      "userns_mode: host",
    ];
    const mounts = [
      "- /var/run/docker.sock:/var/run/docker.sock",
      "- /home/data:/data",
      "- /etc:/host",
    ];
    const { code, stderr } = await deploy(
      "team/bad",
      "init: true",
      ...forbidden,
      "volumes:",
      ...mounts,
    );
    equal(code, 3, it.output);
    const lines = [...stderr.matchAll(/^(?:compose.yaml:(\d+))?.*PLAN_CONFINED/gm)].map((
      [, line],
    ) => Number(line));
    deepEqual(lines.sort((a, b) => a - b), [5, 6, 7, 8, 9, 10, 12, 13, 14], stderr);
    deepEqual(it.pids(), {});
  }));

Deno.test("a shared volume needs a grant, and stays in the closed folder of its service", () =>
  ComposeHost.with(
    async (it) => {
      const { disk } = it.host.machine;
      writeText(disk, "/proc/self/mountinfo", mountsWithShare);
      const deploy = (share, namespace = "team") => {
        it.files["compose.yaml"] =
          "services: { web: { image: nginx, volumes: [files:/files] } }\n" +
          `volumes:\n  files:\n    x-khutulun: { share: ${share} }\n`;
        return it.run(
          `service deploy ${namespace}/crm compose.yaml`,
          namespace === "team" ? deployer : {},
        );
      };
      await it.succeed("namespace confine team");
      const { stderr } = await deploy("/mnt/crm");
      deepEqual(
        stderr.match(/^.*PLAN_CONFINED/gm),
        ["compose.yaml:4:5: files: PLAN_CONFINED"],
        stderr,
      );
      match(stderr, /namespace confine\s+--share/);

      match(
        (await it.run("namespace confine team --share /state/files")).stderr,
        /cluster's state/,
      );
      match((await it.run("namespace confine team --share mnt/crm")).stderr, /absolute path/);
      match((await it.succeed("namespace confine team --share /mnt/cmr")).stderr, /not on a share/);
      match((await deploy("/mnt/crm")).stderr, /must be at\s+\/mnt\/cmr\/team.crm\/NAME/);
      const granted = await it.succeed("namespace confine team --share /mnt/crm/");
      match(granted.stdout, /Shares: +\/mnt\/crm\n/);
      equal(granted.stderr, "");
      match((await deploy("/mnt/crm/other.crm/files")).stderr, /PLAN_CONFINED/);

      // Another host has created the volume, and has lost its power before it set the owners.
      disk.makeDirectory("/mnt/crm/team.crm/files", 0o755, true);
      equal((await deploy("/mnt/crm")).code, 0, it.output);
      const [folder, volume] = ["", "/files"].map((each) => disk.stat(`/mnt/crm/team.crm${each}`));
      deepEqual([folder.uid, folder.mode], [0, 0o710]);
      equal(volume.uid, rootIdOf(folder.gid));

      // The share has the service's name, which a later deploy must not take for the service's folder.
      for (const namespace of ["team", "open", "open"]) {
        equal((await deploy("/mnt/crm", namespace)).code, 0, it.output);
      }
      deepEqual(disk.list("/mnt/crm").sort(), ["open.crm", "team.crm"]);
      match((await it.run("namespace confine team")).stderr, /team\/crm: .*"path"/);
    },
  ));

Deno.test("a quota refuses growth and names the holders, and its slice follows the namespace", () =>
  withTeam("--memory 1GiB --cpus 1.5 --tasks 3", async (it, deploy, file) => {
    equal((await deploy("team/big", "mem_reservation: 800m")).code, 0, it.output);
    match(
      file(/team.slice$/),
      /MemoryMax=1073741824\nMemorySwapMax=0\nCPUQuota=150%\nTasksMax=3\n/,
    );
    match(
      (await deploy("team/more", "mem_reservation: 300m")).stderr,
      /PLAN_QUOTA[^]*memory quota[^]*big \(8\d\d/,
    );
    match((await deploy("team/more", "scale: 3")).stderr, /task quota/);
    match(
      (await it.succeed("namespace show team", deployer)).stdout,
      /Task quota: +3 \(1 reserved\)/,
    );

    await it.succeed("namespace confine team --memory 512MiB");
    await it.host.clock.advance(5_000);
    match(file(/team.slice$/), /MemoryMax=536870912/);
    equal((await deploy("team/big", "mem_reservation: 700m")).code, 0, it.output);
    match(file(/team.slice$/), /MemoryMax=536870912\nMemorySwapMax=0\n$/);
    await it.succeed("service delete team/big");
    equal(file(/team.slice$/), undefined);
  }));

Deno.test("a confined service pulls an image that another namespace has already pulled", () =>
  withTeam("--ports 8000", async (it, deploy) => {
    await deploy("other/web");
    doesNotMatch(
      (await it.succeed("service plan other/second compose.yaml")).stdout,
      /podman pull/,
    );
    match((await it.succeed("service plan team/web compose.yaml")).stdout, /podman pull/);
    await deploy("team/web");
    doesNotMatch((await it.succeed("service restart team/web --dry-run")).stdout, /podman pull/);
  }));

Deno.test("overlapping grants get a warning", () =>
  withTeam("--ports 8000-8099 --backup-to /b --certificate-name shop.example.org", async (it) => {
    const { stderr } = await it.succeed(
      "namespace confine blog --ports 8050-8150 --backup-to /b --certificate-name *.example.org",
    );
    match(stderr, /namespace "team"[^]*ports 8050-8099, a backup place,\s+shop.example.org/);
    equal((await it.succeed("namespace confine blog --ports 8100-8150")).stderr, "");
  }));

Deno.test("only roles that may deploy see values from env files", () =>
  withTeam("--ports 8000", async (it, deploy) => {
    for (const version of [1, 2]) {
      Object.assign(it.files, {
        ".env": `COLOUR=hush-${version}\n`,
        "web.env": `HOOK=https://example.org/hush-${version}\n`,
      });
      equal(
        (await deploy("team/web", "env_file: web.env", "command: [paint, '${COLOUR}']")).code,
        0,
        it.output,
      );
    }
    const commands = [
      ...[
        "service show",
        "service history",
        "service plan",
        "service output",
        "why",
        "event list",
        "instance list",
        "template show",
        "service restart",
      ]
        .map((each) => `${each} web -n team -o json`),
      ...[
        "service script team/web",
        "why web/web-0 -n team -o json",
        "cluster status -o json",
        "template list -o json",
      ],
    ];
    for (const role of ["viewer", "operator", "reader"]) {
      for (const command of commands) {
        const { stdout, stderr } = await it.run(command, as(role));
        doesNotMatch(stdout + stderr, /hush-|CLI_USAGE/, `${role}: ${command}\n${stdout}${stderr}`);
      }
    }
    match((await it.succeed("service script team/web", deployer)).stdout, /hush-2/);
    await deploy("team/plain");
    await it.succeed("service script team/plain", as("reader"));
  }));

Deno.test("the name of a node stands for its replicas, and a one-off container has neither ports nor names", () =>
  withTeam("--ports 8000", async (it, deploy) => {
    await deploy("team/web", "scale: 2", "ports: ['80']", "environment: { WORD: hello }");
    const before = it.pids();
    await it.succeed("service restart team/web web");
    equal(Object.values(it.pids()).filter((pid) => !Object.values(before).includes(pid)).length, 2);

    const ref = { namespace: "team", service: "web" };
    const { services } = it.agent.handlers;
    deepEqual(
      (await it.host.clock.run(services.logs(ref, "web", {}))).map(({ instance }) => instance),
      ["web-0", "web-1"],
    );
    const { argv, env } = await it.host.clock.run(
      services.exec(ref, "web", ["echo", "it's"], { oneOff: true }),
    );
    match(env.SCRIPT, /--network=.*--uidmap=.* 'echo' 'it'\\''s' /);
    doesNotMatch(env.SCRIPT + argv.join(" "), /--publish|--network-alias|:ip=|hello/);
    equal(env.VARIABLES, "WORD=hello\n");
    ok(argv.includes("--property=Slice=system-khutulun.team.slice"));
  }));

Deno.test("a confinement restarts nothing, and a running container enters the slice at its next start", () =>
  withTeam("--ports 8000", async (it, deploy, file) => {
    await deploy("late/web", "x-khutulun: { user_namespace: true }");
    const before = it.pids();
    await it.succeed("namespace confine late");
    await it.host.clock.advance(60_000);
    doesNotMatch((await it.succeed("service plan late/web")).stdout, /systemd/);
    deepEqual([it.pids(), Object.keys(before)], [before, ["web-0"]]);
    doesNotMatch(file(/late.web.web-0.container$/), /Slice=/);
    await it.succeed("service restart late/web");
    match(file(/late.web.web-0.container$/), /Slice=system-khutulun.late.slice/);
  }));

Deno.test("a confined namespace explains why it refuses a registry without a dot", async () => {
  await ComposeHost.with(async (it) => {
    it.files["compose.yaml"] = 'services: { web: { image: "h4:5000/base:1" } }\n';
    await it.succeed("namespace confine team");
    match((await it.run("service deploy team/crm compose.yaml")).stderr, /needs\s+a\s+dot/);
  });
});
