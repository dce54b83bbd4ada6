/** Runs the real build script with a podman that prints its arguments, to see which build files get `--no-cache`. */
import assert from "node:assert/strict";
import { item } from "../support/plugins/plugin_requests.ts";
import { withPodman } from "../support/plugins/podman_host.ts";

const versions = ["4.3.1", "5.3.2", "5.4.2", "5.5.0", "5.8.2", "6.0.0"];

/** Instructions, by the first version that may use its cache for them. */
const cachedSince: Readonly<Record<string, readonly string[]>> = {
  "4.3.1": [
    "COPY --from=build /app /app",
    "RUN --mount=type=cache,id=go-$TARGETARCH,target=/go --mount=type=secret,id=a make",
    "RUN --mount=\"type=cache,target=/a b\" --mount=target=/b,type='tmpfs' make",
    "# RUN --mount=target=/in cat <<END",
    "RUN --mount=target=/go,\\\ntype=cache ./configure --copy-from=here",
  ],
  "5.4.2": [
    "RUN --mount=type=bind,target=/in make",
    "RUN --mount=type=cache,target=/go --mount=type=bind,source=go.mod,target=go.mod make",
  ],
  "5.5.0": [
    "ARG A=1\nRUN <<END\nmake\nEND",
    "run cat <<-'END' > /file\n\ttext\n\tEND",
    "RUN <\\\n<END\nmake\nEND",
  ],
  "6.0.0": [
    "RUN --mount=type=bind,from=build,target=/in make",
    "run --mount=from=build,type=cache,target=/in make",
    'RUN --mount="type=bind,target=/a b,from=build" make',
    "RUN --mount=type=cache,target=/a\\ b,'from'=build make",
    "RUN --mount=type=cache,target=/in,fr\\ \r\n  # comment\r\n\r\nom=build make\r",
    "# escape=`\nRUN --mount=type=cache,`\nfrom=build,target=/in make",
  ],
  never: [
    "RUN --mount=target=/in make",
    "RUN --mount=from=build,target=/in make",
    "RUN --mount=target=/type=cache make",
    "RUN --mount=type=$TYPE,target=/in make",
    "RUN --mount=type=bind,target=/in,${MORE} make",
    "RUN \\\n\t--mo\\\nunt=target=/in echo caf\xe9",
  ],
};

/** Returns the build command for a context folder. */
async function buildCommand(version: string, path: string): Promise<readonly string[]> {
  const types = ["org.khutulun:1.0::Folder"];
  const context = {
    types,
    path,
    digest: "sha256:aa",
    fileName: "app",
    hostPath: "/data/app",
    properties: {},
  };
  const web = item({ id: "web-0", types: ["org.khutulun:1.0::Container"], artifacts: { context } });
  let argv: readonly string[] = [];
  await withPodman({ version }, async (host) => {
    const { steps } = await host.call("podman", "reconcile", [web]);
    const { do: effect } = steps.find(({ key }) => key.startsWith("build "))!;
    if ("exec" in effect) argv = effect.exec.argv;
  });
  return argv.map((word) => word.endsWith(".lock") ? `${path}/lock` : word);
}

Deno.test("a build uses the layer cache only if podman's cache key covers all its instructions", async () => {
  const folder = await Deno.makeTempDir();
  try {
    await Deno.writeTextFile(`${folder}/podman`, '#!/bin/sh\necho "$@"\n', { mode: 0o755 });
    const env = { PATH: `${folder}:/usr/bin:/bin`, LC_ALL: "C.UTF-8" };
    const commands: (readonly string[])[] = [];
    for (const version of versions) commands.push(await buildCommand(version, folder));
    const found: Record<string, string[]> = {};
    for (const instruction of Object.values(cachedSince).flat()) {
      // Latin-1, so that one file is not valid UTF-8.
      const bytes = Uint8Array.from(`${instruction}\n`, (each) => each.charCodeAt(0));
      await Deno.writeFile(`${folder}/Dockerfile`, bytes);
      const cached: string[] = [];
      for (const [index, [command, ...args]] of commands.entries()) {
        const { stderr } = await new Deno.Command(command, { args, env }).output();
        const output = new TextDecoder().decode(stderr);
        assert.match(output, /^build .*\n$/);
        if (!output.includes(" --no-cache ")) cached.push(versions[index]);
      }
      assert.deepEqual(cached, versions.slice(versions.length - cached.length), instruction);
      (found[cached[0] ?? "never"] ??= []).push(instruction);
    }
    assert.deepEqual(found, cachedSince);
  } finally {
    await Deno.remove(folder, { recursive: true });
  }
});
