/** Provides Debian's node exporter as a package file, so that a scenario can test the installation of a real daemon. */
import { ensureFolder } from "./cache.ts";
import { must } from "./command.ts";
import { labCache } from "./laboratory.ts";

export const exporterPackageNeed = "node-exporter.deb";

/** Uses private package lists, because the machine may have none. */
const downloadScript = `
set -eu
mkdir -p "$1.new/lists/partial"
cd "$1.new"
apt() { apt-get --quiet -o "Dir::State::Lists=$PWD/lists" -o Dir::Cache::pkgcache= -o Dir::Cache::srcpkgcache= "$@"; }
apt update
apt download prometheus-node-exporter
mv prometheus-node-exporter_*.deb "$2"
rm -r lists
mv "$1.new" "$1"
`;

const downloadMsMax = 300_000;

/** Copies the package into the shared folder. It is downloaded once, and cached beside the root file systems. */
export async function stageExporterPackage(shared: string): Promise<void> {
  const folder = await ensureFolder(labCache, [downloadScript], async (path) => {
    const argv = ["sh", "-c", downloadScript, "sh", path, exporterPackageNeed];
    await must(argv, { timeoutMs: downloadMsMax });
  });
  await must(["cp", `${folder}/${exporterPackageNeed}`, shared]);
}
