/**
 * Declares the tools and privileges that a system or release test needs. If a need is not met, the test fails with the reason.
 */

import { whyNoPeer } from "../release/interop/memberlist_peer.ts";
import { quadletGeneratorPath } from "../lab/quadlet_generator.ts";
import { releasedCommits } from "../lab/released.ts";
import { whyNoKit } from "../release/plugin/kit_examples.ts";

/** The Docker Compose that the loader is compared with. */
export const composePath = "/opt/docker-compose-5.5.1/bin/docker-compose";

/** The browser for dashboard tests. */
export const chromiumPath = "/usr/bin/chromium";

/**
 * The prerequisites that a test can declare. Each check returns `undefined` if the prerequisite is met, and otherwise
 * the reason.
 */
const needs = {
  pebble: () => commandExists("pebble") ? undefined : "needs pebble (an ACME server)",
  restic: () => commandExists("restic") ? undefined : "needs restic",
  borg: () => commandExists("borg") ? undefined : "needs borg (the package borgbackup)",
  root: () => Deno.uid() === 0 ? undefined : "needs root",
  fuse: () =>
    exists("/dev/fuse") && commandExists("fusermount3")
      ? undefined
      : "needs FUSE (/dev/fuse, fusermount3)",
  bindfs: () => commandExists("bindfs") ? undefined : "needs bindfs (a FUSE file system)",
  corpus: () =>
    exists(corpusPath())
      ? undefined
      : `needs the TOSCA corpus at "${corpusPath()}" (set TOSCA_CORPUS)`,
  lab: () =>
    Deno.uid() === 0 && commandExists("systemd-nspawn") && labRootExists()
      ? undefined
      : "needs root, systemd-nspawn and the hosts' root file system (deno task lab --prepare makes it)",
  quadletGenerator: () =>
    exists(quadletGeneratorPath)
      ? undefined
      : "needs podman's quadlet generator (deno task lab --prepare installs it)",
  aarch64: () =>
    commandExists("qemu-aarch64") && exists("/usr/aarch64-linux-gnu/lib/libc.so.6")
      ? undefined
      : "needs qemu-user and libc6-arm64-cross",
  route: () =>
    /^\S+\t00000000\t/m.test(Deno.readTextFileSync("/proc/net/route"))
      ? undefined
      : "needs a default route",
  ipv6: () => hasIpv6() ? undefined : "needs IPv6 on the loopback interface",
  memberlist: () => whyNoPeer(),
  cKit: () => whyNoKit("c"),
  cppKit: () => whyNoKit("cpp"),
  javaKit: () => whyNoKit("java"),
  zigKit: () => whyNoKit("zig"),
  goKit: () => whyNoKit("go"),
  javascriptEngine: () =>
    exists(new URL("../../build/engine/quickjs.wasm", import.meta.url).pathname)
      ? undefined
      : "needs the engine for JavaScript (deno task engine makes it)",
  rustKit: () => whyNoKit("rust"),
  releasedCommit: () =>
    commandExists("git") && releasedCommits.every(hasCommit)
      ? undefined
      : "needs the released commits in the history of the checkout (git fetch --unshallow)",
  setpriv: () => commandExists("setpriv") ? undefined : "needs setpriv (util-linux)",
  unshare: () => commandExists("unshare") ? undefined : "needs unshare (util-linux)",
  apt: () =>
    ["apt-get", "dpkg-deb", "gpg"].every(commandExists)
      ? undefined
      : "needs apt-get, dpkg-deb and gpg (a Debian machine)",
  rpm: () => commandExists("rpmbuild") ? undefined : "needs rpmbuild (the package rpm)",
  zsh: () => commandExists("zsh") ? undefined : "needs zsh",
  fish: () => commandExists("fish") ? undefined : "needs fish",
  node: () => commandExists("node") ? undefined : "needs node",
  neovim: () => commandExists("nvim") ? undefined : "needs nvim (the package neovim)",
  chromium: () => exists(chromiumPath) ? undefined : "needs chromium (the package chromium)",
  compose: () =>
    exists(composePath) ? undefined : `needs "${composePath}" (.ci/install installs it)`,
  python3: () => commandExists("python3") ? undefined : "needs python3",
  pgbackrest: () =>
    commandExists("pgbackrest") && exists("/usr/lib/python3/dist-packages/psycopg2")
      ? undefined
      : "needs the packages postgresql, pgbackrest and python3-psycopg2",
  promtool: () => commandExists("promtool") ? undefined : "needs promtool (the package prometheus)",
  jq: () => commandExists("curl") && commandExists("jq") ? undefined : "needs curl and jq",
} as const;

export type Need = keyof typeof needs;

function hasCommit(commit: string): boolean {
  const args = ["cat-file", "-e", `${commit}^{commit}`];
  return new Deno.Command("git", { args, cwd: new URL(".", import.meta.url) }).outputSync().success;
}

function hasIpv6(): boolean {
  try {
    Deno.listen({ hostname: "::1", port: 0 }).close();
    return true;
  } catch {
    return false;
  }
}

/** Returns the folder of the external TOSCA corpus. */
export function corpusPath(): string {
  return Deno.env.get("TOSCA_CORPUS") ??
    new URL("../../../shared/tosca/corpus", import.meta.url).pathname;
}

/** Returns the reason why a prerequisite is not met, or `undefined` if it is met. */
export function unmetReason(need: Need): string | undefined {
  return needs[need]();
}

/** Registers a test that first checks its needs. */
export function testWith(
  wanted: readonly Need[],
  name: string,
  fn: (context: Deno.TestContext) => Promise<void> | void,
): void {
  Deno.test(name, (context) => {
    const reasons = wanted.flatMap((need) => unmetReason(need) ?? []);
    if (reasons.length === 0) return fn(context);
    throw new Error(`This test ${reasons.join(", and ")}. See "Tools" in docs/design/testing.md.`);
  });
}

/** Whether the lab's root file system exists. `deno task lab` builds it; tests never do. */
function labRootExists(): boolean {
  const cache = Deno.env.get("KHUTULUN_LAB_CACHE") ?? "/var/cache/khutulun-lab";
  return exists(cache) && [...Deno.readDirSync(cache)].some(({ name }) => /^root-\w+$/.test(name));
}

function exists(path: string): boolean {
  try {
    Deno.statSync(path);
    return true;
  } catch {
    return false;
  }
}

/** Whether a command is in PATH. */
export function commandExists(name: string): boolean {
  return (Deno.env.get("PATH") ?? "").split(":").some((folder) => exists(`${folder}/${name}`));
}
