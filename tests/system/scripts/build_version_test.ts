import assert from "node:assert/strict";
import { sourceVersion } from "../../../core/base/mod.ts";
import { buildVersion, commitFile, readCommit } from "../../../scripts/build/build_version.ts";
import { packageVersion } from "../../../scripts/release/package/tree.ts";
import { root } from "../../../scripts/test_run/tiers.ts";
import { must } from "../../lab/command.ts";
import { RealAgent } from "../../support/system/real_agent.ts";

Deno.test("a checkout and its archive name the same commit, and a plain copy inside another repository names none", async () => {
  const folder = await Deno.makeTempDir();
  try {
    const script = `cd "$0"; cp "$1/${commitFile}" "$1/.gitattributes" .
      git init -q; git add .; git -c user.name=test -c user.email=test@example.org commit -qm test
      mkdir archive copy; git archive HEAD | tar -xC archive; cp ${commitFile} copy; git rev-parse HEAD`;
    const env = { GIT_COMMITTER_DATE: "1700000000 +0000" };
    const hash = (await must(["sh", "-ec", script, folder, root], { env })).slice(0, 8);
    assert.deepEqual(await readCommit(folder), { hash, time: 1_700_000_000 });
    assert.deepEqual(await readCommit(`${folder}/archive`), { hash, time: 1_700_000_000 });
    const unknown = buildVersion(await readCommit(`${folder}/copy`), "0123456789");
    assert.equal(unknown, `${sourceVersion}+unknown.01234567`);
  } finally {
    await Deno.remove(folder, { recursive: true });
  }
});

Deno.test("version, host list and doctor print the version and the commit of the build", async () => {
  await RealAgent.with(async (agent) => {
    await agent.start(["--name", "test"]);
    const version = (await agent.run(["version", "-o", "name"])).stdout.trim();
    assert.equal(
      version.replace(/\.[0-9a-f]{8}$/, ""),
      `${sourceVersion}+${(await readCommit(root))!.hash}`,
    );
    for (const words of [["host", "list", "-o", "wide"], ["doctor"]]) {
      const { stdout } = await agent.run(words);
      assert(stdout.includes(version), stdout);
    }
  });
});

Deno.test("deno.json and package.json have the version of the sources", async () => {
  for (const name of ["deno.json", "package.json"]) {
    assert.equal(JSON.parse(await Deno.readTextFile(`${root}${name}`)).version, sourceVersion);
  }
});

Deno.test("dpkg orders a development version between two releases", async () => {
  for (const pair of [["0.1.0", "0.2.0-dev"], ["0.2.0-dev", "0.2.0"]]) {
    const [older, newer] = pair.map(packageVersion);
    await must(["dpkg", "--compare-versions", `${older}-2`, "lt", `${newer}-1`]);
  }
});
