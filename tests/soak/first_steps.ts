/** The start of a soak test: the cluster, the first deploys, and the upgrade from a released commit. */
import type { SeededRandom } from "../../core/sim/mod.ts";
import { hosts, type Operations, sites } from "./operations.ts";
import { allDown, allHostsAlive, on, onAllHosts, type Step } from "./steps.ts";
import type { Storage } from "./storages.ts";

const shops = sites.filter((site) => site !== "api");
/** From then on, the client checks that nobody reaches `/admin` without a login. */
const markRestricted = "touch /mnt/lab/soak/restricted";

export function createCluster(executable: string, storage: Storage): string[] {
  return [
    "lab> kill h5",
    ...onAllHosts(`/mnt/lab/examples/soak/prepare_host /mnt/lab/${executable}`),
    "h4# /mnt/lab/examples/soak/prepare_host",
    ...storage.setup,
    "h1# mkdir -m 0700 /mnt/state/0; khutulun seed --install --name lab --state /mnt/state/0 && khutulun cluster token create > /mnt/lab/token",
    ...onAllHosts("khutulun join @/mnt/lab/token --install --state /mnt/state/0").slice(1),
    ...allHostsAlive(),
    ...hosts.map((host) =>
      `h1# khutulun host label ${host} ${
        hosts.filter((each) => each !== host).map((each) => `not-${each}=yes`).join(" ")
      }`
    ),
    ...onAllHosts("soak inventory"),
    ...on("h1", [
      "khutulun service deploy front library/front -i address=192.0.2.10/24",
      "khutulun certificate authority > /mnt/lab/soak/ca.pem",
      "khutulun namespace confine team --certificate-name api.example.org --certificate-name preview.example.org",
      "khutulun context create ci --role deployer --namespace team --to /mnt/lab/ci.json",
    ]),
    ...onAllHosts("khutulun context add /mnt/lab/ci.json"),
  ];
}

export function firstDeploy(
  random: SeededRandom,
  operations: Operations,
  { isReleased, upgrades }: { readonly isReleased: boolean; readonly upgrades: boolean },
): Step {
  // The released commit has no site settings, and gives two namespaces the same path on a host.
  const files = shops.flatMap((site, at) => [
    `cp -r /mnt/lab/examples/soak/shop /mnt/lab/soak/${site}; printf '%s\\n' OWNER=${site} DB_PASSWORD=secret-${site} ` +
    `FILES_HOST=${upgrades ? hosts[at] : random.pick(hosts)} > /mnt/lab/soak/${site}/.env`,
    `echo "ann:$(openssl passwd -6 sesame)" | khutulun secret set staff --namespace ${site}`,
    ...isReleased ? [`sed -i /login:/d /mnt/lab/soak/${site}/compose.yaml`] : [],
  ]);
  // It also prints a site's URL before the site works.
  const deploys = sites.map((site) =>
    operations.deployCommand(site) + (upgrades ? "" : ` && soak serves ${site} r0`)
  );
  const lines = on("h1", [
    ...files,
    "cp -r /mnt/lab/examples/soak/api /mnt/lab/soak; khutulun secret set token --namespace team <<< token-0",
    ...deploys,
    `soak recover${upgrades ? " --fault" : ""}`,
    ...isReleased ? [] : [markRestricted],
  ]);
  lines.push("h4# systemd-run -q -u client soak client");
  return { title: "deploy the services", effects: [allDown], lines };
}

/** Follows `docs/operate/upgrade.md`. The upgrade itself may neither restart a unit nor lose a request. */
export function upgrade(random: SeededRandom, operations: Operations): Step[] {
  const first = random.integer(0, hosts.length - 1);
  const order = [...hosts.slice(first), ...hosts.slice(0, first)];
  return [{
    title: `upgrade ${order.join(", ")}`,
    effects: [],
    lines: [
      ...order.flatMap((
        host,
      ) => [`${host}# /mnt/lab/khutulun install`, ...allHostsAlive(), `${host}# soak recover`]),
      "h1 within 120s# khutulun event list --limit 200 | grep 'All hosts run version' || ! sleep 3",
    ],
  }, {
    title: "deploy the front and the shops with the new version",
    effects: [allDown, `changes=front,${shops.join()}`],
    lines: on("h1", [
      "khutulun service update front library/front",
      ...shops.map((site) =>
        `cp /mnt/lab/examples/soak/shop/compose.yaml /mnt/lab/soak/${site}; ${
          operations.deployCommand(site)
        }`
      ),
      `${markRestricted}; soak recover`,
    ]),
  }];
}
