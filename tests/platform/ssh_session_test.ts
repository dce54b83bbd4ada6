import assert from "node:assert/strict";

const room = new URL("../../core/platform/mod.ts", import.meta.url).href;

const program = `
  const { sshSession } = await import(${JSON.stringify(room)});
  const session = sshSession();
  session.onEnd(() => { console.log("ended"); Deno.exit(); });
  console.log(session.address);
`;

Deno.test("sshSession() finds the SSH session through sudo, and detects when it ends", async () => {
  const path = await Deno.makeTempFile({ suffix: ".ts" });
  await Deno.writeTextFile(path, program);
  // The shell stands in for the one that sshd starts. Its child has a different environment and outlives it.
  const shell = new Deno.Command("sh", {
    args: [
      "-c",
      'env -u SSH_CONNECTION "$0" run -A --no-check "$1" & read -r _',
      Deno.execPath(),
      path,
    ],
    env: { SSH_CONNECTION: "10.0.0.9 50000 10.0.0.1 22" },
    stdin: "piped",
    stdout: "piped",
  }).spawn();
  const output = shell.stdout.pipeThrough(new TextDecoderStream()).getReader();
  try {
    assert.equal((await output.read()).value, "10.0.0.1\n");
    await shell.stdin.close();
    assert.equal((await output.read()).value, "ended\n");
    assert.equal((await output.read()).done, true);
  } finally {
    await shell.status;
    await Deno.remove(path);
  }
});
