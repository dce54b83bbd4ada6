import assert from "node:assert/strict";
import { hardValues } from "../../../../../tests/support/fixtures/hard_values.ts";
import { valuesText } from "../../../services/state/secret_values.ts";
import { renderStartScript, secretLine, type StartScript } from "./start_script.ts";

/** Runs a script until it exits or writes to stderr. */
async function run(path: string): Promise<{ readonly code?: number; readonly said: string }> {
  const child = new Deno.Command("sh", { args: [path], stderr: "piped", stdout: "null" }).spawn();
  const reader = child.stderr.pipeThrough(new TextDecoderStream()).getReader();
  let said = "";
  for (let next = await reader.read(); !next.done; next = await reader.read()) {
    said += next.value;
    if (!/Tries again/.test(said)) continue;
    child.kill("SIGKILL");
    await reader.cancel();
    await child.status;
    return { said };
  }
  return { code: (await child.status).code, said };
}

async function withScript(
  make: (folder: string) => Partial<StartScript>,
  test: (folder: string, start: () => ReturnType<typeof run>) => Promise<void>,
): Promise<void> {
  const folder = await Deno.makeTempDir({ prefix: "khutulun-test-" });
  const script = { title: "db-0 of shop", mode: "system", awaited: [], ...make(folder) } as const;
  await Deno.writeTextFile(`${folder}/start`, renderStartScript(script));
  try {
    await test(folder, () => run(`${folder}/start`));
  } finally {
    await Deno.remove(folder, { recursive: true });
  }
}

const secretsIn = (folder: string): Partial<StartScript> => ({
  secrets: {
    directory: `${folder}/run/it's here`,
    above: [`${folder}/run`],
    mode: 0o400,
    each: [{ name: "password", setAt: "2026-12-18", open: ["cat", `${folder}/kept`] }],
  },
});

Deno.test("the start script of a confined instance passes none of the unit's variables to its commands", async () => {
  const variablesSeen = async (clearsEnvironment: boolean): Promise<string> => {
    let seen = "";
    const each = [{ name: "seen", setAt: "2026-12-18", open: ["env"] }];
    const make = (folder: string): Partial<StartScript> => ({
      clearsEnvironment,
      secrets: { directory: folder, above: [], mode: 0o400, each },
    });
    await withScript(make, async (folder) => {
      const env = { CURL_HOME: "/tmp" };
      await new Deno.Command("sh", { args: [`${folder}/start`], env }).output();
      seen = await Deno.readTextFile(`${folder}/seen`);
    });
    return seen;
  };
  assert.match(await variablesSeen(false), /CURL_HOME/);
  assert.doesNotMatch(await variablesSeen(true), /CURL_HOME/);
});

Deno.test("the start script installs secrets with private permissions and keeps existing files", async () => {
  await withScript(secretsIn, async (folder, start) => {
    await Deno.writeTextFile(`${folder}/kept`, "tiger\n\0");
    assert.deepEqual(await start(), { code: 0, said: "" });
    const path = `${folder}/run/it's here/password`;
    assert.equal(await Deno.readTextFile(path), "tiger\n\0");
    assert.equal((await Deno.stat(path)).mode! & 0o777, 0o400);
    assert.equal((await Deno.stat(`${folder}/run/it's here`)).mode! & 0o777, 0o700);
    await Deno.writeTextFile(`${folder}/kept`, "old");
    await start();
    assert.equal(await Deno.readTextFile(path), "tiger\n\0");
    assert.deepEqual([...Deno.readDirSync(`${folder}/run/it's here`)].length, 1);
  });
});

Deno.test("the start script fails with a message if a secret cannot be opened", async () => {
  await withScript(secretsIn, async (folder, start) => {
    const { code, said } = await start();
    assert.equal(code, undefined);
    assert.match(said, /Not started: its secret "password" cannot be opened/);
    assert.deepEqual([...Deno.readDirSync(`${folder}/run/it's here`)], []);
  });
});

Deno.test("the start script sets variables to the same values as the agent", async () => {
  const values = [["PASSWORD", "password"], ["AGAIN", "password"]] as const;
  const withValues = (folder: string): Partial<StartScript> => ({
    secrets: { ...secretsIn(folder).secrets!, values },
  });
  await withScript(withValues, async (folder, start) => {
    for (const text of hardValues) {
      const value = new TextEncoder().encode(text);
      await Deno.writeFile(`${folder}/kept`, value);
      assert.deepEqual(await start(), { code: 0, said: "" });
      const directory = `${folder}/run/it's here`;
      const variables = values.map(([name, secret]) => ({ name, secret, value }));
      assert.equal(await Deno.readTextFile(`${directory}/values.env`), valuesText(variables));
      assert.equal(Deno.statSync(`${directory}/values.env`).mode! & 0o777, 0o400);
      await Deno.remove(directory, { recursive: true }); // simulates a reboot
    }
  });
});

Deno.test("the start script sleeps before failing if it cannot write the variables, so that systemd keeps retrying", async () => {
  const withoutSecret = (folder: string): Partial<StartScript> => ({
    secrets: { ...secretsIn(folder).secrets!, each: [], values: [["PASSWORD", "password"]] },
  });
  await withScript(withoutSecret, async (folder, start) => {
    const { code, said } = await start();
    assert.equal(code, undefined);
    assert.match(said, /Not started: its secrets cannot be written into variables/);
    assert.deepEqual([...Deno.readDirSync(`${folder}/run/it's here`)], []);
  });
});

Deno.test("the start script waits for dependencies only at boot", async () => {
  const awaited = [{ item: "db-0", command: ["false"] }];
  await withScript(() => ({ awaited }), async (_folder, start) => {
    assert.equal((await start()).code, 0);
  });
});

Deno.test("secretLine() stays on one line even if the secret's timestamp contains a newline", () => {
  const line = secretLine({ name: "key", setAt: "now\nrm -rf /", open: ["cat", "/a b"] });
  assert.equal(line, "give key cat '/a b' # set now rm -rf /");
});
