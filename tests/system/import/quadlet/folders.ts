/** Generates folders of quadlets that podman's generator accepts, with awkward quoting, layout and drop-ins. */
import * as fc from "fast-check";

/** File contents by relative path. `@FOLDER@` stands for the folder's absolute path. */
export type Folder = Readonly<Record<string, string>>;

/** `versions.env`, and the variables that systemd reads from the file. */
export const environmentFile =
  `# Versions\nMAJOR=17\n  TAG = "1.2"  \nOPTIONS='-a  -b'\n;PORT=1\nNAME=ab\\\ncd\n`;
export const fileVariables = { MAJOR: "17", TAG: "1.2", OPTIONS: "-a  -b", NAME: "abcd" };

type Text = fc.Arbitrary<string>;

const oneOf = (...texts: readonly string[]): Text => fc.constantFrom(...texts);
const joined = (...parts: readonly Text[]): Text => fc.tuple(...parts).map((all) => all.join(""));
const repeated = (part: Text, between: Text, maxLength: number): Text =>
  fc.tuple(fc.array(part, { minLength: 1, maxLength }), between).map(([all, gap]) => all.join(gap));

const plain = oneOf(
  "a",
  "b1",
  "x.y",
  "/p",
  "é",
  "-v",
  "k=v",
  "#",
  "*",
  "%N",
  "%p",
  "%%",
  "%h",
  "${TAG}",
  "${UNSET}",
  "$$",
  "a$TAG",
);
const escape = oneOf(
  "\\n",
  "\\t",
  "\\s",
  "\\\\x",
  '\\"',
  "\\'",
  "\\x41",
  "\\xe9",
  "\\101",
  "\\u20ac",
  "\\U0001f600",
);
const fault = oneOf("\\d", "\\ x", "\\x0", "\\x00", "\\400", '"', "'", '""', "''");
const piece = fc.oneof({ weight: 12, arbitrary: plain }, { weight: 4, arbitrary: escape }, fault);
const quoted = fc.tuple(oneOf('"', "'"), repeated(piece, oneOf("", " ", "  "), 3))
  .map(([quote, text]) => quote + text + quote);
const word = repeated(fc.oneof(piece, quoted), oneOf("", "", "\\\n "), 3);
/** Whitespace between words, which may continue the line. */
const gap = oneOf(" ", "  ", "\t", " \\\n  ", " \\\n# comment\n", " \\\n\n\t");
const words = (each: Text) => repeated(each, gap, 3);
const assignment = joined(oneOf("A", "B", "c_d", "TZ"), oneOf("="), fc.oneof(word, oneOf("")));
const assignments = words(
  fc.oneof(assignment, assignment.map((text) => `"${text} z"`), oneOf("BARE")),
);
const single = (...texts: readonly string[]) =>
  fc.tuple(oneOf(...texts), oneOf("", "", '"')).map(([text, quote]) => quote + text + quote);
const boolean = single("true", "false", "yes", "No", "ON", "1", "0", "y", "maybe");

const volume = joined(
  oneOf(
    "/srv/a",
    "./rel",
    "../up/./x",
    "%h/data",
    "/srv/${MAJOR}",
    "data.volume",
    "named.volume",
    "data",
    "systemd-data",
  ),
  oneOf(":/data", ":/var/lib/%p", ":/x y"),
  oneOf(
    "",
    "",
    ":ro",
    ":rw",
    ":Z",
    ":ro,z",
    ":U",
    ":idmap,ro",
    ":noexec,nosuid",
    ":O",
    ":rshared",
    ":nocopy",
  ),
);

/** The keys of both [Container] and [Pod]. */
const sharedKeys: Readonly<Record<string, Text>> = {
  AddHost: oneOf("db:10.0.0.1", "a;b:10.0.0.2"),
  DNS: oneOf("192.0.2.1", "none"),
  DNSOption: oneOf("ndots:1"),
  DNSSearch: oneOf("example.org", "."),
  GIDMap: words(oneOf("0:1:10", "'10:100:5'")),
  ShmSize: single("64m", "1g"),
  SubUIDMap: single("containers"),
  UIDMap: words(oneOf("0:1:10", '"+10:@100:5"')),
  UserNS: single("auto", "keep-id:uid=1,gid=2"),
  Volume: fc.oneof(volume, volume, oneOf("/anonymous")),
};

/** The keys that a container in a pod leaves to the pod. */
const networkKeys: Readonly<Record<string, Text>> = {
  PublishPort: oneOf(
    "80",
    "8080:80",
    "53:53/udp",
    "127.0.0.1:81:80",
    "127.0.0.1::80",
    "[::1]:82:80/tcp",
    "90-92:80-82",
    "${PORT}:80",
  ),
  IP: single("10.89.0.5"),
  IP6: single("fd00::5"),
};

const containerKeys: Readonly<Record<string, Text>> = {
  ...sharedKeys,
  AddCapability: words(oneOf("NET_ADMIN", '"CAP_CHOWN"', "sys_time")),
  AddDevice: words(
    oneOf("/dev/dri", "/dev/a:/dev/b", "/dev/a:r", "/dev/a:/dev/b:rw", "-/dev/null"),
  ),
  Annotation: assignments,
  CgroupsMode: single("no-conmon"),
  DropCapability: words(oneOf("ALL", "MKNOD", "'KILL", '""')),
  Entrypoint: fc.oneof(single("/init", "/bin/sh -c"), oneOf('["/bin/sh", "-c"]', '["${TAG}"]')),
  Environment: assignments,
  EnvironmentFile: words(
    oneOf("/etc/app.env", "app.env", "./a/../b.env", "%h/.env", '"/with space"'),
  ),
  EnvironmentHost: boolean,
  Exec: words(fc.oneof(word, word, oneOf("$OPTIONS", "${OPTIONS}", "$UNSET"))),
  ExposeHostPort: oneOf("80", "50-59/udp"),
  GroupAdd: oneOf("video", "keep-groups"),
  HealthInterval: single("30s", "1m30s"),
  HealthOnFailure: single("kill", "restart"),
  HealthRetries: single("3", "10"),
  HealthStartPeriod: single("1m"),
  HealthTimeout: single("5s"),
  HostName: single("web", "%N.example.org"),
  Label: assignments,
  LogOpt: words(oneOf("tag=a\\b", '"path=/x y"')),
  Mask: words(oneOf("/proc/a:/proc/b", "/x\\sy")),
  Mount: words(oneOf(
    "type=tmpfs,destination=/scratch,tmpfs-size=1m",
    "type=bind,src=./conf,dst=/conf,ro",
    "source=/srv/m,target=/m,type=bind,relabel=private",
    "type=bind,source=/srv/n,target=/n,bind-nonrecursive",
    "type=volume,source=data.volume,destination=/v,ro=true",
    "type=volume,src=named.volume,target=/w,U=true",
    "type=image,source=base.image,destination=/i",
    "type=glob,src=./lib*",
  )),
  NoNewPrivileges: boolean,
  PidsLimit: single("100", "-1"),
  PodmanArgs: words(
    oneOf(
      "--privileged",
      "--cpus 2",
      "--memory-swap=-1",
      '--cgroup-conf "a=b c"',
      "--cpuset-cpus=${MAJOR}",
    ),
  ),
  Pull: single("always", "never", "missing"),
  ReadOnly: boolean,
  ReadOnlyTmpfs: boolean,
  RunInit: boolean,
  Secret: words(oneOf("key", "token,type=env,target=TOKEN", "%p-key,mode=0400")),
  SecurityLabelDisable: boolean,
  SecurityLabelLevel: single("s0:c1,c2"),
  SecurityLabelNested: boolean,
  SecurityLabelType: single("spc_t"),
  StopSignal: single("SIGINT"),
  StopTimeout: single("0", "90"),
  Sysctl: words(oneOf("net.a=1", '"net.b=1 2"', "net.c='3 4'")),
  Timezone: single("local", "Europe/Berlin"),
  Tmpfs: oneOf("/tmp", "/run:rw,size=1m"),
  Ulimit: oneOf("nofile=1024:2048", "host"),
  Unmask: words(oneOf("ALL")),
  VolatileTmp: boolean,
  WorkingDir: fc.oneof(single("/app", "/a b", "/srv/${NAME}"), oneOf('/"x"', "/a\\nb")),
};

/** Assignments of the given keys, with resets and comments. */
function linesOf(keys: Readonly<Record<string, Text>>, maxLength: number): Text {
  const line = (key: string) =>
    joined(
      oneOf("", "", "  ", "; comment\n", "\n"),
      oneOf(key),
      oneOf("=", "=", " = "),
      fc.oneof({ weight: 9, arbitrary: keys[key] }, oneOf("")),
      oneOf("\n", "\n", "  \n", "\r\n"),
    );
  const group = oneOf(...Object.keys(keys)).chain((key) => repeated(line(key), oneOf(""), 2));
  return fc.array(group, { maxLength, size: "max" }).map((lines) => lines.join(""));
}

const networks = oneOf(
  "",
  "Network=host\n",
  "Network=none\n",
  "Network=inner.network\nNetworkAlias=one\nNetworkAlias=%p\n",
  "Network=inner.network:alias=two,mac=02:00:00:00:00:01\nNetwork=proxy\n",
  "Network=host\nNetwork=\nNetwork=outer.network\n",
);

const service = oneOf(
  "[Service]\nEnvironment=PORT=81 TAG=3 MAJOR=9\n",
  '[Service]\nEnvironment=PORT=82 "OPTIONS=-x -y" NAME=%p\nEnvironmentFile=@FOLDER@/versions.env\n',
  "[Service]\nType=oneshot\nEnvironment=PORT=83\nEnvironment=PORT=84\nEnvironmentFile=-@FOLDER@/versions.env\n",
);

const container = joined(
  oneOf("[Unit]\nDescription=A container\n\n", ""),
  oneOf("[Container]\nImage="),
  single("registry.example.org/app:1", "app:${TAG}", "base.image", "tagged.image"),
  oneOf("\n"),
  oneOf("", "User=1000\n", 'User="app"\nGroup=%p\n'),
  oneOf("", "", "ContainerName=%p-main\n"),
  oneOf("HealthCmd="),
  oneOf(
    "none",
    "curl -f 'http://localhost/' || exit 1",
    '["check", "a b"]',
    '["a | b"]',
    "CMD-SHELL test $$X",
    'sh -c "x"',
  ),
  oneOf("\n"),
  fc.oneof(joined(networks, linesOf(networkKeys, 3)), oneOf("Pod=site.pod\n")),
  linesOf(containerKeys, 14),
  service,
  oneOf("[Container]\n"),
  linesOf(containerKeys, 2),
);

const dropInPath = joined(
  oneOf("", "", "", "more/"),
  oneOf(
    "container.d",
    "shop-.container.d",
    "shop-web.container.d",
    "shop-job-.container.d",
    "shop-@.container.d",
    "shop-job-a@.container.d",
    "shop-job-a@blue.container.d",
    "db.container.d",
  ),
  oneOf("/10-a.conf", "/20-b.conf", "/9.conf", "/B.conf", "/ignored.txt"),
);

export const folders: fc.Arbitrary<Folder> = fc.tuple(
  fc.dictionary(
    oneOf("shop-web.container", "shop-job-a@blue.container", "more/db.container"),
    container,
    { minKeys: 1 },
  ),
  fc.dictionary(
    dropInPath,
    fc.oneof(joined(oneOf("[Container]\n"), linesOf(containerKeys, 3)), oneOf("")),
    { maxKeys: 6 },
  ),
  fc.record({
    "site.pod": joined(
      oneOf("[Pod]\n", "[Pod]\nPodName=site\n"),
      networks,
      linesOf({
        ...sharedKeys,
        ...networkKeys,
        Volume: oneOf("/srv/pod:/pod:ro", "data.volume:/shared"),
      }, 4),
      service,
      // podman 5.4 overwrites the last `Environment=` of a pod. Later versions and the import do not.
      oneOf("Environment=OVERWRITTEN=1\n"),
    ),
    "data.volume": oneOf("", "[Volume]\n", "[Volume]\nDevice=/srv/data\nType=none\nOptions=bind\n"),
    "more/named.volume": oneOf(
      "[Volume]\nVolumeName=rows\n",
      '[Volume]\nVolumeName="rows"\nDriver=local\n',
    ),
    "inner.network": oneOf("[Network]\n", "[Network]\nSubnet=10.89.0.0/24\nInternal=yes\n"),
    "outer.network": oneOf("[Network]\nNetworkName=out\nDriver=bridge\nInternal=no\n"),
    "base.image": oneOf(
      "[Image]\nImage=registry.example.org/base:${TAG}\n",
      "[Image]\nImage=a\nImage=b/%p:2\n",
    ),
    "tagged.image": oneOf("[Image]\nImage=registry.example.org/base:3\n"),
    "versions.env": oneOf(environmentFile),
  }),
).map((parts) => Object.assign({}, ...parts));
