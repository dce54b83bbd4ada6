/** Runs the commands that replace a Git URL as a build context, with real Git and local repositories. */
import { deepEqual, equal } from "node:assert/strict";
import { convert } from "../../import/convert.ts";

const url = "https://git.example.org/app.git";

/** The repository has a submodule, and a commit on each of a branch, a tag and a pull request. */
const createRepository = `
git init -q -b main lib.git; echo lib > lib.git/file; git -C lib.git add .; git -C lib.git commit -qm lib
git init -q -b main app.git; cd app.git; git submodule -q add ../lib.git lib; mkdir 'my web'
commit() { echo $1 | tee Dockerfile > 'my web/Dockerfile'; git add .; git commit -qm $1; }
commit tagged; git tag v1; git rev-parse --short HEAD
git switch -qc next; commit branch
git switch -q --detach; commit pull; git update-ref refs/pull/1/head HEAD
git switch -q main; commit main`;

Deno.test("the fix for a Git context yields the files of its ref and folder, without the history", async () => {
  const root = await Deno.makeTempDir();
  const settings = {
    [`url.${root}/.insteadOf`]: "https://git.example.org/",
    ...{ "protocol.file.allow": "always", "user.name": "Test", "user.email": "test@example.org" },
  };
  const env = {
    GIT_CONFIG_GLOBAL: "/dev/null",
    GIT_CONFIG_PARAMETERS: Object.entries(settings).map((it) => `'${it.join("=")}'`).join(" "),
  };
  const shell = async (script: string) => {
    const { code, stdout, stderr } = await new Deno.Command("sh", {
      ...{ args: ["-ec", script], cwd: root, env },
    }).output();
    equal(code, 0, `${script}\n${new TextDecoder().decode(stderr)}`);
    return new TextDecoder().decode(stdout).trim();
  };
  const project = (context: string) => `services: { web: { build: "${context}" } }`;
  try {
    const commit = await shell(createRepository);
    for (
      const [suffix, version, folder] of [
        ["", "main", ""],
        ["#next", "branch", ""],
        ["#v1:my web", "tagged", "/my web"],
        ["#:my web", "main", "/my web"],
        ["#pull/1/head", "pull", ""],
        [`#${commit}`, "tagged", ""],
        ["?branch=next&subdir=my%20web", "branch", "/my web"],
      ]
    ) {
      const { fix } = (await convert(project(url + suffix))).notes.find(({ key }) =>
        key === "build"
      );
      const [, context, commands] = /"([^"]+)".*?(git clone .*)/s.exec(fix)!;
      equal(context, `./web-source${folder}`);
      await shell(`rm -rf web-source*; ${commands}`);
      equal(await shell("test ! -d web-source/.git; cat web-source/lib/file"), "lib");
      equal(await shell(`cat '${context}/Dockerfile'`), version, suffix);
      const { notes } = await convert({
        "compose.yaml": project(context),
        [`${context}/Dockerfile`]: "FROM scratch",
      });
      deepEqual(notes.filter(({ kind }) => kind === "lost"), []);
    }
  } finally {
    await Deno.remove(root, { recursive: true });
  }
});
