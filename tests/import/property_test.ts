import { deepEqual } from "node:assert/strict";
import * as fc from "fast-check";
import { ProblemError } from "../../core/base/mod.ts";
import { importFiles } from "../../core/import/mod.ts";
import { defaultOptions, memoryImport, problemsOf } from "./samples.ts";
import { testSize } from "../support/test_size.ts";

const keys =
  `annotations blkio_config build cap_add cap_drop cgroup command configs container_name cpus
  cpu_shares credential_spec depends_on deploy devices dns domainname entrypoint env_file
  environment external_links extra_hosts group_add healthcheck hostname image ipc labels
  mac_address mem_limit mem_reservation networks nonsense pids_limit platform ports post_start
  profiles restart runtime secrets security_opt shm_size stop_grace_period stop_signal sysctls
  tmpfs ulimits user userns_mode volumes volumes_from working_dir network_mode scale`.split(/\s+/);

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
    fc.constantFrom(...keys),
    value,
    { maxKeys: 4 },
  );
  await fc.assert(
    fc.property(service, fc.dictionary(word, value, { maxKeys: 2 }), async (web, more) => {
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
    { numRuns: testSize({ sample: 20, full: 40 }) },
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
    fc.property(linesOf(containerKeys), linesOf(serviceKeys), async (container, service) => {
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
    { numRuns: testSize({ sample: 20, full: 40 }) },
  );
});
