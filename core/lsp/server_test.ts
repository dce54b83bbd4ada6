import { deepEqual, equal, match } from "node:assert/strict";
import {
  type Answer,
  editedUri as uri,
  MemoryEditor,
} from "../../tests/support/cli/memory_editor.ts";

const types = `tosca_definitions_version: tosca_2_0
node_types:
  Web: { properties: { port: { type: integer } }, requirements: [ db: { capability: Link, relationship: To } ] }
  Data: { capabilities: { link: Link } }
capability_types: { Link: {} }
relationship_types: { To: {} }
`;
const shop = `tosca_definitions_version: tosca_2_0
imports: [ types.yaml ]
service_template:
  node_templates:
    data: { type: Data }
    web:
      type: Web
      properties: { prt: 80 }
`;

const files = { "/home/me/My shop/types.yaml": types };

Deno.test("the server publishes updated diagnostics and offers quick fixes", async () => {
  const editor = new MemoryEditor(files);
  await editor.open(shop);
  deepEqual(await editor.problems(), ["TOSCA_UNDEFINED 7:20-23"]);
  const range = { start: { line: 7, character: 21 }, end: { line: 7, character: 21 } };
  const { result: [fix] } = await editor.ask("textDocument/codeAction", {
    textDocument: { uri },
    range,
    context: { diagnostics: [] },
  });
  equal(fix.edit.changes[uri][0].newText, "port");
  editor.change(2, 7, 20, 23, "port");
  deepEqual(await editor.problems(), []);
  equal((await editor.ask("shutdown")).result, null);
  editor.tell("exit");
  equal(await editor.over, 0);
});

Deno.test("the server accepts CRLF line endings and counts characters in UTF-16 code units", async () => {
  const editor = new MemoryEditor(files);
  await editor.open(shop.replace("prt: 80", 'port: "🐟", prt: 1').replaceAll("\n", "\r\n"));
  deepEqual(await editor.problems(), ["TOSCA_VALUE_TYPE 7:26-30", "TOSCA_UNDEFINED 7:32-35"]);
  editor.change(2, 7, 26, 30, "80");
  deepEqual(await editor.problems(), ["TOSCA_UNDEFINED 7:30-33"]);
  await editor.leave();
});

Deno.test("the server publishes diagnostics for an imported file, using its unsaved content if it is open", async () => {
  const wrong = {
    "/home/me/My shop/types.yaml": types.replace("{ Link: {} }", "{ Link: { x: 1 } }"),
  };
  const editor = new MemoryEditor(wrong);
  const imported = "file:///home/me/My%20shop/types.yaml";
  await editor.open(shop);
  deepEqual(await editor.problems(imported), ["TOSCA_KEYNAME_UNKNOWN 4:28-29"]);
  const textDocument = { uri: imported, version: 1, text: types };
  editor.tell("textDocument/didOpen", { textDocument });
  deepEqual(await editor.problems(imported), []);
  await editor.leave();
});

Deno.test("renaming a node template changes all references but not unrelated uses of the same word", async () => {
  const editor = new MemoryEditor(files);
  await editor.open(`${shop}      requirements: [ db: data ]
  outputs:
    data: { value: { $get_attribute: [ data, port ] } }
  policies: [ here: { type: data, targets: [ data, web ] } ]
`);
  const lines = async (character: number, line: number) => {
    const params = { textDocument: { uri }, position: { line, character }, newName: "store" };
    const { result } = await editor.ask("textDocument/rename", params);
    return result?.changes[uri].map(({ range: { start } }: Answer) =>
      `${start.line}:${start.character}`
    );
  };
  const wanted = ["4:4", "8:26", "10:39", "11:45"];
  deepEqual(await lines(5, 4), wanted);
  deepEqual(await lines(27, 8), wanted);
  equal(await lines(8, 7), undefined);
  await editor.leave();
});

Deno.test("the server handles completion in empty, invalid and non-TOSCA documents", async () => {
  const editor = new MemoryEditor(files);
  const labels = async (line: number, character: number) => {
    const result = await editor.complete({ line, character });
    return result?.items.map(({ label }: Answer) => label);
  };
  await editor.open("");
  equal((await labels(0, 0))[0], "tosca_definitions_version");
  const write = (version: number, text: string) =>
    editor.tell("textDocument/didChange", {
      textDocument: { uri, version },
      contentChanges: [{ text }],
    });
  write(2, `${shop}      requirements:\n        - db: \n    x: [ {\n`);
  deepEqual((await labels(9, 14)).slice(0, 1), ["data"]);
  write(3, "services: { web: { image: x } }\n");
  equal(await labels(0, 1), undefined);
  await editor.leave();
});

Deno.test("invalid JSON and unknown methods get error responses, and a framing error stops the server", async () => {
  const editor = new MemoryEditor();
  equal((await editor.ask("textDocument/hover")).error.code, -32002);
  await editor.ask("initialize");
  equal((await editor.ask("textDocument/dance")).error.code, -32601);
  editor.sendBytes(new TextEncoder().encode("Content-Length: 3\r\n\r\n{x}"));
  equal((await editor.next(({ error }) => error)).error.code, -32700);
  editor.sendBytes(new TextEncoder().encode("hello\r\n\r\n"));
  match(String(await editor.over.catch((error) => error)), /without Content-Length/);
});
