/** Compares the import's resolved model of quadlets with the podman commands that podman's own generator writes. */
import { deepStrictEqual, ok } from "node:assert/strict";
import * as fc from "fast-check";
import { parentOf } from "../../../core/base/mod.ts";
import { testWith } from "../../support/needs.ts";
import { testSize } from "../../support/test_size.ts";
import { environmentFile, fileVariables, type Folder, folders } from "./quadlet/folders.ts";
import { runGenerator } from "./quadlet/generator.ts";
import { modelCommands, networkText } from "./quadlet/model_commands.ts";
import { type Command, parseCommand } from "./quadlet/podman_command.ts";

/** Writes the files to a temporary quadlet folder, and returns the results of the generator and of the import. */
async function resolveBothWays(files: Folder) {
  const temporary = await Deno.makeTempDir();
  const folder = `${temporary}/containers/systemd`;
  try {
    for (const [path, text] of Object.entries(files)) {
      Deno.mkdirSync(parentOf(`${folder}/${path}`), { recursive: true });
      Deno.writeTextFileSync(`${folder}/${path}`, text.replaceAll("@FOLDER@", folder));
    }
    const containers = Object.keys(files).filter((path) => path.endsWith(".container"));
    const theirs = await runGenerator(folder, fileVariables);
    return { theirs, ours: await modelCommands(containers.map((path) => `${folder}/${path}`)) };
  } finally {
    await Deno.remove(temporary, { recursive: true });
  }
}

/** The options with which the generator connects podman to systemd. Khutulun's own units have equivalents. */
const supervisionOptions = ["--cidfile", "--replace", "--rm", "--sdnotify", "-d", "--ignore"]
  .concat(["--infra-conmon-pidfile", "--pod-id-file", "--exit-policy", "--infra-name"]);

/** Removes the generator's fixed options, and moves addresses and aliases into each named network, as the model does. */
function expectedOf(words: readonly string[]): Command {
  const command = parseCommand(words);
  for (const option of supervisionOptions) delete command[option];
  if (command["--cgroups"]?.[0] === "split") delete command["--cgroups"];
  const networks = command["--network"]?.filter((name) =>
    !/^(host|none|container:.*|ns:.*)$/.test(name)
  );
  if (!networks?.length) {
    // Without a named network, there is no DNS in which the name would appear.
    delete command["--name"];
    return command;
  }
  const shared = [["--ip", "ip"], ["--ip6", "ip6"], ["--network-alias", "alias"]].flatMap(
    ([option, name]) => {
      const values = command[option] ?? [];
      delete command[option];
      return values.map((value) => `${name}=${value}`);
    },
  );
  command["--network"] = networks.map((network) => {
    const [, name, options] = /^([^:]*)(?::(.*))?$/.exec(network)!;
    return networkText(name, [...options?.split(",") ?? [], ...shared]);
  });
  return command;
}

/** Asserts that all containers, and their pods, networks and volumes, agree. Returns the number of containers. */
async function assertAgreement(files: Folder): Promise<number> {
  const { theirs: { commands, log }, ours } = await resolveBothWays(files);
  const commandOf = (file: string, skipped: number) => {
    ok(commands.has(file), `The generator refused ${file}:\n${log}`);
    return commands.get(file)!.slice(skipped);
  };
  const podOf = (name: string) => expectedOf(commandOf(`${name}.pod`, 2));
  for (const [name, words] of ours.containers) {
    const generated = commandOf(`${name}.container`, 1);
    const expected = expectedOf(generated);
    const pod = parseCommand(generated)["--pod-id-file"]?.[0].replace(
      /^\/run\/(.*)-pod\.pod-id$/,
      "$1",
    );
    if (pod) {
      expected["--pod"] = [pod];
      const volumes = [...podOf(pod)["--volume"] ?? [], ...expected["--volume"] ?? []];
      if (volumes.length > 0) expected["--volume"] = volumes.sort();
    }
    const joined = expected["--network"]?.[0].match(/^container:systemd-(.*)$/);
    if (joined) expected["--network"] = [`service:${joined[1]}`];
    deepStrictEqual(parseCommand(words), expected);
  }
  for (const [name, words] of ours.pods) {
    const { "--volume": _mountedByContainers, ...expected } = podOf(name);
    deepStrictEqual(parseCommand(words), expected);
  }
  const created = [...commands.values()].filter(([noun]) => /^(network|volume)$/.test(noun));
  for (const words of ours.resources) {
    const generated = created.find((each) => each.at(-1) === words.at(-1));
    ok(generated, `The generator does not create ${words.at(-1)}`);
    deepStrictEqual(parseCommand(words), expectedOf(generated.slice(2)));
  }
  return ours.containers.size;
}

const web = (lines: string) => ({
  "web.container": `[Container]\nImage=example.org/web:1\n${lines}\n`,
});

const accepted: Readonly<Record<string, Folder>> = {
  "continuation lines": web("Exec=one \\\n  two\\\n  three \\\n# comment\n\n four\nLabel=a=b \\"),
  "a continuation that swallows the next setting": web("Exec=one \\\n\nUser=app"),
  "a continuation before the end of the file": web("Exec=one\nExec=two \\\n# comment"),
  "quotes inside words": web(`Environment=A="x y"z 'B=it"s' C=\\x41\\u00e9 "D=\\"q\\"" E=`),
  "an invalid escape": web("Environment=A=1\nEnvironment=B=2 C=\\d\nExec=a\nExec=find \\;"),
  "an empty word": web('Exec=a "" b\nAddCapability=CHOWN "" KILL'),
  "quotes around a single value": web('User="app"\nHealthCmd=sh -c "exit 0"\nTmpfs="/x"'),
  "resets and repeated keys": web(
    "Label=a=1 b=2\nLabel=\nLabel=c=3 c=4\nUser=a\nUser=\nDNS=192.0.2.1\nDNS=192.0.2.2",
  ),
  "booleans": web("ReadOnly=On\nRunInit=y\nReadOnlyTmpfs=\nNoNewPrivileges=1\nVolatileTmp=true"),
  "variables": {
    ...web(
      `Exec=$OPTIONS \${OPTIONS} a$TAG $TAG/x $$TAG \${TAG:-1} \${OWN}\nPublishPort=\${MAJOR}:80
[Service]\nEnvironment=OWN=%N TAG=0\nEnvironmentFile=@FOLDER@/versions.env`,
    ),
    "versions.env": environmentFile,
  },
  "a service name": web("ServiceName=site\nNetwork=proxy\nExec=%n %N %p 100%% 5%"),
  "drop-ins": {
    "a-b@x.container": "[Container]\nImage=a:1\nExec=%i\n",
    "container.d/1.conf": "[Container]\nLabel=hidden=1\n",
    "container.d/3.conf": "[Container]\nLabel=all=1 last=3\n",
    "a-.container.d/1.conf": "[Container]\nLabel=prefix=1\n",
    "a-@.container.d/4.conf": "[Container]\nImage=a:4\n",
    "a-b@.container.d/2.conf": "[Container]\nLabel=template=1 last=2\n",
    "a-b@.container.d/5.conf": "[Container]\nUser=hidden\n",
    "a-b@x.container.d/5.conf": "",
  },
  "references in other folders": {
    "app/web.container":
      "[Container]\nImage=web.build\nPull=never\nVolume=data.volume:/d\nVolume=./x:/x\nVolume=:/e\nNetwork=n.network:ip=10.9.0.2\n",
    "app/web.build":
      "[Build]\nImageTag=localhost/web:1\nImageTag=other\nSetWorkingDirectory=unit\n",
    "shared/data.volume": "[Volume]\nDevice=nas:/data\nType=nfs\nOptions=soft\n",
    "shared/n.network": "[Network]\nSubnet=10.9.0.0/24\n",
    "network.d/all.conf": "[Network]\nInternal=true\n",
  },
  "an image with a different tag": {
    "web.container": "[Container]\nImage=web.image\nPull=never\n",
    "web.image": "[Image]\nImage=docker-archive:/srv/web.tar\nImageTag=localhost/web:2\n",
  },
  "the network of another container": {
    ...web("Network=vpn.container"),
    "vpn.container": "[Container]\nImage=vpn:1\n",
  },
  "a network namespace": web("Network=ns:/run/netns/a"),
};

for (const [name, files] of Object.entries(accepted)) {
  testWith(["quadletGenerator"], `quadlet oracle: the import agrees on ${name}`, async () => {
    ok(await assertAgreement(files) > 0);
  });
}

const refused: readonly (readonly [lines: string, note: RegExp])[] = [
  ["Imag=a", /Imag= in \[Container\]/],
  ["Group=100", /Group= in \[Container\]/],
  ["not an assignment", /not a complete KEY=VALUE/],
  ["Volume=missing.volume:/x", /missing\.volume/],
  ["Network=missing.network", /missing\.network/],
  ["Pod=missing.pod", /missing\.pod/],
  ["Image=missing.image", /missing\.image/],
];

testWith(
  ["quadletGenerator"],
  "quadlet oracle: a file that the generator refuses gets a note",
  async () => {
    for (const [lines, note] of refused) {
      const { theirs, ours } = await resolveBothWays(web(lines));
      deepStrictEqual([...theirs.commands.keys()], [], lines);
      ok(ours.notes.some(({ kind, what }) => kind === "lost" && note.test(what)), lines);
    }
  },
);

testWith(
  ["quadletGenerator"],
  "quadlet oracle: the import agrees on generated folders",
  async () => {
    const numRuns = testSize({ sample: 100, full: 2_000 });
    let containers = 0;
    await fc.assert(
      fc.property(folders, async (files) => {
        containers += await assertAgreement(files);
      }),
      // Shrinking would run the generator thousands of times, and the failure already names the option that differs.
      { numRuns, endOnFailure: true },
    );
    console.log(`${containers} containers in ${numRuns} folders agree with podman's generator`);
  },
);
