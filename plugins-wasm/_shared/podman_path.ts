import { listDirectory } from "../../plugin-pdk/assemblyscript/mod";

export const packagedPodman = "/usr/bin/podman";

/** Caches the path for the duration of the call. */
let path = "";

/** Returns the podman that systemd's search path yields. The first call reads the host, so it must precede all steps. */
export function podmanPath(): string {
  const folders = ["/usr/local/sbin", "/usr/local/bin"];
  for (let i = 0; i < folders.length && path == ""; i++) {
    const names = listDirectory(folders[i]);
    if (names !== null && names.includes("podman")) path = `${folders[i]}/podman`;
  }
  if (path == "") path = packagedPodman;
  return path;
}
