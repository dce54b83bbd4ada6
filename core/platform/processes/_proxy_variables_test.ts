import { deepEqual } from "node:assert/strict";
import { proxyVariables } from "./_proxy_variables.ts";

const variablesFor = (env: Record<string, string>) => proxyVariables(new Map(Object.entries(env)));

Deno.test("proxy variables get both spellings, and exempt loopback", () => {
  const [proxy, exempt] = ["http://proxy:3128", "a.example,localhost,127.0.0.1,::1"];
  deepEqual(variablesFor({ HTTP_PROXY: proxy, no_proxy: "a.example, localhost", TOKEN: "x" }), {
    http_proxy: proxy,
    HTTP_PROXY: proxy,
    no_proxy: exempt,
    NO_PROXY: exempt,
  });
  deepEqual(variablesFor({ NO_PROXY: "a.example" }), {});
  deepEqual(variablesFor({ HTTP_PROXY: proxy, NO_PROXY: "*" }), {});
});
