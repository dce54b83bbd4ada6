import { deepEqual, match } from "node:assert/strict";
import type { Clout, Value } from "../../clout/mod.ts";
import { certificateProblems } from "./certificates.ts";

function reasonsFor(properties: Record<string, Value>, isFront = true): string[] {
  const vertex = (id: string, type: string, values: object, edges: object[] = []) =>
    [id, {
      id,
      name: id,
      types: [type],
      properties: new Map(Object.entries(values)),
      edges,
    }] as const;
  const vertexes = new Map([
    // The abstract node that the proxy implements keeps its relationship, and is no front.
    ["edge", { ...vertex("edge", "Edge", {}, [{ target: "tls" }])[1], substitution: {} }] as const,
    vertex("tls", "org.khutulun:1.0::Certificate", properties),
    vertex("proxy", "org.khutulun:1.1::Process", { serves_sites: isFront }, [{ target: "tls" }]),
  ]);
  return certificateProblems({ vertexes } as unknown as Clout).map(({ why }) => why!);
}

Deno.test("a certificate needs either names or for_sites, and only a front may use for_sites", () => {
  deepEqual(reasonsFor({ for_sites: true }), []);
  deepEqual(reasonsFor({ names: ["a.test"], for_sites: false }, false), []);
  match(reasonsFor({})[0], /has no names/);
  match(reasonsFor({ for_sites: true, names: ["a.test"] })[0], /sites determine the names/);
  match(reasonsFor({ for_sites: true }, false)[0], /"proxy" is not a front/);
});

Deno.test("without an ACME server, only a certificate for sites may have a challenge port", () => {
  deepEqual(reasonsFor({ for_sites: true, challenge_port: 8402n }), []);
  match(reasonsFor({ names: ["a.test"], challenge_port: 8402n })[0], /only to an ACME server/);
  match(reasonsFor({ for_sites: true, email: "a@a.test" })[0], /only to an ACME server/);
});
