import { deepEqual, equal } from "node:assert/strict";
import { exposedWords, rootOwnedWorkdir } from "../../core/import/compose/dockerfile.ts";
import { convert } from "./convert.ts";

const project = (web, files = {}) =>
  convert({
    "compose.yaml": `services: { web: { ${web} } }\nsecrets: { key: { file: key.txt } }`,
    Dockerfile: "FROM a",
    ...files,
  });
const blocking = ({ noteKeys }) => noteKeys.filter((each) => each.startsWith("lost"));

Deno.test("import: a build gets its secrets, its platform and its flags", async () => {
  const result = await project(
    "platform: linux/arm64, build: { context: ., pull: true, no_cache: false, secrets: [{ source: key, target: npm }] }",
    { "key.txt": "sesame" },
  );
  const { artifacts, properties } = result.node.web;
  deepEqual([blocking(result), properties.build_secrets], [[], { npm: "shop--key" }]);
  deepEqual(artifacts.containerfile.properties, { platform: "linux/arm64", pull: true });
  deepEqual(artifacts.context.properties.exclude, ["compose.yaml", "key.txt"]);
});

Deno.test("import: a missing build secret stops the deploy, and so does an unsupported build with an image", async () => {
  deepEqual(blocking(await project("build: { context: ., secrets: [key] }")), [
    "lost secrets.file",
  ]);
  deepEqual(blocking(await project("image: acme/shop, build: { context: ., network: host }")), [
    "lost build",
  ]);
});

Deno.test("import: EXPOSE uses the values of ARG and ENV", () => {
  const text =
    'ARG A=1\nFROM a\nARG A\nARG B=0\nENV C="$B" \\\r\n D=3\nENV E 4\nEXPOSE $A ${C} $D/tcp $E ${F:-5} $G';
  deepEqual(exposedWords(text, undefined, new Map([["B", "2"]])), [
    "1",
    "2",
    "3/tcp",
    "4",
    "5",
    "$G",
  ]);
});

Deno.test("import: a WORKDIR gets a note only if podman would create it for root", async () => {
  const start = "FROM a\nUSER node\nWORKDIR /app\n";
  const { notes } = await project("build: .", { Dockerfile: `${start}COPY . .\nRUN make` });
  equal(notes.filter(({ what }) => what.includes("WORKDIR /app")).length, 1);
  for (
    const text of [
      `${start}RUN true\nCOPY . .`,
      `${start}COPY --chown=node . .`,
      "FROM a\nWORKDIR /app\nUSER node\nCOPY . .",
    ]
  ) {
    equal(rootOwnedWorkdir(text), undefined, text);
  }
});

Deno.test("import: a mistyped secret file stops the deploy if the build would upload the real file", async () => {
  const built = "build: ., secrets: [key]";
  deepEqual(blocking(await project(built, { "keys.txt": "sesame" })), ["lost secrets.file"]);
  deepEqual(blocking(await project(built, { "key.txt.example": "none" })), []);
  deepEqual(blocking(await project("image: a, secrets: [key]", { "keys.txt": "sesame" })), []);
});
