/** The client works on a system like macOS: the bundle of the npm package runs without /proc, libc's functions, systemd and any program but stty. */
import { equal, match, ok } from "node:assert/strict";
import { eventually } from "../../support/eventually.ts";
import { testWith } from "../../support/needs.ts";
import { RealCluster } from "../../support/system/real_cluster.ts";
import { runInTerminal } from "../../support/system/scripted_terminal.ts";

const preload = `Object.defineProperty(Deno, "build", { value: { ...Deno.build, os: "darwin" } });
Object.defineProperty(Deno, "dlopen", { value: () => { throw new Error("There is no libc.so.6"); } });`;
// Deno's own Linux build needs /proc/self/exe.
const withholding =
  'for each in /proc /sys /run; do mount -t tmpfs none $each; done; mkdir /proc/self; ln -s "$1" /proc/self/exe; PATH=$0/bin; export PATH; exec "$@"';
const template = `tosca_definitions_version: tosca_2_0
imports: [{ profile: "org.khutulun:1.1" }]
service_template:
  node_templates:
    http: { type: Port }
    web:
      type: Process
      properties: { auto_environment: true, command: [python3, -um, http.server, -b, 127.0.0.1, "{{PORT}}", -d, { $get_artifact: [SELF, pages] }] }
      artifacts: { pages: { type: Folder, file: pages } }
      requirements: [{ port: http }]
`;

testWith(
  ["root"],
  "remote commands need nothing of Linux, and agent commands give one error",
  () =>
    RealCluster.with(["alpha"], async (cluster) => {
      const alpha = cluster.of("alpha");
      const home = `${alpha.directory}/laptop`;
      Deno.mkdirSync(`${home}/bin`, { recursive: true });
      Deno.symlinkSync("/bin/stty", `${home}/bin/stty`);
      const script = await alpha.write("preload.js", preload);
      // Inserts the option after "deno run".
      const through = [
        "unshare",
        "--mount",
        "/bin/sh",
        "-ec",
        `deno=$1; shift 2; set -- "$deno" run --preload ${script} "$@"; ${withholding}`,
        home,
      ];
      const env = {
        XDG_CONFIG_HOME: home,
        XDG_CACHE_HOME: home,
        KHUTULUN_ROOT: "",
        SSH_CONNECTION: "10.0.0.1 1 127.0.0.1 22",
      };
      const run = (line, during?) => alpha.run(line.split(" "), { through, env, during });
      const succeed = async (line) => {
        const { code, stdout, stderr } = await run(line);
        equal(code, 0, `${line}: ${stderr}`);
        return stdout;
      };

      for (const line of ["seed", "install", "uninstall", "demo", "service list"]) {
        const { code, stderr } = await run(line);
        equal(code, 2, `${line}: ${stderr}`);
        equal(stderr.match(/The agent runs only on Linux/g).length, 1, stderr);
      }
      await alpha.must("context", "create", "laptop", "--to", `${home}/laptop.json`);
      await succeed(`context add ${home}/laptop.json`);
      await succeed("context use laptop");
      await alpha.write("site/pages/index.html", "hello");
      await succeed(`service deploy site ${await alpha.write("site/service.yaml", template)}`);
      match(
        await succeed(
          `import ${await alpha.write(
            "app/compose.yaml",
            "services: { web: { image: 'nginx:1' } }",
          )} --to -`,
        ),
        /nginx:1/,
      );
      let port;
      await eventually(async () =>
        Boolean(port = /port (\d+)/.exec(await succeed("service logs site web"))?.[1])
      );

      match((await run("service forward site web 22")).stderr, /has not reserved that port/);
      const pages = [];
      for (const line of [`service forward site web 0:${port}`, "dashboard --no-open"]) {
        await run(line, async (child, output) => {
          let hasExited = false;
          child.status.then(() => hasExited = true);
          try {
            await eventually(() => hasExited || output().stdout.endsWith("\n"));
            match(output().stdout, /127.0.0.1:\d+/, JSON.stringify(output()));
            pages.push(
              await (await fetch(`http://${/127.0.0.1:\d+/.exec(output().stdout)[0]}/`))
                .text(),
            );
          } finally {
            if (!hasExited) child.kill("SIGINT");
          }
        });
      }
      equal(pages[0], "hello");
      match(pages[1], /dashboard/);

      const { code, restored, said } = await runInTerminal({
        argv: [
          ...through,
          ...alpha.argvOf([
            "service",
            "exec",
            "-it",
            "site",
            "web",
            "--",
            "sh",
            "-c",
            "trap 'exit 7' INT; echo ready; read x",
          ]),
        ],
        env: { ...alpha.environment, ...env },
        script: ["wait ready", "type \\x03"],
      });
      equal(code, 7, said);
      ok(restored);
    }),
);
