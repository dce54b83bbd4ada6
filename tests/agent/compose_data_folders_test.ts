/** A mounted folder that was deployed as data stays data, whatever files the project folder has later. */
import { deepEqual, doesNotMatch, equal, match } from "node:assert/strict";
import type { Connection } from "../../core/api/mod.ts";
import { problem } from "../../core/base/mod.ts";
import { ComposeHost } from "../support/cli/compose_host.ts";
import { serveInMemory } from "../support/fake_agent.ts";

const content = "./content:/app/content";
const stays =
  /differs .*\.\/content holds the service's data, so its local files are not deployed\n/;

function writeProject(cli: ComposeHost, mounts: string, more = ""): void {
  cli.files["site/shop/compose.yaml"] =
    `services:\n  app: { image: example.org/app:1, volumes: [${mounts}] }\n${more}`;
}

/** Returns the targets of the uploaded files in the units of the containers. */
function uploadedTargets(cli: ComposeHost): string[] {
  return Object.entries(cli.host.files()).filter(([path]) => /^\/etc\/.*app-0\.\w+$/.test(path))
    .flatMap(([, unit]) =>
      [...unit.matchAll(/^Volume=.*:(\/[\w/]+\.json):/gm)].map(([, target]) => target)
    );
}

Deno.test("compose: local files do not hide a data folder in any command, until the mount is read-only", () =>
  ComposeHost.with(async (cli) => {
    writeProject(cli, content);
    cli.files["site/services.yaml"] = "name: site\nservices: { shop: { template: ./shop } }\n";
    await cli.succeed("apply site --yes");
    const pids = cli.pids();
    cli.files["site/shop/content/pages.json"] = "[]";
    for (const verb of ["plan", "deploy", "update"]) {
      const { stderr, stdout } = await cli.succeed(`service ${verb} shop site/shop`);
      match(stdout, /No changes/, verb);
      match(stdout + stderr, new RegExp(`${stays.source}.*":ro"`), verb);
    }
    match(
      (await cli.succeed("apply site --yes")).stdout,
      new RegExp(`${stays.source}[^]*No changes`),
    );
    deepEqual([cli.pids(), uploadedTargets(cli)], [pids, []]);

    writeProject(cli, `${content}:ro`);
    doesNotMatch((await cli.succeed("service deploy shop site/shop --confirm")).stderr, stays);
    deepEqual(uploadedTargets(cli), ["/app/content/pages.json"]);
  }));

Deno.test("compose: a deployer on another machine keeps a data folder, also as a volume of a confined namespace", () =>
  ComposeHost.with(async (cli) => {
    await cli.succeed("namespace confine team");
    writeProject(cli, content);
    for (const namespace of ["default", "staging", "team"]) {
      await cli.succeed(`service deploy ${namespace}/shop site/shop`);
      const { stderr, stdout } = await cli.succeed(`service deploy ${namespace}/shop /ci/work`, {
        caller: { role: namespace === "team" ? "deployer" : "admin", name: "ci", from: "10.0.0.9" },
        files: {
          "/ci/work/compose.yaml": cli.files["site/shop/compose.yaml"],
          "/ci/work/content/pages.json": "[]",
        },
      });
      match(stdout, /No changes/, namespace);
      match(stderr, stays, namespace);
    }
  }));

Deno.test("compose: a data folder stays data if its mounts are edited", () =>
  ComposeHost.with(async (cli) => {
    cli.files["site/shop/conf/pages.json"] = "{}";
    writeProject(cli, `${content}, ./conf/pages.json:/app/content/pages.json:ro`);
    await cli.succeed("service deploy shop site/shop");
    deepEqual(uploadedTargets(cli), ["/app/content/pages.json"]);
    cli.files["site/shop/content/pages.json"] = "[]";
    cli.files["site/shop/content/en/posts.json"] = "[]";
    for (const mounts of [content, "./content:/moved", "./content:/moved, ./content/en:/en"]) {
      writeProject(cli, mounts);
      await cli.succeed("service deploy shop site/shop --confirm");
      deepEqual(uploadedTargets(cli), [], mounts);
    }
  }));

Deno.test("compose: local data blocks only the first deploy of a folder", () =>
  ComposeHost.with(async (cli) => {
    writeProject(
      cli,
      content,
      `  backup: { image: example.org/backup:1, volumes: [${content}:ro] }`,
    );
    cli.files["site/shop/content/pages.db"] = "\0";
    match((await cli.run("service deploy shop site/shop")).stderr, /IMPORT_UNSUPPORTED/);
    await cli.succeed("service deploy shop site/shop --ignore local-data");
    for (const option of ["", " --ignore local-data"]) {
      const { stderr } = await cli.succeed(`service deploy shop site/shop${option}`);
      match(stderr, stays);
      doesNotMatch(stderr, /IMPORT_|cp -a/);
    }
  }));

Deno.test("compose: a data folder that is named like a file stays a folder if it is missing locally", () =>
  ComposeHost.with(async (cli) => {
    writeProject(cli, "./graph.db:/data");
    cli.files["site/shop/graph.db/.gitkeep"] = "";
    await cli.succeed("service deploy shop site/shop");
    delete cli.files["site/shop/graph.db/.gitkeep"];
    match((await cli.succeed("service deploy shop site/shop")).stdout, /No changes/);
  }));

Deno.test("compose: a folder that was deployed as configuration gets its new files", () =>
  ComposeHost.with(async (cli) => {
    writeProject(cli, `${content}, ./content/conf:/conf, ./secret:/secret, ./pages:/pages:ro`);
    cli.files["site/shop/secret/.env"] = "A=1";
    cli.files["site/shop/content/pages.db"] = "\0";
    cli.files["site/shop/content/conf/old.json"] = "{}";
    await cli.succeed("service deploy shop site/shop --ignore local-data");
    delete cli.files["site/shop/content/conf/old.json"];
    for (const folder of ["content/conf", "secret", "pages"]) {
      cli.files[`site/shop/${folder}/${folder.split("/").at(-1)}.json`] = "{}";
    }
    await cli.succeed("service deploy shop site/shop --confirm");
    deepEqual(uploadedTargets(cli).sort(), [
      "/conf/conf.json",
      "/pages/pages.json",
      "/secret/secret.json",
    ]);
  }));

Deno.test("compose: with an agent that does not report the deployed folders, the local files decide", () =>
  ComposeHost.with(async (cli) => {
    writeProject(cli, content);
    await cli.succeed("service deploy shop site/shop");
    cli.files["site/shop/content/pages.json"] = "[]";
    const served = serveInMemory(cli.agent.handlers);
    const problems = [problem("API_NOT_FOUND", { what: "There is no such route" })];
    for (
      const answer of [
        Response.json({ name: "shop" }),
        Response.json({ problems }, { status: 404 }),
      ]
    ) {
      const connection: Connection = {
        ...served,
        fetch: (address, init) =>
          String(address).endsWith("/data-folder")
            ? Promise.resolve(answer)
            : served.fetch(address, init),
      };
      const { code, stdout } = await cli.run("service plan shop site/shop", { connection });
      equal(code, 0);
      match(stdout, /content is copied to the host with read-only files/);
    }
  }));
