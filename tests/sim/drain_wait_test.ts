/** A drain cannot finish if a client has lost its server, because the client's replacement cannot start. */
import { equal, match } from "node:assert/strict";
import { SimWorld } from "../laws/sim/sim_world.ts";
import { accountServer } from "../support/fixtures/account_server.ts";

const image = "localhost/witness:0";
const server = accountServer.replace(
  '"example.org/db:1"',
  `"${image}", command: [witness, db, "0"]`,
);
const web = {
  image,
  command: ["witness", "web", "0"],
  restart: "always",
  "x-khutulun": { connect: { URL: "db/shop" } },
};

for (
  const [loss, change, cause, repair] of [
    ["renamed", "deploy db p/renamed.yaml", 'now offers the account "shop" on "primary"', "shop"],
    ["deleted", "delete db", "there is no such service", "db p/db.yaml"],
  ]
) {
  Deno.test(`host drain names the cause and times out if the server of a client was ${loss}`, () =>
    SimWorld.with(async (world) => {
      const run = async (line, expectedCode = 0) => {
        const result = await world.khutulun(line.split(" "));
        equal(result.code, expectedCode, `${line}\n${result.stderr}`);
        return result;
      };
      await world.writeFolder("p", {
        "db.yaml": server,
        "renamed.yaml": server.replaceAll("main", "primary"),
        "compose.yaml": JSON.stringify({ services: { web } }),
        pw: "sesame",
      });
      await run("secret set pw --file p/pw");
      await run("service deploy db p/db.yaml");
      await run("service deploy shop p/compose.yaml");
      await run(`service ${change} --confirm`);
      const [{ host }] = JSON.parse((await run("instance list shop -o json")).stdout);

      const { stderr } = await run(`host drain ${host} --timeout 30s`, 7);
      const [progress, problem] = stderr.split("CLI_TIMEOUT");
      equal(progress.split(cause).length - 1, 1, `the wait names the cause once:\n${stderr}`);
      match(problem, new RegExp(`why: [^]*${cause}[^]*fix: +Deploy `));

      await run(`service deploy ${repair}`);
      await run(`host drain ${host}`);
    }));
}

Deno.test("host drain fails for a pinned instance, and reports that the other moves continue", () =>
  SimWorld.with(async (world) => {
    const run = (line) => world.khutulun(line.split(" "));
    const program = { image, command: ["witness", "web", "0"], restart: "always" };
    const deploy = { placement: { constraints: ["node.hostname == h1"] } };
    await world.writeFolder("p", {
      "compose.yaml": JSON.stringify({ services: { web: { ...program, deploy } } }),
    });
    equal((await run("service deploy pinned p/compose.yaml")).code, 0);
    const { code, stderr } = await run("host drain h1");
    equal(code, 1);
    match(stderr, /PLAN_STAYS[^]*other instances continue to move[^]*khutulun host uncordon h1/);
  }));
