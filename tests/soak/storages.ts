/** The file systems that the soak test can mount at /mnt/state. */
import { hosts } from "./operations.ts";

export interface Storage {
  readonly packages: string;
  readonly setup: readonly string[];
  /** The unit with the process that serves a host's mount. */
  readonly unit: string;
  readonly afterFault: readonly string[];
  /** The hosts store the state themselves, so a host that is cut off stops its instances, and a reinstalled host loses a brick. */
  readonly isOnHosts: boolean;
}

/** The same packages as in other scenarios, which have cached their layer. */
const packages =
  "etcd-client etcd-server haproxy keepalived patroni pgbackrest podman postgresql python3-etcd python3-psycopg2 restic";

export const storages: Readonly<Record<string, Storage>> = {
  bindfs: {
    packages,
    setup: hosts.map((host) => `${host}# /mnt/lab/examples/soak/mount_bindfs`),
    unit: "store",
    afterFault: [],
    isOnHosts: false,
  },
  glusterfs: {
    packages:
      `${packages} ansible-core glusterfs-client glusterfs-server openssh-server python3-apt`,
    setup: [
      ...hosts.map((host) => `${host}# /mnt/lab/ssh_host`),
      "h1# ansible-playbook -i h1,h2,h3 /mnt/lab/examples/three-hosts/three-hosts.yaml",
    ],
    unit: "mnt-state.mount",
    // GlusterFS survives the next fault only after it has healed.
    afterFault: [
      "h1 within 120s# gluster volume heal state info > ~/heals; grep -cx 'Number of entries: 0' ~/heals | grep -qx 3 || { cat ~/heals; ! sleep 3; }",
    ],
    isOnHosts: true,
  },
};
