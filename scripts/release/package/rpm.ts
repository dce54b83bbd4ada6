/** Builds RPM packages with rpmbuild. */
import { about } from "./about.ts";
import { must } from "../../../tests/lab/command.ts";
import { maintainerScripts, makeTree, type PackageOptions, packageVersion } from "./tree.ts";

const timeoutMs = 300_000;

/**
 * Builds an .rpm in `target` and returns its path. The package is not compressed, because the executable is already
 * compressed.
 */
export async function makeRpm(options: PackageOptions, target: string): Promise<string> {
  const { machine, version, revision, epoch } = options;
  const folder = await Deno.makeTempDir({ prefix: "khutulun-rpm-" });
  const tree = `${folder}/tree`;
  try {
    await Deno.mkdir(tree);
    await makeTree(tree, "rpm", options);
    await Deno.writeTextFile(`${folder}/khutulun.spec`, await specOf(options, tree));
    await must([
      ...["rpmbuild", "-bb", "--quiet", "--target", `${machine}-linux`],
      ...["--define", `_topdir ${folder}`, `${folder}/khutulun.spec`],
    ], { env: { SOURCE_DATE_EPOCH: `${epoch}` }, timeoutMs });
    const name = `khutulun-${packageVersion(version)}-${revision}.${machine}.rpm`;
    await Deno.copyFile(`${folder}/RPMS/${machine}/${name}`, `${target}/${name}.new`);
    await Deno.rename(`${target}/${name}.new`, `${target}/${name}`);
    return `${target}/${name}`;
  } finally {
    await Deno.remove(folder, { recursive: true });
  }
}

/** Returns the spec file. It disables rpmbuild's post-processing of binaries, which would corrupt the executable. */
async function specOf({ version, revision }: PackageOptions, tree: string): Promise<string> {
  const { afterInstall, beforeRemove } = await maintainerScripts();
  // Escape "%", which starts a macro in a spec file.
  const script = (text: string) => text.replace(/^#!.*\n/, "").replaceAll("%", "%%");
  return `%global __os_install_post %{nil}
%global debug_package %{nil}
%global _build_id_links none
%global _binary_payload w6.gzdio
%global _buildhost localhost
%global use_source_date_epoch_as_buildtime 1
%global clamp_mtime_to_source_date_epoch 1

Name: khutulun
Version: ${packageVersion(version)}
Release: ${revision}
Summary: ${about.summary}
License: ${about.licence}
Packager: ${about.maintainer}
AutoReqProv: no
Requires: /bin/sh, coreutils, gzip, tar
Recommends: systemd
Suggests: podman

%description
${about.description.join("\n")}

%install
cp -a ${tree}/. %{buildroot}/

%post -p /bin/sh
${script(afterInstall)}
%preun -p /bin/sh
${script(beforeRemove)}
%files
%defattr(-,root,root,-)
/usr/bin/khutulun
/usr/share/bash-completion/completions/khutulun
/usr/share/zsh/site-functions/_khutulun
/usr/share/fish/vendor_completions.d/khutulun.fish
/usr/share/man/man1/khutulun*.1
/usr/share/man/man7/khutulun*.7
%license /usr/share/licenses/khutulun/LICENSE
%doc /usr/share/doc/khutulun
`;
}
