/**
 * Returns instructions for exporting a state directory from `server` over NFS and mounting it at the same path on
 * `client`.
 */
export function nfsSetupLines(
  { path, server, client, mode }: {
    readonly path: string;
    readonly server: string;
    readonly client: string;
    readonly mode: "system" | "user";
  },
): string[] {
  // Both /etc/exports and /etc/fstab need octal escapes for whitespace.
  const escaped = path.replaceAll(
    /[ \t\\]/g,
    (each) => `\\${each.charCodeAt(0).toString(8).padStart(3, "0")}`,
  );
  // The agent on the server writes as root, so the other agents must be root there too.
  const options = `rw,sync,no_subtree_check${mode === "system" ? ",no_root_squash" : ""}`;
  const source = server.includes(":") ? `[${server}]` : server;
  return [
    `On ${server}, install an NFS server, add this line to /etc/exports, and run exportfs -ra:`,
    `  ${escaped} ${client}(${options})`,
    `On ${client}, create the directory, add this line to /etc/fstab, and run mount -a:`,
    `  ${source}:${escaped} ${escaped} nfs hard,_netdev,bg 0 0`,
    singleServerWarning(server),
  ];
}

export function singleServerWarning(server: string): string {
  return `The state depends on ${server}: while that host is down, nothing fails over`;
}
