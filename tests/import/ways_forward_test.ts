/** Follows the fixes of refused settings. */
import { deepEqual, doesNotMatch, match } from "node:assert/strict";
import { convert } from "./convert.ts";

const refusals = ({ notes }) => notes.filter(({ kind }) => kind === "lost");

Deno.test("import: the fix for a Git context shows no token, and other URLs are built by hand", async () => {
  const fixOf = async (context: string) =>
    refusals(await convert(`services: { web: { build: "${context}" } }`))[0].fix;
  const fix = await fixOf("https://me:sesame@example.org/app.git");
  match(fix, /git clone .* https:\/\/example\.org\/app\.git /);
  doesNotMatch(fix, /sesame/);
  match(await fixOf("github.com/acme/app#v1"), / https:\/\/github\.com\/acme\/app /);
  match(await fixOf("https://example.org/app.tar.gz"), /podman build/);
});

Deno.test("import: a fix with a line break stays a comment in the template", async () => {
  const { node } = await convert(
    'services: { web: { build: { context: missing, args: { TEXT: "a\\nb: [" } } } }',
  );
  deepEqual(Object.keys(node), ["net", "web"]);
});

Deno.test("import: without external, a proxy's network leaves a site that the front serves", async () => {
  const project = `services:
  web:
    image: example.org/web:1
    networks: [proxy]
    labels: ["traefik.http.routers.web.rule=Host(\`shop.example.org\`)", traefik.docker.network=proxy]
networks: { proxy: { name: edge, external: true } }`;
  match(refusals(await convert(project))[0].fix, /remove "external"/);
  const fixed = await convert(project.replace(", external: true", ""));
  deepEqual(refusals(fixed), []);
  deepEqual(Object.values(fixed.node).flatMap(({ properties }) => properties.sites ?? []), [
    "shop.example.org",
  ]);
});

Deno.test("import: an included project's database is on the client's network, and publishes no port", async () => {
  const client = (network: string) =>
    `services: { web: { image: "example.org/web:1", networks: [${network}] } }\n`;
  const refused = await convert(`${client("db_back")}networks: { db_back: { external: true } }`);
  match(refusals(refused)[0].fix, /under "include"/);
  const fixed = await convert({
    "compose.yaml": `${client("back")}include: [db/compose.yaml]`,
    "db/compose.yaml":
      'services: { db: { image: "example.org/db:1", networks: [back] } }\nnetworks: { back: {} }',
  });
  deepEqual(refusals(fixed), []);
  deepEqual([fixed.node.web.requirements, fixed.node.db.requirements], [
    [{ network: "back" }],
    [{ network: "back" }],
  ]);
});
