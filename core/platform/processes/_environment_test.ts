import assert from "node:assert/strict";
import { commandEnvironment, environmentThroughShell } from "./_environment.ts";

Deno.test("commandEnvironment() lets the given variables override the defaults", () => {
  const environment = commandEnvironment({ LANG: "de_DE.UTF-8", A: "1" });
  assert.equal(environment.LANG, "de_DE.UTF-8");
  assert.equal(environment.A, "1");
  assert.ok(environment.PATH.length > 0);
});

Deno.test("commandEnvironment() removes Deno's node shim from PATH", async () => {
  const folder = await Deno.makeTempDir();
  const module = new URL("./_environment.ts", import.meta.url);
  const program = `console.log((await import("${module}")).commandEnvironment().PATH)`;
  const { stdout, stderr } = await new Deno.Command(Deno.execPath(), {
    args: ["eval", "--no-config", program],
    clearEnv: true,
    env: { PATH: folder, DENO_DIR: folder },
  }).output();
  await Deno.remove(folder, { recursive: true });
  assert.equal(new TextDecoder().decode(stdout), `${folder}\n`, new TextDecoder().decode(stderr));
});

Deno.test("environmentThroughShell() puts a variable into the arguments only if a shell would alter it", () => {
  const { outer, argv } = environmentThroughShell({ TOKEN: "secret", PWD: "/x", "a.b": "1" });
  assert.deepEqual(outer, { TOKEN: "secret" });
  assert.deepEqual(argv.slice(-2), ["PWD=/x", "a.b=1"]);
});
