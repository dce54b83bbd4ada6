/** Runs the podman plugin's script for anonymous volumes on real file systems. */
import assert from "node:assert/strict";
import { testWith } from "../../support/needs.ts";
import {
  anonymous,
  db,
  directory,
  script,
  volumes,
  withOldContainer,
} from "../../support/plugins/old_container.ts";

/** The commands that change files. Each is preceded by a fault point, at which the script can be killed. */
const commands = ["mv", "rm", "rmdir", "mkdir", "ln", "sync", "unshare"];

async function scriptText(): Promise<string> {
  let text = "";
  await withOldContainer("5.4.2", async (host) => {
    await host.apply("podman", "reconcile", [db()]);
    text = host.machine.disk.texts()[script];
  });
  return text;
}

/** A volume with the file `rows`, and a mount below `parent` with a file that the volume covers. */
class Host implements Disposable {
  readonly root: string = Deno.realPathSync(Deno.makeTempDirSync());
  readonly mount: string;

  constructor(text: string, parent?: string) {
    const { root } = this;
    this.mount = Deno.realPathSync(Deno.makeTempDirSync({ dir: parent }));
    const data = `${root}/volumes/${anonymous}/_data`;
    for (const path of [data, `${this.mount}/pg/data`, `${root}/bin`, `${root}/outside/data`]) {
      Deno.mkdirSync(path, { recursive: true });
    }
    Deno.writeTextFileSync(`${data}/rows`, "rows");
    Deno.chownSync(data, 999, 998);
    Deno.writeTextFileSync(`${this.mount}/pg/data/covered`, "covered");
    Deno.writeTextFileSync(
      `${root}/script`,
      text.replace(volumes, `${root}/volumes`).replace(directory, this.mount),
    );
    const write = (name: string, body: string): void =>
      Deno.writeTextFileSync(`${root}/bin/${name}`, `#!/bin/sh\n${body}\n`, { mode: 0o755 });
    write("podman", `/bin/rm -rf ${root}/volumes/${anonymous}`);
    for (const name of commands) {
      write(
        name,
        `echo >> ${root}/count; [ $(wc -l < ${root}/count) != "$KILL_AT" ] || kill -9 0\n` +
          `exec /usr/bin/env PATH=/usr/bin:/bin ${name} "$@"`,
      );
    }
  }

  /** Moves the data. The script has its own process group, which a fault point kills. */
  async move(killAt = 0): Promise<Deno.CommandOutput> {
    const { root } = this;
    return await new Deno.Command("setsid", {
      args: ["sh", "-c", '[ ! -e "$0" ] || exec sh "$0" move', `${root}/script`],
      env: { PATH: `${root}/bin:/usr/bin:/bin`, KILL_AT: String(killAt), TMPDIR: root },
    }).output();
  }

  [Symbol.dispose](): void {
    for (const path of [this.root, this.mount]) Deno.removeSync(path, { recursive: true });
  }
}

const namesIn = (path: string): string[] => [...Deno.readDirSync(path)].map(({ name }) => name);

for (const [place, parent] of [["the same", undefined], ["another", "/dev/shm"]]) {
  testWith(
    ["root", "unshare"],
    `an interrupted move to ${place} file system loses no file`,
    async () => {
      const text = await scriptText();
      for (let killAt = 1, isKilled = true; isKilled; killAt++) {
        using host = new Host(text, parent);
        isKilled = (await host.move(killAt)).signal === "SIGKILL";
        assert.ok(isKilled || killAt > commands.length);
        assert.ok((await host.move()).success, `after fault point ${killAt}`);
        const data = `${host.mount}/pg/data`;
        assert.equal(Deno.readTextFileSync(`${data}/rows`), "rows");
        assert.equal(Deno.statSync(data).gid, 998);
        assert.equal(Deno.readTextFileSync(`${data}.~1~/covered`), "covered");
        assert.deepEqual(namesIn(`${host.root}/volumes`), []);
        assert.deepEqual(namesIn(`${host.mount}/pg`).filter((each) => each.startsWith(".")), []);
      }
    },
  );

  testWith(
    ["root", "unshare"],
    `a move to ${place} file system follows no symbolic link`,
    async () => {
      using host = new Host(await scriptText(), parent);
      const outside = `${host.root}/outside`;
      Deno.renameSync(`${host.mount}/pg`, `${host.mount}/real`);
      Deno.symlinkSync(outside, `${host.mount}/pg`);
      const { success, stderr } = await host.move();
      assert.ok(!success);
      assert.match(new TextDecoder().decode(stderr), /has a symbolic link/);

      Deno.removeSync(`${host.mount}/pg`);
      Deno.mkdirSync(`${host.mount}/pg`);
      Deno.symlinkSync(`${outside}/data`, `${host.mount}/pg/data`);
      assert.ok((await host.move()).success);
      assert.equal(Deno.readTextFileSync(`${host.mount}/pg/data/rows`), "rows");
      assert.deepEqual([namesIn(outside), namesIn(`${outside}/data`)], [["data"], []]);
    },
  );
}
