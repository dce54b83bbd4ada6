import assert from "node:assert/strict";
import type { Item } from "../../../plugin/mod.ts";
import type { BuiltItem } from "../../services/items/built_item.ts";
import { socketInContainer, socketOnHost } from "../../services/items/mesh_socket.ts";
import { MeshSockets } from "./mesh_sockets.ts";

type Given = Pick<BuiltItem, "item" | "socket">;

const nameOf = (id: string) => `khutulun.shop.${id}`;

function item(id: string, parts: Partial<Item> = {}): Item {
  return {
    ...{ id, name: nameOf(id), namespace: "default", service: "shop" },
    ...{ want: "running", properties: {} },
    ...parts,
  } as Item;
}

/** An instance that runs directly on the host. */
function onHost(id: string, user?: string): Given {
  const properties = { ...(user !== undefined && { user }) };
  return { item: item(id, { properties }), socket: socketOnHost("/run", nameOf(id)) };
}

async function withSockets(
  run: (sockets: MeshSockets, open: Map<string, string>) => Promise<void>,
) {
  const open = new Map<string, string>();
  const users = { web: "web:x:1001:1002::/:/bin/sh\n" };
  const sockets = new MeshSockets(
    {
      run: ({ argv: [, , name] }) => {
        const stdout = users[name as "web"] ?? "";
        return Promise.resolve({ stdout, stderr: "", exit: stdout ? 0 : 2 } as never);
      },
    },
    "/run",
    {
      open(path, { instance }, owner) {
        const who = typeof owner === "object" ? `${owner.uid} ${owner.gid}` : owner;
        open.set(path, `${instance} ${who}`);
        return Promise.resolve();
      },
      close(path) {
        for (const each of open.keys()) if (`${each}/`.startsWith(`${path}/`)) open.delete(each);
        return Promise.resolve();
      },
    },
  );
  await run(sockets, open);
}

Deno.test("MeshSockets.provide() gives each socket to the user that its process runs as", () =>
  withSockets(async (sockets, open) => {
    const problems = await sockets.provide([
      onHost("a-0"),
      onHost("b-0", "web"),
      onHost("c-0", "nobody-here"),
      { item: item("d-0") },
    ]);
    assert.deepEqual([...open], [
      ["/run/mesh/khutulun.shop.a-0/socket", "a-0 undefined"],
      ["/run/mesh/khutulun.shop.b-0/socket", "b-0 1001 1002"],
    ]);
    assert.deepEqual([...problems].map(([id, { code }]) => [id, code]), [["c-0", "MESH_SOCKET"]]);
    // A new version of the template needs no sockets.
    await sockets.provide([{ item: item("a-0") }, { item: item("b-0", { want: "absent" }) }]);
    assert.deepEqual([...open], []);
  }));

Deno.test("MeshSockets.provide() opens the sockets of a container and its inner instances to all container users", () =>
  withSockets(async (sockets, open) => {
    const name = nameOf("box-0");
    // The user exists only in the image.
    const box = { item: item("box-0", { properties: { user: "nobody-here" } }) };
    const job = { item: item("job-0"), socket: socketInContainer("/run", name, "job-0") };
    await sockets.provide([{ ...box, socket: socketInContainer("/run", name) }, job]);
    const directory = "/run/mesh/khutulun.shop.box-0/inside";
    assert.deepEqual([...open], [
      [`${directory}/socket`, "box-0 all"],
      [`${directory}/job-0`, "job-0 all"],
    ]);
    await sockets.provide([{ item: item("job-0", { want: "absent" }) }]);
    assert.deepEqual([...open.keys()], [`${directory}/socket`]);
    // The job moves from the container to the host.
    await sockets.provide([job]);
    await sockets.provide([onHost("job-0")]);
    assert.deepEqual([...open.keys()], [
      `${directory}/socket`,
      "/run/mesh/khutulun.shop.job-0/socket",
    ]);
    await sockets.remove(name);
    assert.deepEqual([...open.keys()], ["/run/mesh/khutulun.shop.job-0/socket"]);
  }));
