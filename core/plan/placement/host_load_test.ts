import { ok } from "node:assert/strict";
import { HostState } from "./host_state.ts";

function hostWith(services) {
  const claims = Array.from(
    { length: services },
    (_, at) => ({
      kind: "tcp",
      key: `${at}`,
      namespace: "default",
      service: `s${at}`,
      instance: "web-0",
    }),
  );
  return new HostState({ id: "h", claims, listeners: [] }, 0, {
    namespace: "default",
    service: "shop",
  });
}

Deno.test("services without reservations spread over the hosts, but never gather the replicas of one service", () => {
  const [empty, busy, crowded] = [0, 4, 1_000].map(hostWith);
  ok(empty.load < busy.load && busy.load < crowded.load);
  empty.use(0, 0, 1);
  ok(crowded.load < empty.load);
});
