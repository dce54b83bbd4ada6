import assert from "node:assert/strict";
import type { ApiHandlers } from "../../agent/mod.ts";
import {
  asideData,
  fakeAgent,
  type FakeAnswers,
  serveInMemory,
  usedData,
} from "../../../tests/support/fake_agent.ts";
import { runInMemory } from "../../../tests/support/cli/fake_environment.ts";

/** Returns the completions for the last word of a command line. */
async function propose(line: string, overrides: FakeAnswers = {}): Promise<string[]> {
  const connection = serveInMemory(fakeAgent(overrides));
  const args = ["completion", "words", "--", ...line.split(" ")];
  const { code, stdout, stderr } = await runInMemory(args, { connection });
  assert.deepEqual([code, stderr], [0, ""], line);
  return stdout.split("\n").filter(Boolean).map((each) => each.split("\t")[0]);
}

Deno.test("completion proposes commands, subcommands and options", async () => {
  assert.deepEqual(await propose("serv"), ["service"]);
  assert.deepEqual(await propose("service lo"), ["logs"]);
  assert.deepEqual(await propose("service deploy --dr"), ["--dry-run"]);
  assert.deepEqual(await propose("service list -o js"), ["json"]);
  assert.ok((await propose("")).includes("tosca"));
});

Deno.test("completion proposes nothing for hidden commands and invalid command lines", async () => {
  assert.deepEqual(await propose("completion w"), []);
  assert.deepEqual(await propose("nonsense list "), []);
  assert.deepEqual(await propose("service list --nonsense "), []);
});

Deno.test("completion proposes names fetched from the agent", async () => {
  assert.deepEqual(await propose("service show "), ["hello"]);
  assert.deepEqual(await propose("service show he"), ["hello"]);
  assert.deepEqual(await propose("service show x"), []);
  const [instance] = await propose("service logs hello ");
  assert.ok(instance);
  assert.deepEqual(await propose(`service exec -it hello ${instance.slice(0, 1)}`), [instance]);
  assert.deepEqual(await propose(`service exec -it hello ${instance} `), []);
  assert.deepEqual(await propose(`service restart hello ${instance} `), [instance]);
  assert.ok((await propose("why ")).includes("hello"));
  assert.deepEqual(await propose("service rollback hello --to "), ["2"]);
  assert.ok((await propose("host drain ")).length > 0);
  assert.ok((await propose("service list -n ")).length > 0);
});

Deno.test("completion for data commands proposes services, set-aside directories and copy ids", async () => {
  const gone = { ...asideData, ref: { namespace: "default", service: "gone" } };
  const list: ApiHandlers["data"]["list"] = ({ service }) =>
    Promise.resolve(
      [usedData, { ...usedData, directory: "data-1" }, asideData, gone].filter(({ ref }) =>
        service === undefined || ref.service === service
      ),
    );
  assert.deepEqual(await propose("data list ", { data: { list } }), ["hello", "gone"]);
  assert.deepEqual(await propose("data restore hello ", { data: { list } }), ["data-0"]);
  assert.deepEqual(await propose("data purge --older-than 7d hello ", { data: { list } }), [
    "data-0",
  ]);
  assert.deepEqual(await propose("data restore hello data-0 --copy ", { data: { list } }), [
    "7f3c",
  ]);
  assert.deepEqual(
    await propose("data restore hello data-1 --copy ", { data: { list } }),
    [],
  );
  assert.deepEqual(await propose("data purge --con", { data: { list } }), ["--confirm"]);
});

Deno.test("completion queries the namespace and service that are on the command line", async () => {
  const asked: unknown[] = [];
  const instances: ApiHandlers["services"]["instances"] = (filter) => {
    asked.push(filter);
    return Promise.resolve([]);
  };
  await propose("service logs -n team hello ", { services: { instances } });
  await propose("service logs other/hello ", { services: { instances } });
  assert.deepEqual(asked, [
    { namespace: "team", service: "hello" },
    { namespace: "other", service: "hello" },
  ]);
});

Deno.test("completion prints nothing if the request to the agent fails", async () => {
  const refused = () => Promise.reject(new Error("nobody is there"));
  assert.deepEqual(await propose("service show ", { services: { list: refused } }), []);
});
