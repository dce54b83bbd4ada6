import { equal, match } from "node:assert/strict";
import { jsonToClout } from "../../clout/mod.ts";
import {
  endpointsMax,
  pairsMax,
  relationshipsMax,
  tooManyConnections,
} from "./connection_limits.ts";

/** A service with the given numbers of `web` and `db` replicas, in which `web` connects to all replicas of `db`. */
function service(web: number, db: number, relationships = 1) {
  const vertex = { index: 0, count: 1, types: ["org.khutulun:1.0::Process"] };
  const edges = Array.from({ length: relationships }, (_, index) => ({
    ...{ name: "connection", index, target: "db", capability: "connectable" },
    ...{ types: ["org.khutulun:1.0::Connections"], metadata: { "khutulun.leads_to": "all" } },
  }));
  const vertexes = [{ ...vertex, id: "web", name: "web", edges }, {
    ...vertex,
    id: "db",
    name: "db",
  }];
  return {
    clout: jsonToClout({ format: 1, policies: [], outputs: {}, vertexes }),
    vertexes: [...Array(web).fill("web"), ...Array(db).fill("db")],
  };
}

Deno.test("tooManyConnections() enforces each limit separately and names the exceeded limit", () => {
  const root = Math.sqrt(pairsMax);
  const cases = [
    [service(1, endpointsMax), service(1, endpointsMax + 1), endpointsMax],
    [service(1, 1, relationshipsMax), service(1, 1, relationshipsMax + 1), relationshipsMax],
    [service(root, root), service(root, root + 1), pairsMax],
  ] as const;
  for (const [most, beyond, limit] of cases) {
    equal(tooManyConnections(most), undefined);
    const found = tooManyConnections(beyond)!;
    equal(found.code, "PLAN_CONNECTIONS");
    match(found.why!, new RegExp(`\\b${limit}\\b`));
  }
});

Deno.test("tooManyConnections() allows an existing service above a limit to stay the same size, but not to grow", () => {
  const large = service(1, endpointsMax + 10);
  equal(tooManyConnections(large, large), undefined);
  equal(tooManyConnections(service(1, endpointsMax + 5), large), undefined);
  equal(tooManyConnections(service(1, endpointsMax + 11), large)?.code, "PLAN_CONNECTIONS");
});
