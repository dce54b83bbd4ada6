import { deepEqual, equal } from "node:assert/strict";
import { hostUrl, parseRoute, serviceUrl, withQuery } from "./routes.ts";

Deno.test("parseRoute() parses the URLs of the service, host, home and wall pages", () => {
  const ref = { namespace: "a b", service: "c/d?" };
  const route = parseRoute(serviceUrl(ref, { at: "web-0", do: undefined }));
  deepEqual([route.page, route.ref, route.query.get("at")], ["service", ref, "web-0"]);
  equal(parseRoute(hostUrl("x.y")).host, "x.y");
  equal(parseRoute("/").page, "home");
  equal(parseRoute("/wall").page, "wall");
});

Deno.test("parseRoute() reports any other path as an unknown page", () => {
  for (const address of ["/x", "/service/shop", "/host", "/host/a/b", "/service/a/b/c", "/%ff"]) {
    equal(parseRoute(address).page, "unknown", address);
  }
});

Deno.test("withQuery() keeps the query parameters that are not changed", () => {
  const query = new URLSearchParams("a=1&b=2");
  equal(withQuery("/x", query, { b: undefined, c: "3" }), "/x?a=1&c=3");
  equal(withQuery("/x", query, { a: undefined, b: undefined }), "/x");
});
