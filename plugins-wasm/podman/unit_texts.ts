import { Host, Item, plainValue } from "../../plugin-pdk/assemblyscript/mod";
import { volumeOptionsWord } from "../_shared/image_volumes";
import { podmanPath } from "../_shared/podman_path";
import { slotOf } from "../_shared/slot";
import { quadletWords, quoteAll } from "../_shared/unit_syntax";
import { bridgeAddressLines } from "./bridge_address";
import { Container } from "./container";
import { checkCommand, checkPrefix, isConfined } from "./image_check";
import { isJob, mayExit, withRetries } from "./job";
import { Mounts } from "./mounts";
import { networkUnitLines } from "./network";
import { quadletImage } from "./options";
import { podUnit } from "./pod_members";

/**
 * Waits up to 30 seconds for a default route while the user's manager starts. A rootless container copies the host's
 * addresses and name servers only once, and a user unit cannot depend on network-online.target.
 */
const awaitingNetwork =
  "case $(systemctl --user is-system-running) in initializing|starting) for _ in $(seq 30); do " +
  '[ -z "$(ip route show default; ip -6 route show default)" ] || break; sleep 1; done; esac';

/** Returns the start of the `[Service]` section. */
export function serviceSection(host: Host): string[] {
  if (host.systemd != "user") return ["[Service]"];
  return ["[Service]", `ExecStartPre=-${quoteAll(["sh", "-c", awaitingNetwork])}`];
}

/**
 * Returns the line that treats exit code 143 as success. Podman exits with that code if SIGTERM stopped the container.
 * With `may_exit`, a success keeps the unit active, so only exit code 0 may be a success.
 */
function successLines(item: Item): string[] {
  return mayExit(item) ? [] : ["SuccessExitStatus=143"];
}

/** Returns a container's quadlet file, from which podman's generator creates a unit. */
export function quadletText(item: Item, container: Container, image: string, host: Host): string {
  const lines = unitSection(item, host);
  // By default, podman makes a user unit wait up to 90 seconds for a system target that few hosts reach.
  if (host.systemd == "user") lines.push("[Quadlet]\nDefaultDependencies=false\n");
  lines.push("[Container]");
  lines.push(`ContainerName=${container.name}`);
  lines.push(`Image=${quadletImage(image)}`);
  // Separate steps fetch the image, so that a start never waits for a pull.
  lines.push("Pull=never");
  const options = container.options.lines();
  for (let i = 0; i < options.length; i++) lines.push(options[i]);
  if (new Mounts(container).storeImageVolumes) lines.push(`PodmanArgs=${volumeOptionsWord}`);
  if (container.command.length > 0) lines.push(`Exec=${quadletWords(container.command)}`);
  lines.push("");
  lines.push(serviceSection(host).join("\n"));
  return lines.concat(agentLines(item, container, image, host)).concat(successLines(item)).concat([
    "",
  ])
    .join("\n");
}

/**
 * Returns a plain service unit for the container, for jobs and for podman versions without sufficient quadlet support.
 */
export function serviceText(item: Item, container: Container, image: string, host: Host): string {
  const podman = podmanPath();
  const isUsers = host.systemd == "user";
  // A job's output goes through its unit, so that the journal can distinguish the runs.
  const how = isJob(item)
    ? (isUsers ? ["--log-driver=none"] : ["--log-driver=none", "--cgroups=split"])
    : isUsers
    ? ["--log-driver=journald"]
    : ["--detach", "--cgroups=split", "--sdnotify=conmon"];
  const run = [podman, "run", "--name", container.name, "--replace", "--rm", "--pull=never"].concat(
    how,
  );
  const words = [quoteAll(run)].concat(container.options.words());
  if (new Mounts(container).storeImageVolumes) words.push(volumeOptionsWord);
  words.push(quoteAll([image]));
  if (container.command.length > 0) words.push(quoteAll(container.command));
  const removal = quoteAll([podman, "rm", "--force", "--volumes", "--ignore", container.name]);
  let lines = unitSection(item, host).concat(serviceSection(host));
  if (isJob(item)) {
    lines = lines.concat(isUsers ? ["Type=oneshot"] : ["Type=oneshot", "Delegate=yes"]);
  } else if (isUsers) lines.push("Type=exec");
  else lines = lines.concat(["Type=notify", "NotifyAccess=all", "Delegate=yes", "KillMode=mixed"]);
  lines = lines.concat(agentLines(item, container, image, host));
  if (isJob(item)) {
    // Each retry starts a new container, so a job has the check in its command.
    if (isConfined(item)) words.unshift(quoteAll(checkPrefix(image)));
    lines.push(`ExecStart=${withRetries(item, words.join(" "))}`);
    return lines.concat([`ExecStopPost=-${removal}`, ""]).join("\n");
  }
  return lines.concat([
    `ExecStart=${words.join(" ")}`,
    `ExecStop=${removal}`,
    `ExecStopPost=-${removal}`,
  ]).concat(successLines(item)).concat([""]).join("\n");
}

export function unitSection(item: Item, host: Host): string[] {
  const lines = ["[Unit]", `Description=${plainValue(`${slotOf(item)} of ${item.service}`)}`];
  // If firewalld started later, it would remove the rules for published ports.
  if (host.systemd == "system") lines.push("After=firewalld.service");
  // With `Requisite`, the container stops and restarts with its pod, but never starts a stopped pod.
  const pod = podUnit(item);
  if (pod.length > 0) lines.push(`Requisite=${pod}`);
  return lines.concat(networkUnitLines(item)).concat([""]);
}

/** Returns the `[Service]` lines for the volumes, for `may_exit`, for the mesh socket directory, for the image check, for reloading files and for the bridges. */
function agentLines(item: Item, container: Container, image: string, host: Host): string[] {
  // After `podman volume prune`, podman would create an empty volume elsewhere under the same name.
  const lines: string[] = [];
  for (let i = 0; i < container.volumes.length; i++) {
    lines.push(`ExecStartPre=${quoteAll(container.volumes[i].createCommand(podmanPath()))}`);
  }
  if (mayExit(item)) lines.push("RemainAfterExit=yes");
  if (container.socketDirectory.length > 0) {
    lines.push(`ExecStartPre=${quoteAll(["mkdir", "--parents", container.socketDirectory])}`);
  }
  // An image's id does not cover its annotations, so a later pull can change even a pinned image.
  if (isConfined(item) && !isJob(item)) lines.push(`ExecStartPre=${quoteAll(checkCommand(image))}`);
  return lines.concat(container.reload.lines(container.name)).concat(
    bridgeAddressLines(item, host),
  );
}

/** Keeps the podman of a running container's `ExecStart`, so that the installation of another podman restarts nothing. */
export function withRunningPodman(text: string, written: string): string {
  const at = written.indexOf("/podman run ");
  const before = written.substring(written.lastIndexOf("\n", at), at);
  if (at < 0 || !before.startsWith("\nExecStart=/usr/")) return text;
  return text.replace(`\nExecStart=${podmanPath()} run `, `${before}/podman run `);
}
