import assert from "node:assert/strict";
import { hasMeshSocket, socketInContainer, socketOnHost, withSocket } from "./mesh_socket.ts";

const runtime = "/run/user/1000/khutulun";

Deno.test("mesh socket paths fit the Linux length limit, and stay distinct for long names", () => {
  const shop = "khutulun.shop.web-0";
  assert.equal(socketOnHost(runtime, shop).path, `${runtime}/mesh/${shop}/socket`);
  assert.deepEqual(socketInContainer(runtime, shop, "scaler-0"), {
    path: `${runtime}/mesh/${shop}/inside/scaler-0`,
    seenAt: "/run/khutulun/scaler-0",
    directory: `${runtime}/mesh/${shop}/inside`,
  });
  const long = ["0", "1"].flatMap((index) => {
    const name = `khutulun.${"shop".repeat(20)}.web-${index}`;
    const inside = ["0", "1"].map((each) => `${"scaler".repeat(9)}-${each}`);
    return [
      socketOnHost(runtime, name),
      socketInContainer(runtime, name),
      ...inside.map((each) => socketInContainer(runtime, name, each)),
    ];
  }).map(({ path }) => path);
  assert.ok(long.every((each) => each.length <= 107));
  assert.equal(new Set(long).size, 8);
});

Deno.test("withSocket() sets the socket variable, and the mount directory for a container", () => {
  const properties = { environment: { RATE: "1" } };
  assert.equal(withSocket(properties, undefined), properties);
  assert.deepEqual(withSocket(properties, socketOnHost("/run", "a")), {
    environment: { RATE: "1", KHUTULUN_MESH: "/run/mesh/a/socket" },
  });
  assert.deepEqual(withSocket({}, socketInContainer("/run", "a")), {
    environment: { KHUTULUN_MESH: "/run/khutulun/socket" },
    mesh_directory: "/run/mesh/a/inside",
  });
});

Deno.test("hasMeshSocket() uses only the built-in mesh property of a Process or Container", () => {
  const process = { types: ["org.khutulun:1.0::Process"], properties: { mesh: true } };
  assert.equal(hasMeshSocket(process), true);
  assert.equal(hasMeshSocket({ ...process, types: ["org.khutulun:1.0::Container"] }), true);
  assert.equal(hasMeshSocket({ ...process, properties: {} }), false);
  assert.equal(hasMeshSocket({ ...process, own: ["mesh"] }), false);
  assert.equal(hasMeshSocket({ ...process, types: ["example::Thing"] }), false);
});
