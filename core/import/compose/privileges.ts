import type { Writable } from "../../yaml/mod.ts";
import type { NodeDraft } from "../draft/mod.ts";
import type { ProjectContext } from "./service_import.ts";
import { get, itemsOf, peek } from "./tree.ts";

/**
 * Keeps the privileges of imported containers. Compose and podman let programs gain privileges through setuid bits and
 * file capabilities unless the file says `no-new-privileges`. The profile has the opposite default.
 */
export function addPrivilegeOptOuts({ draft, services, pods }: ProjectContext): void {
  for (const name of services.keys()) {
    const node = draft.nodes.get(name)!;
    if (removeNoNewPrivileges(node)) continue;
    node.properties.set("allow_new_privileges", true);
    pods.get(name)?.properties.set("allow_new_privileges", true);
  }
}

const lowPorts = "net.ipv4.ip_unprivileged_port_start";

/** Lets every user listen on ports below 1024 in a container's own network namespace. Docker does so, but podman does not. */
export function allowLowPorts({ draft, services, pods }: ProjectContext): void {
  for (const [name, service] of services) {
    const hasOwnNetwork = /^(bridge|default|)$/.test(peek(get(service, "network_mode")) ?? "");
    if (!hasOwnNetwork || get(service, "sysctls", lowPorts)) continue;
    (pods.get(name) ?? draft.nodes.get(name)!).addArguments(`--sysctl=${lowPorts}=0`);
  }
}

/** Removes podman's limit of 2,048 processes. As in Docker, systemd's limit for each unit remains. */
export function removeProcessLimits({ draft, services }: ProjectContext): void {
  for (const name of services.keys()) {
    const node = draft.nodes.get(name)!;
    const words = node.properties.get("podman_arguments") as Writable[] | undefined;
    if (!words?.includes("--pids-limit")) node.addArguments("--pids-limit=-1");
  }
}

/** The capabilities that Docker grants by default, and podman does not. For example, ping and sshd need them. */
const dockerCapabilities = ["AUDIT_WRITE", "MKNOD", "NET_RAW"];

/** Grants Docker's default capabilities, except for those that the service drops. */
export function addDockerCapabilities({ draft, services }: ProjectContext): void {
  for (const [name, service] of services) {
    const listed = ["cap_add", "cap_drop"].flatMap((key) => itemsOf(get(service, key)))
      .map((item) => peek(item)?.toUpperCase().replace(/^CAP_/, ""));
    const missing = dockerCapabilities.filter((each) => !listed.includes(each));
    const hasAll = listed.includes("ALL") || peek(get(service, "privileged")) === "true";
    const { properties } = draft.nodes.get(name)!;
    // The kernel ignores two of them in a user namespace, and a confined namespace refuses the third.
    if (hasAll || missing.length === 0 || properties.get("user_namespace") === true) continue;
    const added = properties.get("add_capabilities") as Writable[] | undefined ?? [];
    properties.set("add_capabilities", [...added, ...missing]);
  }
}

/** Removes the podman option `--security-opt no-new-privileges`, and returns whether the node had that option. */
function removeNoNewPrivileges({ properties }: NodeDraft): boolean {
  const words = properties.get("podman_arguments") as Writable[] | undefined ?? [];
  const at = words.findIndex((word, at) =>
    words[at - 1] === "--security-opt" && /^no-new-privileges([:=]true)?$/.test(String(word))
  );
  if (at < 0) return false;
  // The errors of a confined namespace find their source lines by the index of an option.
  if (properties.has("user_namespace")) return true;
  if (words.length === 2) properties.delete("podman_arguments");
  else properties.set("podman_arguments", words.toSpliced(at - 1, 2));
  return true;
}
