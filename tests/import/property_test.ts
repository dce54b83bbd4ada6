import { deepEqual, ok } from "node:assert/strict";
import fc from "fast-check";
import { ProblemError } from "../../core/base/mod.ts";
import { importFiles } from "../../core/import/mod.ts";
import { defaultOptions, memoryImport, problemsOf } from "./samples.ts";

/** Compose service keys, each with a recognisable value. Keys without effect, such as `expose`, are omitted. */
const keys: Readonly<Record<string, string>> = {
  annotations: "{ note: seen1 }",
  blkio_config: "{ weight: 779 }",
  build: "./seen2",
  cap_add: "[SEEN3]",
  cap_drop: "[SEEN4]",
  cgroup: "seen5",
  command: "seen6 now",
  configs: "[seen7]",
  container_name: "seen8",
  cpus: "0.77",
  cpu_shares: "778",
  credential_spec: "{ file: x }",
  depends_on: "[seen9]",
  deploy: "{ replicas: 77, labels: { a: b } }",
  devices: "[/dev/seen10]",
  dns: "10.7.7.7",
  domainname: "seen11",
  entrypoint: "[seen12]",
  env_file: "seen13.env",
  environment: "{ A: seen14 }",
  external_links: "[x]",
  extra_hosts: "{ seen15: 10.7.7.8 }",
  group_add: "[seen16]",
  healthcheck: "{ test: seen17, interval: 77s }",
  hostname: "seen18",
  image: "registry.example.org/seen19:1",
  ipc: "seen20",
  labels: "[a=seen21]",
  mac_address: "02:42:ac:11:65:77",
  mem_limit: "77m",
  mem_reservation: "76m",
  networks: "{ seen22: { aliases: [seen23] }, other: {} }",
  nonsense: "1",
  pids_limit: "775",
  platform: "linux/seen24",
  ports: '["7700:7701"]',
  post_start: "[{ command: x }]",
  profiles: "[seen25]",
  // The template's limit also counts the first start, so 76 restarts become 77.
  restart: "on-failure:76",
  runtime: "seen26",
  secrets: "[seen27]",
  security_opt: "[seen28]",
  shm_size: "74m",
  stop_grace_period: "73s",
  stop_signal: "SEEN29",
  sysctls: "[seen30=1]",
  tmpfs: "/seen31",
  ulimits: "{ seen32: 1 }",
  user: "seen33",
  userns_mode: "seen34",
  volumes: "[seen35:/seen36, /srv/seen37:/seen38, ./seen39:/seen40]",
  volumes_from: "[x]",
  working_dir: "/seen41",
};

/** Matches the recognisable parts of the values, which must appear in the template. */
const marks = /seen\d+|(?<![\d.])7\d{1,3}|10\.7\.7\.\d|0\.77/gi;

Deno.test("import: every compose key appears in the template or in a note, and the template is valid", async () => {
  await fc.assert(
    fc.asyncProperty(fc.subarray(Object.keys(keys), { minLength: 1 }), async (chosen) => {
      const lines = chosen.map((key) => `    ${key}: ${keys[key]}`);
      const text = `services:\n  web:\n${lines.join("\n")}\n  other: { image: "a/b:1" }\n`;
      const { template, notes } = await importFiles(
        memoryImport({ "compose.yaml": text }),
        ["compose.yaml"],
        defaultOptions,
      );
      deepEqual(await problemsOf(template), [], `${text}\n${template}`);
      chosen.forEach((key, at) => {
        const isTold = notes.some(({ line }) => line === at + 3);
        const found = keys[key].match(marks) ?? [];
        const isThere = found.length > 0 &&
          found.every((mark) =>
            template.toLowerCase().includes(mark.replace("76", "7").toLowerCase())
          );
        ok(isTold || isThere, `${key}\n${text}\n${template}\n${JSON.stringify(notes, null, 1)}`);
      });
    }),
    { numRuns: 30 },
  );
});

Deno.test("import: arbitrary compose values produce a valid template or exactly one problem", async () => {
  const word = fc.oneof(
    fc.constantFrom(
      "",
      "x",
      "a:b",
      "a=b",
      "8080:80",
      "$X",
      "${X:-1}",
      "${",
      "$$",
      "./x",
      "/",
      "1g",
      "10s",
    ),
    fc.constantFrom(
      "x:/y:ro",
      "~",
      "service:web",
      "service:other",
      "host",
      ":",
      "a b",
      "é",
      "{}",
      "[",
      "-1",
    ),
    fc.string({ maxLength: 6 }),
  );
  const value = fc.letrec((tie) => ({
    value: fc.oneof(
      { maxDepth: 3 },
      word,
      fc.integer({ min: -5, max: 99_999 }),
      fc.constantFrom(null, true, false, 0.5),
      fc.array(tie("value"), { maxLength: 3 }),
      fc.dictionary(word, tie("value"), { maxKeys: 3 }),
    ),
  })).value;
  const service = fc.dictionary(
    fc.constantFrom(...Object.keys(keys), "network_mode", "scale"),
    value,
    { maxKeys: 4 },
  );
  await fc.assert(
    fc.asyncProperty(service, fc.dictionary(word, value, { maxKeys: 2 }), async (web, more) => {
      const root = { services: { web, other: { image: "a/b:1" } }, volumes: more, networks: more };
      const text = JSON.stringify(root);
      const made = await importFiles(
        memoryImport({ "compose.yaml": text }),
        ["compose.yaml"],
        defaultOptions,
      ).catch((error) => {
        if (!(error instanceof ProblemError)) throw error;
      });
      if (made) deepEqual(await problemsOf(made.template), [], `${text}\n${made.template}`);
    }),
    { numRuns: 40 },
  );
});

const containerKeys =
  `AddCapability AddDevice AddHost Annotation AutoUpdate ContainerName DNS Entrypoint Environment EnvironmentFile
  Exec Group HealthCmd HealthInterval HealthOnFailure HealthRetries HostName Image IP Label Mask Memory Mount Network NetworkAlias
  NoNewPrivileges Notify PidsLimit Pod PodmanArgs PublishPort Pull ReadOnly Secret StopTimeout Sysctl Tmpfs Ulimit User Volume
  WorkingDir Unknown`.split(/\s+/);
const serviceKeys =
  `Type Environment EnvironmentFile ExecStartPre ExecStart ExecReload WorkingDirectory User Restart RestartSec
  TimeoutStopSec MemoryMax CPUQuota PIDFile PrivateTmp ReadWritePaths LimitNOFILE`.split(/\s+/);
const line = fc.oneof(
  fc.constantFrom(
    "",
    "x",
    "a=b",
    '"a b=c" d',
    "yes",
    "8080:80",
    "/x:/y:ro",
    "x.volume:/y",
    "x.network",
    "5min",
    "50%",
  ),
  fc.constantFrom(
    "$X ${Y}",
    "%n %q",
    "-/x",
    "\\",
    '"',
    "1G",
    "x.pod",
    "host",
    "[",
    '["a"]',
    "a,type=env,target=B",
  ),
  fc.string({ maxLength: 6 }).filter((text) => !/[\n\r\0]/.test(text)),
);

Deno.test("import: arbitrary unit settings produce a valid template or exactly one problem", async () => {
  const linesOf = (keys: readonly string[]) =>
    fc.array(fc.tuple(fc.constantFrom(...keys), line), { maxLength: 6 });
  const textOf = (lines: readonly (readonly [string, string])[]) =>
    lines.map(([key, value]) => `${key}=${value}\n`).join("");
  await fc.assert(
    fc.asyncProperty(linesOf(containerKeys), linesOf(serviceKeys), async (container, service) => {
      const files = {
        "web.container": `[Container]\nImage=a/b:1\n${textOf(container)}[Service]\n${
          textOf(service)
        }`,
        "job.service": `[Unit]\nAfter=x.service\n[Service]\nExecStart=/x\n${textOf(service)}`,
      };
      for (const path of Object.keys(files)) {
        const made = await importFiles(memoryImport(files), [path], defaultOptions).catch(
          (error) => {
            if (!(error instanceof ProblemError)) throw error;
          },
        );
        // Skip jobs, which need a property that the profile may lack; jobs_test.ts covers them.
        if (!made || made.template.includes("schedule: ")) continue;
        deepEqual(
          await problemsOf(made.template),
          [],
          `${JSON.stringify(files)}\n${made.template}`,
        );
      }
    }),
    { numRuns: 40 },
  );
});
