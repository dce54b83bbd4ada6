import { deepEqual, equal, match } from "node:assert/strict";
import { convert } from "./convert.ts";

type Services = Readonly<Record<string, readonly string[]>>;

function project(services: Services, files: Readonly<Record<string, string>> = {}) {
  const entries = Object.entries(services).map((
    [name, volumes],
  ) => [name, { image: "a/b:1", volumes }]);
  const names = Object.values(services).flat().flatMap((each) => /^\w[^:]*/.exec(each) ?? []);
  const volumes = Object.fromEntries(names.map((name) => [name, {}]));
  const text = JSON.stringify({ services: Object.fromEntries(entries), volumes });
  return convert({ "compose.yaml": text, ...files });
}

/** Returns the node and its host path for each mount point. */
async function mountsOf(services: Services): Promise<Record<string, string>> {
  const { node } = await project(services);
  return Object.fromEntries(
    Object.keys(services).flatMap((name) => node[name].requirements ?? []).flatMap((each) => {
      if (!each.directory) return [];
      const { node: target, relationship } = each.directory as {
        node: string;
        relationship: { properties: { inside: string } };
      };
      const { path = "" } = node[target].properties ?? {};
      return [[relationship.properties.inside, `${target} ${path}`.trim()]];
    }),
  );
}

Deno.test("import: the nodes and paths of directories do not depend on the order of the file", async () => {
  const services: Services = {
    web: ["./data:/a", "data:/b", "/one/data", "/two/data", "../one/x:/c", "../two/x:/d"],
    db: ["db:/e", "db-data:/f", "a.b:/g", "a-b:/h", "./pg/state:/i", "./redis/state:/j"],
  };
  const reversed = Object.entries(services).map(([name, list]) => [name, list.toReversed()]);
  const mounts = await mountsOf(services);
  deepEqual(await mountsOf(Object.fromEntries(reversed.toReversed())), mounts);
  deepEqual(mounts, {
    "/a": "web-a /srv/shop/data",
    "/b": "data",
    "/one/data": "web-data",
    "/two/data": "web-two-data",
    "/c": "web-c /srv/shop/x",
    "/d": "web-d /srv/shop/x-23800d",
    "/e": "db-ffe64c",
    "/f": "db-data",
    "/g": "a-b-data",
    "/h": "a-b",
    "/i": "db-i /srv/shop/pg/state",
    "/j": "db-j /srv/shop/redis/state",
  });
});

Deno.test("import: a reader shares the files of a writer that mounts a parent or a subfolder", async () => {
  const files = { "certs/live/a.pem": "one", "app.db": "" };
  const cases = [
    ["./certs:/certs", "./certs/live:/c:ro"],
    ["./certs/live:/certs", "./certs:/c:ro"],
    ["./certs:/certs", "./certs/live/a.pem:/c:ro"],
    ["./app.db:/app.db", "./app.db:/c:ro"],
  ];
  for (const [writer, reader] of cases) {
    const { node, template } = await project({ writer: [writer], reader: [reader] }, files);
    deepEqual([node.writer.artifacts, node.reader.artifacts], [undefined, undefined], reader);
    match(template, new RegExp(`/srv/shop/${reader.slice(2, reader.indexOf(":"))}\\b`));
  }
  for (const writer of ["./cert:/certs", "/:/host", "./certs/live/a.pem:/a.pem"]) {
    const { node } = await project({ writer: [writer], reader: ["./certs:/c:ro"] }, files);
    deepEqual(node.reader.properties.files, { "/c/live/a.pem": "a" }, writer);
  }
  const outside = await mountsOf({ writer: ["../certs:/certs"], reader: ["../certs/live:/c:ro"] });
  equal(outside["/c"], "live /srv/shop/certs/live");
});
