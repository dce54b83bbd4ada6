/** The import of quadlets and plain units, from the files to the template and its notes. */
import { deepEqual, equal, match, ok, rejects } from "node:assert/strict";
import { parse } from "yaml";
import { importFiles } from "../../core/import/mod.ts";
import { defaultOptions, memoryImport, problemsOf } from "./samples.ts";

type Files = Readonly<Record<string, string>>;

/** Imports `paths`, by default the first file, and checks that the template is valid. */
async function imported(files: Files, paths = Object.keys(files).slice(0, 1)) {
  const result = await importFiles(memoryImport(files), paths, defaultOptions);
  deepEqual(await problemsOf(result.template), [], result.template);
  const { node_templates: nodes, inputs, policies } = parse(result.template).service_template;
  const notes = result.notes.map(({ kind, file, line, what }) => `${kind} ${file}:${line} ${what}`);
  return { ...result, nodes, inputDefinitions: inputs, policies, notes };
}

/** A quadlet whose `lines` start at line 3. */
const container = (lines = "") => `[Container]\nImage=registry.example.org/app:1\n${lines}\n`;
const service = (lines = "") => `[Service]\nExecStart=/bin/app\n${lines}\n`;

const job = container("Exec=clean\n[Service]\nType=oneshot");
const timer = "[Timer]\nOnCalendar=*-*-* 03:00\n\n[Install]\nWantedBy=timers.target\n";

Deno.test("import: a quadlet with a timer becomes a scheduled job, whichever file is named", async () => {
  const files = { "clean.container": job, "clean.timer": timer };
  for (const paths of [["clean.container"], ["clean.timer"], ["clean.timer", "clean.container"]]) {
    const { nodes, notes } = await imported(files, paths);
    deepEqual(Object.keys(nodes), ["clean"]);
    equal(nodes.clean.type, "Container");
    equal(nodes.clean.properties.schedule, "*-*-* 03:00");
    deepEqual(notes, []);
  }
});

Deno.test("import: an installed quadlet and its timer find each other across folders and names", async () => {
  const files = {
    "/etc/containers/systemd/jobs/clean.container": job.replace("Exec=", "ServiceName=tidy\nExec="),
    "/etc/systemd/system/nightly.timer": "[Timer]\nOnCalendar=daily\nUnit=tidy.service\n",
  };
  for (const path of Object.keys(files)) {
    const { properties } = (await imported(files, [path])).nodes.clean;
    deepEqual([properties.schedule, properties.replaces], ["daily", "tidy.service"]);
  }
});

Deno.test("import: a oneshot quadlet without a timer runs by hand, or once if it ran at boot", async () => {
  const byHand = await imported({ "a.container": `${job}TimeoutStartSec=2h\n` });
  const { schedule, time_limit } = byHand.nodes.a.properties;
  deepEqual([schedule, time_limit], ["by-hand", "2 h"]);
  const atBoot = await imported({ "a.container": `${job}[Install]\nWantedBy=default.target\n` });
  equal(atBoot.nodes.a.properties.schedule, "once");
});

const postgres = "[Container]\nImage=docker.io/library/postgres:${MAJOR}\n\n[Service]\n";
const versions = "EnvironmentFile=/etc/shop/versions.env\n";

Deno.test("import: a variable from a missing EnvironmentFile becomes a required input", async () => {
  const { nodes, inputs, notes } = await imported({ "db.container": postgres + versions });
  deepEqual(inputs, ["MAJOR"]);
  deepEqual(nodes.db.properties.image, {
    $concat: ["docker.io/library/postgres:", { $get_input: "MAJOR" }],
  });
  match(notes.join("\n"), /decide db.container:2 MAJOR has no value/);
  match(notes.join("\n"), /decide db.container:5 \/etc\/shop\/versions.env is not on this machine/);
});

Deno.test("import: variables of [Service] are expanded, and an EnvironmentFile wins", async () => {
  const text = `${postgres}Environment=MAJOR=16\n`;
  const assigned = await imported({ "db.container": text });
  equal(assigned.nodes.db.properties.image, "docker.io/library/postgres:16");
  deepEqual(assigned.notes, []);
  const { inputDefinitions, notes } = await imported({
    "db.container": text + versions,
    "/etc/shop/versions.env": 'MAJOR="17"\nHTTP_PROXY=proxy\n',
  });
  equal(inputDefinitions.MAJOR.default, "17");
  match(notes.join("\n"), /lost db.container:6 HTTP_PROXY is set in \[Service\]/);
});

Deno.test("import: a password from an EnvironmentFile of [Service] stays out of the template", async () => {
  const { template, notes } = await imported({
    "db.container": container(
      "Environment=DB_PASSWORD=${DB_PASSWORD}\n[Service]\nEnvironmentFile=/etc/db.env",
    ),
    "/etc/db.env": "DB_PASSWORD=correct-horse-battery\n",
  });
  ok(![template, ...notes].join().includes("correct-horse"), template);
});

Deno.test("import: dollar signs reach the container as systemd would pass them", async () => {
  const { nodes, notes } = await imported({
    "a.container": container('Exec=sh -c "echo $HOME $${HOME}" $$1 $GONE x${GONE}'),
  });
  deepEqual(nodes.a.properties.command, ["sh", "-c", "echo $HOME ${HOME}", "$$1", "x"]);
  equal(notes.length, 1);
  match(notes[0], /^decide a.container:3 GONE has no value/);
});

Deno.test("import: the volume options U and idmap reach podman", async () => {
  const { nodes, notes } = await imported({
    "app.container": container(
      "Volume=/srv/shop/data:/data:U\nVolume=/srv/shop/pages:/pages:idmap",
    ),
  });
  deepEqual(nodes.app.properties.mount_options, { "/data": ["U"], "/pages": ["idmap"] });
  deepEqual([nodes.data.properties.path, nodes.pages.properties.path], [
    "/srv/shop/data",
    "/srv/shop/pages",
  ]);
  deepEqual(notes, []);
});

Deno.test("import: Mount= resolves a .volume file, and keeps its options", async () => {
  const { nodes } = await imported({
    "app.container": container("Mount=type=volume,src=rows.volume,dst=/data,chown=true,ro"),
    "rows.volume": "",
  });
  deepEqual(nodes.app.requirements, [
    {
      directory: {
        node: "rows",
        relationship: { properties: { inside: "/data", read_only: true } },
      },
    },
  ]);
  deepEqual(nodes.app.properties.mount_options, { "/data": ["U"] });
});

Deno.test("import: a missing variable is an input in a command, a mount and a port, and is reported elsewhere", async () => {
  const lines = "Exec=${A}\nVolume=${B}:/b\nPublishPort=${C}:80\nUser=${D}\n[Service]\n";
  const { inputs, notes } = await imported({ "a.container": container(lines + versions) });
  deepEqual(inputs.toSorted(), ["A", "B", "C"]);
  match(notes.join("\n"), /lost a.container:6 D cannot be an input/);
});

Deno.test("import: Restart= is converted exactly or reported, in a quadlet and in a service", async () => {
  const cases = [
    ["always", "always", undefined],
    ["no", "no", undefined],
    ["on-failure", "on-failure", undefined],
    ["on-success", "always", /^differs/],
    ["on-abort", "on-failure", /^differs/],
    ["Always", "no", /^lost .* Restart=Always is invalid/],
    ["always\nRestart=unless-stopped", "always", /^lost .* Restart=unless-stopped is invalid/],
  ] as const;
  for (const [value, policy, note] of cases) {
    const lines = `[Service]\nRestart=${value}`;
    for (const [path, text] of [["a.container", container(lines)], ["a.service", service(lines)]]) {
      const { nodes, notes } = await imported({ [path]: text });
      equal(nodes.a.properties.restart, policy);
      equal(notes.length, note ? 1 : 0);
      if (note) match(notes[0], note);
    }
  }
});

Deno.test("import: an unknown setting in any section of any file that was read is reported", async () => {
  const quadlets = {
    "a.container": "[Container]\nImage=a.image\nPod=a.pod\nVolume=a.volume:/a\n",
    "b.container": "[Container]\nImage=b.build\n",
    "a.container.d/1.conf": "",
    "container.d/2.conf": "",
    "a.pod": "[Pod]\nNetwork=a.network\n",
    "a.network": "",
    "a.volume": "",
    "a.image": "[Image]\nImage=a/b:1\n",
    "b.build": "[Build]\nImageTag=b:1\n",
    "b.timer": timer,
  };
  const units = { "a.service": service(), "service.d/1.conf": "", "a.timer": timer };
  const sections = ["Unit", "Install", "Timer", "Container", "Pod", "Volume", "Network", "Image"];
  const cases = [
    [quadlets, ["a.container", "b.container"], [...sections, "Build", "Quadlet", "Service"]],
    [units, ["a.service"], sections],
  ] as const;
  for (const [files, paths, all] of cases) {
    const keyOf = (path: string) => `Key${Object.keys(files).indexOf(path)}`;
    const extended = Object.entries(files).map(([path, text]) => [
      path,
      text + all.map((section) => `[${section}]\n${keyOf(path)}=private\n`).join(""),
    ]);
    const { notes, template } = await imported(Object.fromEntries(extended), [...paths]);
    for (const path of Object.keys(files)) {
      for (const section of all) {
        const what = `${keyOf(path)}= in [${section}] is not supported`;
        ok(notes.some((note) => note.startsWith(`lost ${path}:`) && note.endsWith(what)), what);
      }
    }
    ok(!template.includes("=private"));
  }
});

Deno.test("import: options within a value, and values that podman ignores, are reported", async () => {
  const cases = [
    ["Secret=key,uid=5", /^lost .* uid=5 of secret "key"/],
    ["Network=proxy:interface_name=x", /^lost .* interface_name=x/],
    ["Network=pasta:-T,80", /^differs .* pasta:-T,80/],
    ["Mount=type=volume,source=v,target=/v,volume-opt=a", /^lost .* volume-opt=a/],
    ["Environment=A=one two", /^lost .* not NAME=VALUE/],
    ["Exec=grep \\d", /^lost .* invalid escape \\d/],
    ['Exec=a "" b', /^lost .* empty word/],
    ['HealthCmd=sh -c "true"', /^decide .* removes the double quote/],
    ["ReadOnly=y", /^decide .* counts as false/],
    ["LogDriver=none", /^differs .* journal/],
    ["Label=host=%H", /^lost .* specifier %H/],
    ["HealthInterval=1s", /^lost .* HealthInterval=/],
    ["StopTimeout=soon", /^lost .* StopTimeout=soon/],
  ] as const;
  for (const [line, expected] of cases) {
    const { notes } = await imported({ "a.container": container(line) });
    ok(notes.some((note) => expected.test(note) && note.includes(":3 ")), `${line}: ${notes}`);
  }
});

Deno.test("import: files that a pod does not use cause no notes, and a named unused file does", async () => {
  const { nodes, notes, template } = await imported({
    "site.pod": "[Pod]\n",
    "web.container": container("Pod=site.pod"),
    "other.container": "# Unrelated\n[Container]\nBroken\nUnknown=%H\n",
    "spare.volume": "[Volume]\n",
  }, ["site.pod", "spare.volume"]);
  deepEqual(Object.keys(nodes), ["site", "web"]);
  deepEqual(notes, ["lost spare.volume:1 spare.volume is not used by an imported container"]);
  ok(!template.includes("Unrelated"));
});

Deno.test("import: a container that joins the network of another shares a pod with it", async () => {
  const { nodes, notes } = await imported({
    "app.container": container("Network=vpn.container"),
    "vpn.container": container("PublishPort=8080:80"),
  });
  deepEqual(nodes.app.requirements, [{ pod: "vpn-pod" }]);
  deepEqual(nodes.vpn.requirements, [{ pod: "vpn-pod" }]);
  deepEqual(notes, []);
});

Deno.test("import: dependencies follow the order of the units, and never form a cycle", async () => {
  const files = {
    "a.container": container(
      "[Unit]\nWants=b.service\nBefore=b.service\nAfter=network-online.target",
    ),
    "b.container": container("[Unit]\nRequires=store.service srv.mount"),
    "c.container": container("ServiceName=store"),
  };
  const { nodes, notes } = await imported(files, Object.keys(files));
  equal(nodes.a.requirements, undefined);
  deepEqual(nodes.b.requirements, [{ dependency: "a" }, { dependency: "c" }]);
  deepEqual(notes, ['lost b.container:4 the dependency on "srv.mount", which was not imported']);
});

Deno.test("import: an instance is read from its template, and a template uses DefaultInstance", async () => {
  const files = { "web@.container": container("Exec=%i %I\n[Install]\nDefaultInstance=one") };
  deepEqual((await imported(files)).nodes["web@"].properties.command, ["one", "one"]);
  const { nodes } = await imported(files, ["web@a-b.container"]);
  deepEqual(nodes["web@a-b"].properties.command, ["a-b", "a/b"]);
});

Deno.test("import: a plain service gets drop-ins of all levels, and systemd's line syntax", async () => {
  const { nodes, notes } = await imported({
    "shop-web.service":
      '[Service]\nExecStart=/bin/app one\\\ntwo --name="a b"c \\d \\\n\nUser=www\n',
    "service.d/2.conf": "[Service]\nEnvironment=A=all B=all\n",
    "shop-.service.d/3.conf": "[Service]\nEnvironment=B=%j\nTimeoutStopSec=infinity\n",
  });
  const { command, user, environment } = nodes["shop-web"].properties;
  deepEqual(command, ["/bin/app", "one", "two", "--name=a bc", "\\d"]);
  deepEqual([user, environment], ["www", { A: "all", B: "web" }]);
  deepEqual(notes, [
    "lost shop-.service.d/3.conf:3 TimeoutStopSec=infinity: the value is not supported",
  ]);
});

Deno.test("import: a quadlet without an image, and a mix of quadlets and services, are refused", async () => {
  await rejects(imported({ "a.container": "" }), /Cannot import "a.container"/);
  const files = { "a.container": container(), "b.service": service() };
  await rejects(imported(files, Object.keys(files)), /together/);
});
