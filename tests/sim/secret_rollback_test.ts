/** Tests the secrets of a compose project in automatic and manual rollbacks. */
import { deepEqual, doesNotMatch, equal, match, notEqual } from "node:assert/strict";
import { ComposeHost } from "../support/cli/compose_host.ts";

Deno.test("an automatic rollback restores a secret, and a manual rollback restores it on request", async () => {
  let host: ComposeHost;
  const hasValue = (value: string) =>
    host.filesWith(value).some((path) => path.startsWith("/run/"));
  await ComposeHost.with(async (cli) => {
    host = cli;
    cli.files["shop/compose.yaml"] = `services:
  web: { image: "example.org/web:1", restart: always, environment: { API_TOKEN: "\${API_TOKEN}" }, deploy: { replicas: 2 } }
`;
    await cli.succeed("service deploy shop shop -i API_TOKEN=first-value");
    const before = cli.pids();
    const { stderr } = await cli.run("service deploy shop shop -i API_TOKEN=wrong-value");
    match(
      stderr.replace(/\s+/g, " "),
      /AGENT_ROLLED_BACK.*earlier value of the secret "shop--api-token"/,
    );
    await cli.host.clock.advance(30_000);
    deepEqual([Object.keys(cli.pids()).length, cli.filesWith("wrong-value")], [2, []]);
    equal(
      cli.pids()["web-1"],
      before["web-1"],
      "the replica that the update did not reach keeps running",
    );
    doesNotMatch((await cli.run("why shop")).stdout, /started with an earlier value/);

    await cli.succeed("service deploy shop shop -i API_TOKEN=second-value");
    match((await cli.succeed("service history shop")).stdout, /secret shop--api-token: changed/);
    match(
      (await cli.succeed("service rollback shop")).stderr,
      /"shop--api-token" keeps its current value/,
    );
    equal(hasValue("second-value"), true);
    const second = cli.pids();
    await cli.succeed("service rollback shop --to 1 --restore-secrets");
    deepEqual([hasValue("first-value"), hasValue("second-value")], [true, false]);
    for (const id of ["web-0", "web-1"]) notEqual(cli.pids()[id], second[id]);
  }, () => hasValue("wrong-value") ? { exitsAfterMs: 100, exitCode: 1 } : {});
});

Deno.test("undoing a held change of a secret leaves the old replica running", async () => {
  await ComposeHost.with(async (cli) => {
    cli.files["shop/compose.yaml"] = `services:
  web: { image: "example.org/web:1", restart: always, environment: { API_TOKEN: "\${API_TOKEN}", V: "\${V}" },
    deploy: { update_config: { order: start-first } } }
`;
    await cli.succeed("service deploy shop shop -i V=1 -i API_TOKEN=first-value");
    const before = cli.pids();
    for (const option of [" --restore-secrets", ""]) {
      const { stdout } = await cli.succeed(
        "service deploy shop shop -i V=2 -i API_TOKEN=second-value --hold",
      );
      await cli.succeed(`service rollback shop${option}`);
      deepEqual(cli.pids(), before, option);
      match(stdout, /To undo it: khutulun service rollback shop --restore-secrets/);
    }
  });
});

Deno.test("Ctrl-C during the release of a compose project exits with 130, and names the changed secret", () =>
  ComposeHost.with(async (cli) => {
    cli.files["shop/compose.yaml"] = `services:
  web: { image: "example.org/web:1", restart: always, environment: { API_TOKEN: "\${API_TOKEN}" } }
`;
    await cli.succeed("service deploy shop shop -i API_TOKEN=first-value");
    const stored = Promise.withResolvers();
    const { code, stderr } = await cli.run("service deploy shop shop -i API_TOKEN=second-value", {
      onStderr: (text) => text.includes("Stored") && stored.resolve(),
      interrupt: (press) => stored.promise.then(() => cli.host.clock.schedule(500, press)),
    });
    match(stderr, /has its new value\nThe deploy continues in the agent/);
    equal(code, 130);
  }));
