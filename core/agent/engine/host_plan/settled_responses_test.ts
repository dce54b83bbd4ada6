import { equal } from "node:assert/strict";
import { SettledResponses } from "./settled_responses.ts";

const built = (id, plugin, rest) => ({
  item: {
    id,
    name: id,
    kind: "instance",
    want: "running",
    types: ["org.khutulun:1.0::Port"],
    properties: {},
    ...rest,
  },
  plugin: { digest: "1", manifest: { name: plugin } },
});
const network = { types: ["org.khutulun:1.0::Network"] };
const [port, net] = [built("port", "tcp"), built("net", "podman", network)];

/** Returns the items that reach their plugins. */
async function asked(
  settled,
  items,
  { response = { phase: "ready" }, steps = [], meanwhile } = {},
) {
  let ids;
  const { responses } = await settled.answer("reconcile", items, (rest) => {
    ids = rest.map(({ item }) => item.id);
    meanwhile?.();
    return { responses: new Map(ids.map((id) => [id, response])), steps, problems: new Map() };
  });
  equal(responses.size, items.length);
  return ids.join(" ");
}

Deno.test("only passive resources are reused, until their input or a unit changes", async () => {
  const settled = new SettledResponses();
  const items = [
    port,
    net,
    built("web", "podman"),
    built("data", "directory"),
    built("wide", "podman", { ...network, properties: { overlay: {} } }),
  ];
  await asked(settled, items);
  equal(await asked(settled, items), "web data wide");
  settled.forget("web");
  equal(await asked(settled, [port, net]), "net");
  equal(
    await asked(settled, [built("port", "tcp", { properties: { callers: ["h2"] } }), net]),
    "port",
  );
});

Deno.test("a response is not reused if it needs work, or if the host has changed during the call", async () => {
  const settled = new SettledResponses();
  const cases = [
    { response: { phase: "failed" } },
    { response: { phase: "ready", again: true } },
    { steps: [{ item: "port" }] },
    { meanwhile: () => settled.forget("port") },
    {},
  ];
  for (const each of cases) equal(await asked(settled, [port], each), "port");
});
