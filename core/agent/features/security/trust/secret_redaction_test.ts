import { deepEqual, equal } from "node:assert/strict";
import { helloGraph } from "../../../../../tests/support/fixtures/hello_graph.ts";
import { jsonToClout } from "../../../../clout/mod.ts";
import { LocalFiles } from "../../../../platform/mod.ts";
import type { Item } from "../../../../plugin/mod.ts";
import { Redactors } from "../../../runtime/context/redactors.ts";
import { loadRedactor } from "../../../services/state/redaction.ts";
import type { ServiceState } from "../../../services/state/service_state.ts";
import { SecretFiles } from "./secret_files.ts";

const ref = { namespace: "default", service: "shop" };
const properties = { secrets: { PASSWORD_FILE: "db" } };
const item = {
  ...ref,
  id: "web-0",
  name: "khutulun.shop.web-0",
  types: ["org.khutulun:1.0::Process"],
  want: "running",
  properties,
  artifacts: {},
} as unknown as Item;

function stateOn(host: string): ServiceState {
  const clout = jsonToClout(JSON.parse(helloGraph({ properties })));
  const instances = [{ id: item.id, host }];
  return { ref, graph: { generation: 1, spec: { clout } }, instances } as unknown as ServiceState;
}

Deno.test("a secret's current value and its last 16 values are redacted, also after the agent restarts", async () => {
  const runtime = await Deno.makeTempDir({ prefix: "khutulun-test-" });
  try {
    const [files, redactors] = [new LocalFiles(), new Redactors()];
    const values = Array.from({ length: 18 }, (_, index) => `<password ${index}>`);
    let current = "";
    const secrets = new SecretFiles({
      ...{ files, redactors, runtime, processes: undefined as never },
      open: () => Promise.resolve(new TextEncoder().encode(current)),
    });
    for (current of values) equal((await secrets.provide([item])).size, 0);
    const expected = [values[0], ...Array(17).fill("[redacted]")];
    deepEqual(redactors.of(ref).json(values), expected);
    deepEqual(redactors.of({ ...ref, service: "other" }).json(values), values);

    const options = { paths: { runtime } };
    const restarted = { files, host: "alpha", options, redactors: new Redactors() } as never;
    deepEqual((await loadRedactor(restarted, stateOn("alpha"))).json(values), expected);
    deepEqual((await loadRedactor(restarted, stateOn("bravo"))).json(values), values);

    await secrets.remove(item.name);
    deepEqual(await files.list(`${runtime}/secrets`), []);
  } finally {
    await Deno.remove(runtime, { recursive: true });
  }
});
