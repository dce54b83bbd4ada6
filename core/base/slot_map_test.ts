import { deepEqual } from "node:assert/strict";
import { SlotMap } from "./slot_map.ts";

Deno.test("each slot has exactly one id, including the slots that no instance has", () => {
  const names = ["web-0", "web-0b", "web-0bb", "web-1", "db-0"];
  const mappings: Record<string, string>[] = [{}, { "web-0": "web-0b" }, {
    "web-0": "web-0b",
    "web-1": "web-0",
  }, { "web-0": "web-0bb", "web-1": "web-0b" }];
  for (const slots of mappings.map((each) => new SlotMap(each))) {
    deepEqual(names.map((slot) => slots.slotOf(slots.idOf(slot))), names);
  }
  const rename = new SlotMap(mappings[2]).renamingFrom(new SlotMap({ "web-1": "web-0b" }))!;
  deepEqual(["web-0", "web-1", "db-0"].map(rename), ["web-1", "web-0", "db-0"]);
});
