/** The package metadata that all formats share. */
export const about = {
  maintainer: "Khutulun <khutulun@localhost>",
  summary: "service orchestrator that leaves plain units on the hosts",
  description: [
    "Khutulun runs services of containers and processes on a cluster of Linux machines, the way a good",
    "sysadmin would have set them up by hand: as podman quadlets and systemd units.",
    "Without Khutulun, the services keep running.",
  ],
  licence: "Apache-2.0",
};
