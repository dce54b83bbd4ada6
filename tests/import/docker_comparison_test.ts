/** The lab's comparison with Docker covers each Dockerfile instruction, and each compose key that is not excused here. */
import { deepEqual } from "node:assert/strict";
import { parse } from "yaml";
import { projectShape } from "../../core/import/compose/load/schema.ts";

const read = (path) =>
  Deno.readTextFileSync(new URL(`../lab/templates/docker-comparison/${path}`, import.meta.url));
const words = (text) => text.split(/\s+/);

/** A key includes the keys below it. Top-level keys start with a slash, and the others belong to a service. */
const excused = {
  "lab hosts lack the hardware, the file system, the scheduler or the emulator":
    "gpus platform runtime storage_opt cpu_rt_period cpu_rt_runtime blkio_config.weight_device deploy.resources.reservations.devices",
  "it has no effect inside a container": "annotations attach develop",
  "only Swarm applies it":
    "deploy.placement deploy.update_config deploy.restart_policy.delay deploy.restart_policy.window",
  "the lab's Docker Compose lacks or ignores it":
    `label_file mac_address env_file.format devices.source devices.target devices.permissions volumes.bind.recursive
    networks.gw_priority /networks.enable_ipv4 build.secrets.uid build.secrets.gid build.secrets.mode`,
  "the plan has a note":
    `cpu_count cpu_percent credential_spec domainname isolation logging pull_refresh_after build.cache_from build.cache_to
    build.isolation build.labels build.no_cache_filter build.platforms build.provenance build.pull build.sbom build.tags
    depends_on.restart deploy.labels deploy.rollback_config volumes.volume.labels volumes.volume.subpath secrets.uid secrets.gid
    secrets.mode configs.uid configs.gid configs.mode /networks.name /networks.labels /networks.driver_opts /volumes.name
    /volumes.labels /secrets.external /configs.external`,
  "it stops the deploy, or needs a key that does":
    `external_links models post_start pre_start pre_stop provider use_api_socket build.additional_contexts
    build.dockerfile_inline build.entitlements build.extra_hosts build.network build.privileged build.shm_size build.ssh build.ulimits
    deploy.resources.reservations.generic_resources volumes.image networks.link_local_ips networks.interface_name
    networks.ipv6_address networks.driver_opts /models /networks.external /networks.enable_ipv6 /networks.ipam.options
    /networks.ipam.config.ip_range /networks.ipam.config.aux_addresses /volumes.external /secrets.driver /secrets.driver_opts
    /secrets.template_driver /configs.template_driver`,
};

/** Lists the keys of a shape at all depths: those that a value uses, or all of them. */
function keysOf({ fields = {}, items, values }, value, prefix = "/") {
  const isAll = value === undefined;
  if (!isAll && (typeof value !== "object" || value === null)) return [];
  const named = Object.entries(fields).filter(([name]) => isAll || name in value)
    .flatMap((
      [name, shape],
    ) => [
      prefix + name,
      ...keysOf(shape, value?.[name], name === "services" ? "" : `${prefix}${name}.`),
    ]);
  const members = isAll ? [undefined] : Object.values(value);
  return [
    ...named,
    ...[items, values].filter(Boolean).flatMap((shape) =>
      members.flatMap((each) => keysOf(shape, each, prefix))
    ),
  ];
}

Deno.test("each compose key at any depth is either compared with Docker or excused", () => {
  const compared = new Set(
    words("build lifecycle limits neighbour networks options settings")
      .flatMap((project) =>
        keysOf(projectShape, parse(read(`${project}/compose.yaml`), { merge: true }))
      ),
  );
  const all = keysOf(projectShape);
  const excuses = Object.values(excused).flatMap(words);
  deepEqual(
    all.filter((key) =>
      compared.has(key) === excuses.some((each) => `${key}.`.startsWith(`${each}.`))
    ),
    [],
  );
  deepEqual(excuses.filter((key) => !all.includes(key)), []);
});

Deno.test("the comparison uses each Dockerfile instruction", () => {
  deepEqual(
    [...new Set(read("build/all/Dockerfile").match(/^[A-Z]+/gm))].sort(),
    words(
      "ADD ARG CMD COPY ENTRYPOINT ENV EXPOSE FROM HEALTHCHECK LABEL MAINTAINER ONBUILD RUN SHELL STOPSIGNAL USER VOLUME WORKDIR",
    ),
  );
});
