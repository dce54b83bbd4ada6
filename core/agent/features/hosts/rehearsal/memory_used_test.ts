import assert from "node:assert/strict";
import { localMemoryUse, readMemory } from "./memory_used.ts";

const shown = `Id=khutulun.shop.web-0.service
MemoryPeak=2000
MemoryCurrent=1000

Id=khutulun.shop.db-0.service
MemoryPeak=[not set]
MemoryCurrent=3000

Id=khutulun.shop.off-0.service
MemoryCurrent=18446744073709551615
`;

Deno.test("readMemory() prefers peak over current memory, and skips units with neither", () => {
  assert.deepEqual([...readMemory(shown)], [
    ["khutulun.shop.web-0.service", 2_000],
    ["khutulun.shop.db-0.service", 3_000],
  ]);
});

Deno.test("localMemoryUse() asks systemd for the units of all services", async () => {
  const ref = { namespace: "default", service: "shop" };
  const asked: string[][] = [];
  const owned = new Map([
    ["web-0", ["unit:khutulun.shop.web-0.service", "file:/a"]],
    ["data-0", ["unit:srv.mount"]],
  ]);
  const ledger = { services: () => Promise.resolve([ref]), of: () => Promise.resolve(owned) };
  const processes = {
    run: ({ argv }: { argv: string[] }) => {
      asked.push(argv);
      return Promise.resolve({ exit: 0, stdout: shown, stderr: "" });
    },
  };
  const context = { options: { systemd: "user" }, own: { ledger }, processes };
  const found = await localMemoryUse(context as unknown as Parameters<typeof localMemoryUse>[0]);
  assert.deepEqual(found, [{ ref, instance: "web-0", bytes: 2_000 }]);
  assert.deepEqual(asked.map((each) => each.slice(0, 2)), [["systemctl", "--user"]]);
  assert.deepEqual(asked[0].slice(-2), ["--", "khutulun.shop.web-0.service"]);
});
