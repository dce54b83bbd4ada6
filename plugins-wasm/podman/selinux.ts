/** The labels and the policy that containers need under SELinux. */
import { exec, Item, readFile } from "../../plugin-pdk/assemblyscript/mod";
import { Container } from "./container";

const meshModule = "khutulun_mesh";

/** Returns the mount option that relabels agent-managed files if SELinux is enabled. */
export function relabelOption(): string {
  return readFile("/sys/fs/selinux/enforce") === null ? "" : ",z";
}

/** Returns warnings about access that the policy denies, and that only the administrator should grant. */
export function selinuxNotices(item: Item, container: Container): string[] {
  const notices: string[] = [];
  const words = item.properties.textsOr("podman_arguments", []).join(" ");
  if (words.includes("label=disable") || words.includes("--privileged")) return notices;
  for (let i = 0; i < container.unlabelled.length; i++) {
    const path = container.unlabelled[i];
    if (exec(["stat", "-L", "--format=%C", "--", path]).stdout.includes(":container_")) continue;
    notices.push(
      `SELinux may deny the container access to "${path}". If only containers use that directory, add "z" to its mount_options. ` +
        "For NFS, run: setsebool -P virt_use_nfs on",
    );
  }
  if (
    container.socketDirectory == "" ||
    exec(["semodule", "--list-modules"]).stdout.includes(meshModule)
  ) {
    return notices;
  }
  // The kernel checks the domain of the listening process, and not only the label of the socket's file.
  const context = exec(["id", "-Z"]).stdout.split(":");
  if (context.length < 3) return notices;
  notices.push(
    "SELinux denies containers the connection to the mesh socket. To allow it, run as root: " +
      `echo '(allow container_t ${
        context[2]
      } (unix_stream_socket (connectto)))' > ${meshModule}.cil && semodule -i ${meshModule}.cil`,
  );
  return notices;
}
