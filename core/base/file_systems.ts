/** File system types that several machines can mount at once. Unlisted FUSE types are treated as local. */
const sharedTypes: ReadonlySet<string> = new Set([
  "nfs",
  "nfs4",
  "cifs",
  "smb3",
  "ceph",
  "9p",
  "virtiofs",
  "afs",
  "beegfs",
  "gfs2",
  "gpfs",
  "lustre",
  "ocfs2",
  "fuse.ceph",
  "fuse.ceph-fuse",
  "fuse.glusterfs",
  "fuse.juicefs",
  "fuse.mfs",
  "fuse.s3fs",
  "fuse.sshfs",
]);

/**
 * Whether a file system type can be shared between machines. Accepts the kernel's name (`fuse.glusterfs`) and the name
 * used by mount(8) (`glusterfs`).
 */
export function isSharedFileSystem(type: string): boolean {
  return sharedTypes.has(type) || sharedTypes.has(`fuse.${type}`);
}

/** Whether a file system type loses its content on reboot. */
export function isMemoryFileSystem(type: string): boolean {
  return type === "tmpfs" || type === "ramfs";
}
