/** Tests the check of a confined container's image. The lab scenario `confined_images` runs the check with the real podman. */
import assert from "node:assert/strict";
import { ProblemError } from "../../core/base/mod.ts";
import type { Step } from "../../core/plan/mod.ts";
import type { Item } from "../../core/plugin/mod.ts";
import type { PluginHost } from "../support/plugins/plugin_host.ts";
import { item } from "../support/plugins/plugin_requests.ts";
import { withPodman } from "../support/plugins/podman_host.ts";

const image = "docker.io/library/web:1";
const confinement = { namespace_slice: "system-khutulun.team.slice" };
const setting = 'annotation "run.oci.harmless"';
const refusal = /The image docker.io\/library\/web:\d has the annotation "run.oci.harmless"/;

function web(properties: Item["properties"] = confinement, revision = 1): Item {
  const types = ["org.khutulun:1.0::Container"];
  return item({ id: "web-0", types, revision, properties: { image, ...properties } });
}

function unitOf(host: PluginHost): string {
  const files = Object.entries(host.machine.disk.texts());
  return files.find(([path]) => /web-0\.(container|service)$/.test(path))?.[1] ?? "";
}

function verbs(steps: readonly Step[]): string[] {
  return steps.map(({ key }) => key.split(" ")[0]);
}

/** Executes the plan, in which the check must fail. */
async function assertRefused(host: PluginHost, wanted: Item): Promise<void> {
  const { steps } = await host.call("podman", "reconcile", [wanted]);
  await assert.rejects(host.carryOut(steps), (error: assert.AssertionError) => {
    const [{ why, fix }] = error.actual as { why: string; fix: string }[];
    assert.match(why, refusal);
    assert(why.length < 300, `the message does not quote the script: ${why}`);
    assert.match(fix, /^Remove the refused setting/);
    return true;
  });
}

Deno.test("a refused image gets no unit, and does not stop the previous version", async () => {
  for (const version of ["4.3.1", "5.4.2"]) {
    for (const kind of [{}, { schedule: "by-hand", job: {} }] as Item["properties"][]) {
      await withPodman({ version }, async (host, podman) => {
        podman.refused.set(image, setting);
        await assertRefused(host, web({ ...confinement, ...kind }));
        assert.deepEqual([...podman.images], []);
        assert.equal(unitOf(host), "");

        podman.registry.set(image, "corrected");
        await host.apply("podman", "reconcile", [web({ ...confinement, ...kind })]);
        const unit = unitOf(host);
        const next = "docker.io/library/web:2";
        podman.refused.set(next, setting);
        await assertRefused(host, web({ ...confinement, ...kind, image: next }, 2));
        assert.equal(unitOf(host), unit);
      });
    }
  }
});

Deno.test("a confined container's pull, upload and stored image are staged, and other containers' are not", async () => {
  const folder = { types: ["org.khutulun:1.0::Folder"], path: "/upload", digest: "ab".repeat(32) };
  const stored = { id: "cd".repeat(32), path: "/stored", format: "dir" };
  const sources: [kind: string, Item["properties"], Item["artifacts"]][] = [
    ["registry", {}, {}],
    ["registry", { registry_login: "login" }, {}],
    ["oci", {}, { image: folder } as unknown as Item["artifacts"]],
    ["dir", { image_store: { image: stored, loadStep: "load stored" } }, {}],
  ];
  for (const [kind, properties, artifacts] of sources) {
    for (const isConfined of [true, false]) {
      await withPodman({}, async (host) => {
        const wanted = { ...web({ ...properties, ...isConfined && confinement }), artifacts };
        const { steps } = await host.call("podman", "reconcile", [wanted]);
        const { do: effect } = steps.find(({ key }) => /^(pull|load) /.test(key))!;
        assert("exec" in effect);
        assert.equal(effect.exec.argv.slice(3, 5).join(" ") === `stage-image ${kind}`, isConfined);
      });
    }
  }
});

Deno.test("only a confined build stages its result", async () => {
  const context = {
    types: ["org.khutulun:1.0::Folder"],
    fileName: "src",
    path: "/src",
    digest: "ab".repeat(32),
  };
  const artifacts = { context } as unknown as Item["artifacts"];
  const types = ["org.khutulun:1.1::Container", "org.khutulun:1.0::Container"];
  const user = { user_namespace: true, run_as: "mapped", user_id: 70000, root_id: 2214592512 };
  for (const isConfined of [true, false]) {
    await withPodman({}, async (host) => {
      const wanted = { ...web({ ...user, ...isConfined && confinement }), types, artifacts };
      const { steps } = await host.call("podman", "reconcile", [wanted]);
      const { do: effect } = steps.find(({ key }) => key.startsWith("build "))!;
      assert("exec" in effect);
      assert.equal(effect.exec.argv[2].includes("podman pull"), !isConfined);
      assert.equal(effect.exec.argv[2].includes("stage-image build"), isConfined);
    });
  }
});

Deno.test("only a confined container's image is checked, also if the host already has it", async () => {
  await withPodman({}, async (host, podman) => {
    podman.images.add(image);
    podman.refused.set(image, setting);
    await assertRefused(host, web());
    await host.apply("podman", "reconcile", [web({})]);
    assert.doesNotMatch(unitOf(host), /check-image/);
  });
});

Deno.test("a running container's unit gets the check without a restart, and a restart needs an allowed image", async () => {
  for (const version of ["4.3.1", "5.4.2"]) {
    await withPodman({ version }, async (host, podman) => {
      await host.apply("podman", "reconcile", [web({})]);
      podman.refused.set(image, setting);
      const { steps } = await host.apply("podman", "reconcile", [web()]);
      assert.deepEqual(verbs(steps), ["write", "daemon-reload"]);
      assert.match(unitOf(host), /^ExecStartPre=.* check-image .*web-1-/m);
      await assertRefused(host, web(confinement, 2));
      assert.match(unitOf(host), /revision 1\n/);
    });
  }
});

Deno.test("an existing job checks its image before each attempt, even if the image is already refused", async () => {
  await withPodman({}, async (host, podman) => {
    const job = { schedule: "by-hand", job: {}, retries: 2 };
    await host.apply("podman", "reconcile", [web(job)]);
    podman.refused.set(image, setting);
    await assertRefused(host, web({ ...job, ...confinement }));
    assert.match(unitOf(host), /^ExecStart=.*until .* check-image .*\/podman run /m);
  });
});

Deno.test("a one-off container is refused", async () => {
  await withPodman({}, async (host, podman) => {
    await host.apply("podman", "reconcile", [web()]);
    podman.refused.set(image, setting);
    await assert.rejects(
      host.call("podman", "interact", [web()], { argv: ["true"], oneOff: "a1" }),
      (error) => error instanceof ProblemError && refusal.test(error.problem.why!),
    );
  });
});

Deno.test("the script allows descriptions and ordinary labels, and refuses all else", async () => {
  let argv: readonly string[] = [];
  await withPodman({}, async (host) => {
    const { steps } = await host.call("podman", "reconcile", [web()]);
    const { do: effect } = steps.find(({ key }) => key.startsWith("check "))!;
    if ("exec" in effect) argv = effect.exec.argv;
  });
  const check = async (podman: string) => {
    const args = ["-ec", `podman() { ${podman}; }; ${argv[2]}`, ...argv.slice(3)];
    return (await new Deno.Command("sh", { args }).output()).code;
  };
  const expected = {
    'annotation "org.opencontainers.image.base.name"': 0,
    'annotation "com.docker.official-images.bashbrew.arch"': 0,
    'annotation "vnd.docker.reference.type"': 0,
    'annotation "vcs-ref"': 0,
    'label "com.example.team"': 0,
    'label "io.containers.capabilities"': 0,
    'annotation "io.podman.annotations.checkpoint.runtime.name"': 65,
    'annotation "run.oci.harmless"': 65,
    'annotation "org.opencontainers.runc.harmless"': 65,
    'annotation "org.systemd.property.Description"': 65,
    'annotation "com.example.org.opencontainers.image.title"': 65,
    'label "io.containers.autoupdate"': 65,
    'label "io.containers.capabilities.more"': 65,
    'label "PODMAN_SYSTEMD_UNIT"': 65,
    'inherited variable "HARMLESS"': 65,
    "unexpected output": 65,
  };
  const found: Record<string, number> = {};
  for (const part of Object.keys(expected)) {
    found[part] = await check(`echo 'image a'; echo 'label "a"'; echo '${part}'`);
  }
  assert.deepEqual(found, expected);
  assert.equal(await check("return 125"), 125);
});
