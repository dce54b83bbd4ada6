/** Compose ignores unknown `x-` keys, so a misspelled `x-sites` or `x-khutulun` would have no effect and no message. */
import { deepEqual, match } from "node:assert/strict";
import { ComposeHost } from "../support/cli/compose_host.ts";

const project = `x-site: &site example.org
x-common: &common
  x-Sites: [*site]
services:
  web:
    <<: *common
    image: example.org/web:1
    volumes: ["data:/data"]
    x-khutlun: { exclusive: true }
    x-site-defaults: {}
    x-logging: {}
    x-size: 1
  api: { image: example.org/api:1, x-site: [api.example.org] }
volumes:
  data:
    x-kuthulun: { share: /mnt }
    x-site: north
`;

const expected = [
  [3, "x-Sites", "x-sites"],
  [9, "x-khutlun", "x-khutulun"],
  [13, "x-site", "x-sites"],
  [16, "x-kuthulun", "x-khutulun"],
];

function hintsIn(text: string, pattern: RegExp): unknown[][] {
  return [...text.matchAll(pattern)]
    .map(({ groups }) => [Number(groups!.line), groups!.key, groups!.meant])
    .sort(([a], [b]) => Number(a) - Number(b));
}

Deno.test("compose: each command warns about a near miss of x-sites or x-khutulun where that key is valid", () =>
  ComposeHost.with(async (cli) => {
    cli.files["site/shop/compose.yaml"] = project;
    cli.files["site/services.yaml"] = "name: site\nservices: { shop: { template: ./shop } }\n";
    const warning =
      /compose.yaml:(?<line>\d+):\d+: IMPORT_MISSPELLED \(warning\)[^]*?"(?<key>x-\w+)" is ignored.*\n.*Did you mean "(?<meant>.*)"/g;
    const commands = ["tosca validate", "service plan shop", "service deploy shop"];
    for (const line of [...commands.map((each) => `${each} site/shop`), "apply site --yes"]) {
      const { stderr, stdout } = await cli.succeed(line);
      deepEqual(hintsIn(stderr, warning), expected, `${line}\n${stderr}`);
      deepEqual((stdout + stderr).match(/Did you mean/g)!.length, expected.length, line);
    }
    const { stderr } = await cli.succeed("import site/shop --to -");
    const note =
      /compose.yaml:(?<line>\d+) .*"(?<key>.*)" is ignored\n +Did you mean "(?<meant>.*)"/g;
    deepEqual(hintsIn(stderr, note), expected, stderr);
  }));

Deno.test("compose: the error for an extension key without its prefix suggests the key", () =>
  ComposeHost.with(async (cli) => {
    for (
      const [text, meant] of [
        ["services: { web: { image: a, x_sites: [] } }", "x-sites"],
        ["services: { web: { image: a, X-Khutulun: {} } }", "x-khutulun"],
        ["services: { web: { image: a } }\nvolumes: { data: { khutulun: {} } }", "x-khutulun"],
      ]
    ) {
      cli.files["compose.yaml"] = text;
      const { stderr } = await cli.run("tosca validate compose.yaml");
      match(stderr, new RegExp(`IMPORT_COMPOSE[^]*Did you mean "${meant}"`));
    }
  }));
