/** The services that a confined namespace accepts, from the rules in `docs/reference/confinement.md`. */
import type { Case, Node, Nodes, Packaging } from "./model.ts";
import { enclosingOf } from "./queries.ts";
import { backupFolder, shareFolder } from "./values.ts";

export const confinedPackaging: Packaging = { namespace: "tenant", isConfined: true };

export const grantOptions: readonly string[] = [
  ...["--share", shareFolder, "--backup-to", backupFolder, "--ports", "20000-31999"],
  ...["--certificate-name", "*.example.org", "--certificate-name", "*.example.net"],
];

export const refusedTypes: readonly string[] = [
  ...["Software", "Unit", "Package"],
  ...["Delegation", "Reaction"],
];

const ofPrograms = ["environment_files", "replaces", "fronts", "serves_sites", "site_features"];

const refusedProperties: Readonly<Record<string, readonly string[]>> = {
  Process: [...ofPrograms, "user", "group", "sandbox", "settings"],
  // The only generated capability is NET_RAW, and no generated build has a user namespace.
  Container: [
    ...ofPrograms,
    ...["host_network", "devices", "labels", "add_capabilities", "build_secrets"],
  ],
  Pod: ["podman_arguments", "allow_new_privileges"],
  Directory: ["path", "owner", "source", "filesystem", "options"],
  Network: ["subnet", "across_hosts"],
  Certificate: ["for_sites"],
  HealthCheck: ["url"],
  Backup: ["check", "environment", "secret_values"],
  Offer: ["grants"],
  Replication: ["recovery"],
};

const needUserNamespace = ["user", "mount_options", "podman_arguments", "allow_new_privileges"];

export function isRefusedProperty(type: string, name: string): boolean {
  return refusedProperties[type]?.includes(name) ?? false;
}

export function mayBeConfined(nodes: Nodes, format: Case["format"]): boolean {
  const isAllowed = (type: string, properties: object): boolean =>
    !refusedTypes.includes(type) &&
    !Object.keys(properties).some((name) => isRefusedProperty(type, name));
  return Object.entries(nodes).every(([id, node]) =>
    isAllowed(node.type, node.properties) && hasAllowedValues(node, format) &&
    Object.entries(node.policies).every(([type, { properties }]) => isAllowed(type, properties)) &&
    !node.scripts && !node.hasWorkflow && !node.isBuilt && node.artifact !== "Archive" &&
    !Object.values(node.links).some(({ scripts }) => scripts) &&
    (node.type !== "Process" || enclosingOf(nodes, id) === undefined)
  );
}

function hasAllowedValues(
  { type, properties, isInOwnFolder }: Node,
  format: Case["format"],
): boolean {
  switch (type) {
    case "Container":
      return properties.pull !== "never" &&
        (format === "compose" || "user_namespace" in properties ||
          "service_user" in properties && !needUserNamespace.some((name) => name in properties));
    case "Directory":
      return properties.mode !== "1777" && (!properties.shared_volume || isInOwnFolder === true);
    default:
      return true;
  }
}
