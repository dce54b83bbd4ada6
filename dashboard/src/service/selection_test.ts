import { equal } from "node:assert/strict";
import type { InstanceView } from "../api/types.ts";
import { selectedInstance } from "./selection.ts";

const programs = [
  { id: "web-0", node: "web", host: "alpha", state: "moved" },
  { id: "web-0", node: "web", host: "bravo", state: "ready" },
  { id: "api-0", node: "api", host: "bravo", state: "waits" },
] as InstanceView[];

Deno.test("selectedInstance() prefers the running instance to its leftover on the previous host", () => {
  const selected = (query: string) => {
    const { id, host } = selectedInstance(programs, new URLSearchParams(query))!;
    return `${id} on ${host}`;
  };
  equal(selected("at=web-0"), "web-0 on bravo");
  equal(selected("at=web-0&on=alpha"), "web-0 on alpha");
  equal(
    selected("at=web-0&on=charlie"),
    "web-0 on bravo",
    "the instance moved after the URL was created",
  );
  equal(selected("node=web&on=alpha"), "web-0 on alpha");
  equal(selected("node=web"), "web-0 on bravo");
  equal(selected(""), "api-0 on bravo", "the instance in the worst state is the default");
});
