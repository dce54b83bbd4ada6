/** Builds Debian packages with dpkg-deb. */
import { about } from "./about.ts";
import { must } from "../../../tests/lab/command.ts";
import { maintainerScripts, makeTree, type PackageOptions, packageVersion } from "./tree.ts";

/** Maps `uname -m` names to dpkg's architecture names. */
const debArchitectures: Readonly<Record<string, string>> = {
  x86_64: "amd64",
  aarch64: "arm64",
};

const timeoutMs = 300_000;

/** Builds a .deb in `target` and returns its path. The package is compressed, because the output of `deno compile` is not. */
export async function makeDeb(options: PackageOptions, target: string): Promise<string> {
  const architecture = debArchitectures[options.machine];
  const version = `${packageVersion(options.version)}-${options.revision}`;
  const path = `${target}/khutulun_${version}_${architecture}.deb`;
  const folder = await Deno.makeTempDir({ prefix: "khutulun-deb-" });
  try {
    await Deno.chmod(folder, 0o755);
    await makeTree(folder, "deb", options);
    await Deno.mkdir(`${folder}/DEBIAN`);
    const { afterInstall, beforeRemove } = await maintainerScripts();
    await Deno.writeTextFile(`${folder}/DEBIAN/postinst`, afterInstall, { mode: 0o755 });
    await Deno.writeTextFile(`${folder}/DEBIAN/prerm`, beforeRemove, { mode: 0o755 });
    const { size } = await Deno.stat(options.executable);
    await Deno.writeTextFile(
      `${folder}/DEBIAN/control`,
      [
        "Package: khutulun",
        `Version: ${version}`,
        `Architecture: ${architecture}`,
        `Maintainer: ${about.maintainer}`,
        `Installed-Size: ${Math.ceil(size / 1024)}`,
        "Depends: libc6 (>= 2.27), libgcc-s1",
        "Recommends: systemd",
        "Suggests: podman",
        "Section: admin",
        "Priority: optional",
        `Description: ${about.summary}`,
        ...about.description.map((line) => ` ${line}`),
        "",
      ].join("\n"),
    );
    await must([
      "dpkg-deb",
      "--root-owner-group",
      "-Zgzip",
      "-z6",
      "--build",
      folder,
      `${path}.new`,
    ], {
      env: { SOURCE_DATE_EPOCH: `${options.epoch}` },
      timeoutMs,
    });
    await Deno.rename(`${path}.new`, path);
  } finally {
    await Deno.remove(folder, { recursive: true });
  }
  return path;
}
