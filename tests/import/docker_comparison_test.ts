/** The lab's comparison with Docker covers each Dockerfile instruction, and each compose key that is not excused here. */
import { deepEqual } from "node:assert/strict";
import { parse } from "yaml";
import { projectShape } from "../../core/import/compose/load/schema.ts";

const read = (path) =>
  Deno.readTextFileSync(new URL(`../lab/templates/docker-comparison/${path}`, import.meta.url));
const words = (text) => text.split(/\s+/);

const excused = {
  "lab hosts may have no cgroup controllers":
    `blkio_config cgroup_parent cpu_period cpu_quota cpu_rt_period cpu_rt_runtime cpu_shares cpus
    cpuset device_cgroup_rules mem_limit mem_reservation mem_swappiness memswap_limit oom_kill_disable pids_limit`,
  "lab hosts lack the hardware, the file system or the emulator":
    "gpus platform runtime storage_opt",
  "it has no effect inside a container": "annotations attach develop",
  "the lab's Docker Compose lacks or ignores it": "label_file mac_address",
  "the plan has a note":
    `cpu_count cpu_percent credential_spec domainname isolation logging pull_refresh_after build.cache_from build.cache_to
    build.isolation build.labels build.no_cache_filter build.platforms build.provenance build.pull build.sbom build.tags`,
  "it stops the deploy":
    `external_links models post_start pre_start pre_stop provider use_api_socket build.additional_contexts
    build.dockerfile_inline build.entitlements build.extra_hosts build.network build.privileged build.shm_size build.ssh build.ulimits`,
};

Deno.test("each key of a service and of its build is either compared with Docker or excused", () => {
  const keysOf = (
    service,
    build = {},
  ) => [...Object.keys(service), ...Object.keys(build).map((key) => `build.${key}`)];
  const compared = words("build lifecycle neighbour networks settings")
    .flatMap((project) =>
      Object.values(parse(read(`${project}/compose.yaml`), { merge: true }).services)
    )
    .flatMap((service) => keysOf(service, service.build));
  const { fields } = projectShape.fields.services.values;
  // The loader resolves `extends` before it checks the keys.
  const all = new Set(["extends", ...keysOf(fields, fields.build.fields)]);
  deepEqual(
    [...new Set(compared), ...Object.values(excused).flatMap(words)].sort(),
    [...all].sort(),
  );
});

Deno.test("the comparison uses each Dockerfile instruction", () => {
  deepEqual(
    [...new Set(read("build/all/Dockerfile").match(/^[A-Z]+/gm))].sort(),
    words(
      "ADD ARG CMD COPY ENTRYPOINT ENV EXPOSE FROM HEALTHCHECK LABEL MAINTAINER ONBUILD RUN SHELL STOPSIGNAL USER VOLUME WORKDIR",
    ),
  );
});
