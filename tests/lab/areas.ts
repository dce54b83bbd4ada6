/** The areas of the product. Each scenario names its areas, and `deno task lab --area NAME` plays the scenarios of one area. */
export const areas = [
  "cluster", // membership, failover, fencing and host maintenance
  "compose", // compose projects and imports
  "containers",
  "data", // directories, disks, moves and backups
  "hosts", // boots, distributions, packages and security modules
  "images", // builds, pulls and registries
  "install", // the executable, its packages and the demo
  "jobs", // jobs, scripts and workflows
  "library",
  "machines", // virtual machines, system containers and distroboxes
  "manual", // pages and recipes of the manual
  "mesh", // programs that read or change their own service
  "network", // ports, firewalls, names and container networks
  "plugins", // served plugins and OpenTofu modules
  "processes", // processes and their systemd units
  "security", // secrets, roles, sandboxes and TLS
  "sites", // fronts, load balancers and their certificates
  "state", // shared storage
  "status", // errors, events, metrics and the dashboard
  "updates", // deploys, rolling updates and rollbacks
  "upgrade", // upgrades of Khutulun itself
] as const;

export type Area = (typeof areas)[number];

export function parseArea(name: string): Area {
  const area = areas.find((each) => each === name);
  if (!area) throw new Error(`The area "${name}" is not one of ${areas.join(", ")}`);
  return area;
}
