import { deepEqual } from "node:assert/strict";
import { ComposeHost } from "../support/cli/compose_host.ts";

Deno.test("service show marks the sites that have an allow list or a login", () =>
  ComposeHost.with(
    async (cli) => {
      cli.files["shop/compose.yaml"] = `services:
  web:
    image: a
    restart: always
    x-sites:
      - { site: a.org, port: 80, hsts_seconds: 60 }
      - { site: a.org/admin, port: 80, allow: [10.9.0.0/24], login: staff }
      - { site: b.org, port: 80, allow: [10.9.0.0/24] }
`;
      cli.files.users = `ann:$6$salt$${"a".repeat(86)}\n`;
      await cli.succeed("secret set staff --file users");
      await cli.succeed("service deploy shop shop --no-wait");
      const { stdout } = await cli.succeed("service show shop");
      deepEqual(stdout.split("\n").filter((line) => line.startsWith("  https")), [
        "  https://a.org",
        "  https://a.org/admin  (restricted: allow, login)",
        "  https://b.org  (restricted: allow)",
      ]);
    },
    undefined,
    { commands: { nft: () => ({}) } },
  ));
