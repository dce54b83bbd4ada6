/**
 * Network isolation for browser tests. Chromium fails its queued requests with `ERR_NETWORK_CHANGED` if an address or a link of the
 * machine changes, as in every lab run. A batch that starts a browser therefore gets a network namespace with only loopback.
 */
import { pathToFileURL } from "node:url";
import type { Batch } from "./batches.ts";
import { root } from "./tiers.ts";

/** Whether a file of the batch imports the browser support of the dashboard's tests. */
export function usesBrowser({ files }: Batch): boolean {
  return files.some((path) =>
    /^(?:import|\}) .*\/support\/browser\.ts";$/m.test(
      Deno.readTextFileSync(new URL(path, pathToFileURL(root))),
    )
  );
}

/** Fills Deno's cache with the dependencies of the module `$1`, and with the packages that build the manual's site. */
const downloadScript = [
  '"$0" cache --quiet "$1"',
  '"$0" install --quiet --frozen --node-modules-dir=none --config "$2.json" --lock "$2.lock"',
  'shift 2 && exec "$@"',
].join(" && ");

/**
 * Returns a command that runs `argv` in a new network namespace. The package registry is unreachable from that namespace, so the
 * command first downloads the packages that `module` needs.
 */
export function inPrivateNetwork(argv: readonly string[], module: string): string[] {
  const siteConfig = `${root}scripts/docs/site/vitepress`;
  const user = Deno.uid() === 0 ? [] : ["--map-root-user"];
  return [
    ...["/bin/sh", "-c", downloadScript, Deno.execPath(), module, siteConfig],
    ...["unshare", "--net", ...user, "/bin/sh", "-c", 'ip link set lo up && exec "$@"', "sh"],
    ...argv,
  ];
}
