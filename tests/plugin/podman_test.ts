import assert from "node:assert/strict";
import * as fc from "fast-check";
import type { ProblemError } from "../../core/base/mod.ts";
import type { Item, Relation } from "../../core/plugin/mod.ts";
import { parseEnvironmentFile, splitCommand } from "../../core/sim/unit_file.ts";
import type { PluginHost } from "../support/plugins/plugin_host.ts";
import { item, relation } from "../support/plugins/plugin_requests.ts";
import { readGolden, withPodman } from "../support/plugins/podman_host.ts";

const unit = "khutulun.shop.db-0.service";
const image = "registry.example.org/postgres:17";

const type = (name: string) => `org.khutulun:1.0::${name}`;

function port(number: number, inside?: number, properties: object = {}): Relation {
  return relation({
    requirement: "port",
    types: [type("Reserves"), type("Dependency")],
    properties: inside === undefined ? {} : { inside },
    other: {
      id: "sql-0",
      types: [type("Port")],
      properties: { protocol: "tcp", ...properties },
      attributes: { port: number },
    },
  });
}

function directory(properties: Relation["properties"], path?: string): Relation {
  return relation({
    requirement: "directory",
    types: [type("Uses"), type("Dependency")],
    properties,
    other: {
      id: "data-0",
      types: [type("Directory")],
      properties: path === undefined ? {} : { path },
      attributes: { path: path ?? "/var/lib/khutulun/data/khutulun.shop.data-0" },
    },
  });
}

/** Returns a typical database container. */
function db(properties: Item["properties"] = {}, parts: Partial<Item> = {}): Item {
  return item({
    id: "db-0",
    types: [type("Container"), type("Workload")],
    properties: {
      image,
      secrets: { POSTGRES_PASSWORD_FILE: "db-password" },
      environment: {
        POSTGRES_PASSWORD_FILE: "/run/khutulun/secrets/khutulun.shop.db-0/db-password",
      },
      restart: "on-failure",
      restart_delay: "1.0 s",
      stop_timeout: "10.0 s",
      ...properties,
    },
    relations: [port(20000, 5432), directory({ inside: "/var/lib/postgresql/data" })],
    ...parts,
  });
}

/** Returns the key of the step that records an image as pulled for services. */
const note = (name: string) =>
  `write /var/lib/khutulun/data/khutulun.images/${name.replaceAll("/", "%2F")}`;

const keys = (steps: readonly { key: string }[]) => steps.map((step) => step.key);

const forms = [
  ["5.4.2", "/etc/containers/systemd/khutulun.shop.db-0.container", "db-0.container"],
  ["4.3.1", `/etc/systemd/system/${unit}`, "db-0.service"],
] as const;

for (const [version, path, golden] of forms) {
  const enable = version === "4.3.1" ? [`enable ${unit}`] : [];

  Deno.test(`podman ${version} reconcile pulls the image and writes the expected unit`, async () => {
    await withPodman({ version }, async (host, podman) => {
      const { steps, items } = await host.apply("podman", "reconcile", [db()]);
      assert.deepEqual(keys(steps), [
        `pull ${image}`,
        note(image),
        `tag ${pin}`,
        "write /etc/systemd/system/khutulun.shop.db-0.podman.env",
        `write ${unit}`,
        ...enable,
        `daemon-reload after tag ${pin.replace("-0.1", "")}`,
        `start ${unit}`,
      ]);
      const text = host.machine.disk.texts()[path];
      assert.equal(text, await readGolden(golden, text));
      const [{ phase, attributes, owned }] = items;
      assert.equal(phase, "ready");
      assert.match(String(attributes!.image_id), /^[0-9a-f]{64}$/);
      assert.deepEqual(owned!.filter((each) => /^other:(image|volume)/.test(each)), [
        `other:image:${image}`,
        `other:image:${pin}`,
        "other:volume:khutulun.shop.data-0",
      ]);
      assert.deepEqual([...podman.images], [image, pin]);
    });
  });

  Deno.test(`podman ${version} reconcile restores a missing pull record without a restart`, async () => {
    await withPodman({ version }, async (host) => {
      await host.apply("podman", "reconcile", [db()]);
      host.machine.disk.remove(note(image).slice("write ".length));
      assert.deepEqual(keys((await host.apply("podman", "reconcile", [db()])).steps), [
        note(image),
      ]);
    });
  });

  Deno.test(`podman ${version} remove deletes all of a container's resources without needing its properties`, async () => {
    await withPodman({ version }, async (host, podman) => {
      const before = host.machine.disk.texts();
      await host.apply("podman", "reconcile", [db()]);
      podman.volumes.add("khutulun.shop.data-0");
      const gone = item({ id: "db-0", want: "absent" });
      const { steps, items } = await host.apply("podman", "remove", [gone]);
      assert.deepEqual(keys(steps).slice(-4).sort(), [
        `remove ${note(image).slice("write ".length)}`,
        `remove image ${pin}`,
        `remove image ${image}`,
        "remove volume khutulun.shop.data-0",
      ]);
      assert.deepEqual([items[0].phase, items[0].owned], ["absent", []]);
      assert.deepEqual([...podman.images, ...podman.volumes], []);
      assert.deepEqual(host.machine.running(), []);
      assert.deepEqual(host.machine.disk.texts(), before);
    });
  });

  Deno.test(`podman ${version} is not queried while a container is running and up to date`, async () => {
    await withPodman({ version }, async (host, podman) => {
      const known = async () => {
        const { items } = await host.call("podman", "observe", [db()]);
        return db({}, { attributes: { ...items[0].attributes } });
      };
      await host.apply("podman", "reconcile", [db()]);
      const running = await known();
      podman.lines.length = 0;
      await host.call("podman", "observe", [running]);
      assert.deepEqual((await host.call("podman", "reconcile", [running])).steps, []);
      assert.deepEqual(podman.lines, []);
    });
  });
}

Deno.test("an image change restarts only that container, and keeps the previous image for rollback", async () => {
  await withPodman({}, async (host, podman) => {
    const other = item({
      id: "cache-0",
      types: [type("Container")],
      properties: { image: "localhost/cache:1" },
    });
    const version = (number: number) => db({ image: `localhost/db:${number}` });
    await host.apply("podman", "reconcile", [version(1), other]);
    const { steps } = await host.apply("podman", "reconcile", [version(2), other]);
    assert.deepEqual(keys(steps), [
      "pull localhost/db:2",
      note("localhost/db:2"),
      "tag localhost/khutulun.shop.db:db-2-2f69cbd5-0.1",
      `write ${unit}`,
      "daemon-reload after tag localhost/khutulun.shop.db:db-2-2f69cbd5",
      `restart ${unit}`,
    ]);
    const images = () => [...new Set(podman.contents.values())];
    assert.deepEqual(images(), ["localhost/db:1", "localhost/cache:1", "localhost/db:2"]);
    const next = await host.apply("podman", "reconcile", [version(3), other]);
    assert.ok(keys(next.steps).includes("remove image localhost/db:1"));
    assert.deepEqual(images(), ["localhost/cache:1", "localhost/db:2", "localhost/db:3"]);
  });
});

Deno.test("an image that several containers use is inspected only once", async () => {
  await withPodman({}, async (host, podman) => {
    const many = Array.from(
      { length: 3 },
      (_, index) => item({ id: `web-${index}`, types: [type("Container")], properties: { image } }),
    );
    await host.call("podman", "reconcile", many);
    assert.equal(podman.lines.filter((line) => line.includes(" image ")).length, 1);
    await host.apply("podman", "reconcile", many);
    podman.lines.length = 0;
    await host.call("podman", "observe", many);
    assert.equal(podman.lines.filter((line) => line.includes(" image ")).length, 1);
  });
});

Deno.test("a container does not wait for the image pull of another container", async () => {
  await withPodman({}, async (host, podman) => {
    podman.images.add("localhost/cache:1");
    const properties = { image: "localhost/cache:1" };
    const cache = item({ id: "cache-0", types: [type("Container")], properties });
    const { steps } = await host.apply("podman", "reconcile", [db(), cache]);
    const needed = (key: string): string[] => {
      const { needs } = steps.find((step) => step.key === key)!;
      return [...needs, ...needs.flatMap(needed)];
    };
    assert.deepEqual(
      needed("start khutulun.shop.cache-0.service").filter((key) => key.startsWith("pull ")),
      [],
    );
  });
});

Deno.test("a pre-existing image is not pulled, but is pulled later if it is missing at a start", async () => {
  await withPodman({}, async (host, podman) => {
    podman.images.add(image);
    const { steps } = await host.apply("podman", "reconcile", [db()]);
    assert.equal(keys(steps).includes(`pull ${image}`), false);
    await host.apply("podman", "reconcile", [db({}, { want: "stopped" })]);
    podman.images.clear();
    const again = await host.apply("podman", "reconcile", [db()]);
    assert.deepEqual(keys(again.steps).slice(0, 2), [`pull ${image}`, note(image)]);
    await host.apply("podman", "remove", [item({ id: "db-0", want: "absent" })]);
  });
});

Deno.test("all containers that use a pulled image share its ownership", async () => {
  const cache = item({ id: "cache-0", types: [type("Container")], properties: { image } });
  const owned = (host: PluginHost) =>
    ["db-0", "cache-0"].map((id) => host.ledger.get(id)!.has(`other:image:${image}`));
  await withPodman({}, async (host) => {
    await host.apply("podman", "reconcile", [db()]);
    await host.apply("podman", "reconcile", [cache]);
    assert.deepEqual(owned(host), [true, true]);
    const { steps } = await host.call("podman", "remove", [item({ id: "db-0", want: "absent" })]);
    const soles = steps.flatMap(({ sole = [] }) => sole).filter((each) => each.endsWith(image));
    assert.deepEqual(soles, [`other:image:${image}`, `other:pulled:${image}`]);
  });
  await withPodman({}, async (host, podman) => {
    podman.images.add(image);
    await host.apply("podman", "reconcile", [db()]);
    await host.apply("podman", "reconcile", [cache]);
    assert.deepEqual(owned(host), [false, false]);
  });
});

Deno.test("containers with the same image share a pull only if they have the same registry login", async () => {
  const wanted = [undefined, "first", "first", "second"].map((login, index) =>
    item({
      id: `web-${index}`,
      types: [type("Container")],
      properties: { image, ...(login && { registry_login: login }) },
    })
  );
  await withPodman({}, async (host) => {
    const { steps } = await host.call("podman", "reconcile", wanted);
    const pulls = steps.filter(({ key }) => key.startsWith("pull "));
    const distinct = (values: unknown[]) => new Set(values.map((it) => JSON.stringify(it))).size;
    assert.deepEqual([distinct(keys(pulls)), distinct(pulls.map((each) => each.do))], [3, 3]);
  });
});

Deno.test("with pull: always, the image is pulled again for each revision", async () => {
  await withPodman({}, async (host) => {
    const always = (revision: number) => db({ pull: "always" }, { revision });
    await host.apply("podman", "reconcile", [always(1)]);
    const { steps } = await host.apply("podman", "reconcile", [always(2)]);
    assert.deepEqual(keys(steps), [
      `pull ${image}`,
      `tag ${pin.replace(/1$/, "2")}`,
      `write ${unit}`,
      `daemon-reload after tag ${pin.replace("-0.1", "")}`,
      `restart ${unit}`,
    ]);
  });
});

const pin = "localhost/khutulun.shop.db:postgres-17-955f2ec7-0.1";

/** Returns an artifact of the template. */
function artifact(path: string, digest: string): Item["artifacts"][string] {
  const fileName = path.slice(path.lastIndexOf("/") + 1);
  const hostPath = `/var/lib/khutulun/data/khutulun.shop.db-0/${fileName}`;
  return { types: [], path, digest, fileName, hostPath, properties: {} };
}

Deno.test("an image from the template is loaded or built under a content-based name", async () => {
  await withPodman({}, async (host, podman) => {
    const archive = (digest: string) =>
      db({ image: "app:1" }, { artifacts: { image: artifact("/state/app.tar", digest) } });
    const { steps } = await host.apply("podman", "reconcile", [archive("sha256:0f3a51c09d2e77")]);
    const name = "localhost/khutulun.shop.db:0f3a51c09d2e";
    assert.deepEqual(keys(steps).slice(0, 2), [
      `load ${name}`,
      `give back app:1 after load ${name}`,
    ]);
    assert.deepEqual([...podman.images], [name]);
    const again = await host.apply("podman", "reconcile", [archive("sha256:1111111111111111")]);
    assert.deepEqual(keys(again.steps).slice(0, 2), [
      "load localhost/khutulun.shop.db:111111111111",
      "give back app:1 after load localhost/khutulun.shop.db:111111111111",
    ]);
    const artifacts = {
      containerfile: artifact("/state/app/Containerfile", "sha256:aa"),
      program: artifact("/state/app/app.py", "sha256:bb"),
    };
    const built = await host.apply("podman", "reconcile", [
      db({ image: null }, { artifacts }),
    ]);
    const [build] = built.steps.flatMap((step) => "exec" in step.do ? [step.do.exec.argv] : []);
    assert.deepEqual(build.slice(9), [
      "--layers=false",
      "--file",
      "/state/app/Containerfile",
      "/state/app",
    ]);
  });
});

Deno.test("a Containerfile's properties become build options, and different options give a different image", async () => {
  const options = async (properties: Item["properties"]) => {
    const file = artifact("/state/app/Containerfile", "sha256:aa");
    const containerfile = {
      ...file,
      types: ["Dockerfile", "Containerfile", "File"].map(type),
      properties,
    };
    let argv: readonly string[] = [];
    await withPodman({}, async (host) => {
      const web = db({ image: null }, { artifacts: { containerfile } });
      const { steps } = await host.apply("podman", "reconcile", [web]);
      argv = steps.flatMap((step) => "exec" in step.do ? [step.do.exec.argv] : [])[0];
    });
    return [argv[7], ...argv.slice(12, -1)];
  };
  const [plain, ...none] = await options({ arguments: {} });
  const [tag, ...found] = await options({ target: "server", arguments: { VERSION: "1 beta" } });
  assert.deepEqual([none, found], [[], ["--target=server", "--build-arg=VERSION=1 beta"]]);
  assert.notEqual(tag, plain);
  assert.deepEqual(
    (await options({ platform: "linux/arm64", pull: true, no_cache: true })).slice(1),
    ["--platform=linux/arm64", "--pull=always", "--no-cache"],
  );
});

Deno.test("archives that contain the same image name are loaded one at a time", async () => {
  await withPodman({}, async (host) => {
    const of = (id: string, digest: string) =>
      item({
        id,
        types: [type("Container")],
        properties: { image: "app:1" },
        artifacts: { image: artifact(`/state/${id}.tar`, digest) },
      });
    const wanted = [of("web-0", "sha256:aaaaaaaaaaaa"), of("job-0", "sha256:bbbbbbbbbbbb")];
    const { steps } = await host.call("podman", "reconcile", wanted);
    const { needs } = steps.find(({ key }) =>
      key === "load localhost/khutulun.shop.job:bbbbbbbbbbbb"
    )!;
    assert.deepEqual(needs, [
      "give back app:1 after load localhost/khutulun.shop.web:aaaaaaaaaaaa",
    ]);
  });
});

Deno.test("empty and semicolon arguments are escaped so that the quadlet generator keeps them", async () => {
  await withPodman({}, async (host) => {
    const command = ["find", ";", "", "a b"];
    await host.apply("podman", "reconcile", [db({ command })]);
    assert.match(host.machine.disk.texts()[forms[0][1]], /\nExec=find %i; %i "a b"\n/);
  });
});

Deno.test("an image name ending in .image or .build is escaped so that the generator does not treat it as a quadlet", async () => {
  await withPodman({}, async (host) => {
    for (const name of ["localhost/shop.image", "localhost/shop:1.build"]) {
      // With this label, the unit names the tag itself.
      const labels = { "io.containers.autoupdate": "registry" };
      await host.apply("podman", "reconcile", [db({ image: name, labels })]);
      const text = host.machine.disk.texts()[forms[0][1]];
      assert(text.includes(`\nImage=${name}%i\n`), "systemd expands %i to an empty string");
    }
  });
});

Deno.test("a podman version that is too old keeps running containers", async () => {
  await withPodman({}, async (host, podman) => {
    await host.apply("podman", "reconcile", [db()]);
    podman.version = "3.4.4";
    assert.deepEqual((await host.call("podman", "reconcile", [db()])).steps, []);
  });
});

Deno.test("podman observe reports image volumes that have no persistent directory", async () => {
  await withPodman({}, async (host, podman) => {
    podman.declared = ["/var/lib/postgresql/data", "/var/cache/db"];
    const { items } = await host.apply("podman", "reconcile", [db()]);
    assert.deepEqual(items[0].attributes!.unkept, ["/var/cache/db"]);
  });
  await withPodman({}, async (host, podman) => {
    podman.declared = ["/a", "/b", "/c", "/d"];
    const files = { "/a/": "/srv/a" };
    const words = ["--volume=/srv/b:/b:ro", "-v", "kept:/c", "--env=PATH=/bin:/d"];
    const { items } = await host.apply("podman", "reconcile", [
      db({ files, podman_arguments: words }),
    ]);
    assert.deepEqual(items[0].attributes!.unkept, ["/d"]);
  });
});

Deno.test("podman place rejects invalid properties with a clear message", async () => {
  await withPodman({}, async (host) => {
    const refused = async (properties: Item["properties"], why: RegExp, parts = {}) => {
      await assert.rejects(
        host.call("podman", "place", [db(properties, parts)]),
        ({ problem }: ProblemError) => why.test(problem.why!),
      );
    };
    await refused({ image: null }, /image is required/);
    await refused({ image: "-x" }, /image must be a name/);
    await refused({ files: { "/etc/a": "site" } }, /must name artifacts or absolute paths/);
    await refused({ files: { "etc/a": "/srv/a" } }, /must be an absolute path/);
    await refused(
      { files: { "/var/lib/postgresql/data": "/srv/a" } },
      /two files or directories are mounted at/,
    );
  });
});

Deno.test("podman logs and interact return commands that target the container", async () => {
  await withPodman({}, async (host) => {
    const { items } = await host.call("podman", "interact", [db()], { argv: ["sh", "-c", "id"] });
    assert.equal(
      items[0].command!.argv.join(" "),
      "podman exec --interactive khutulun.shop.db-0 sh -c id",
    );
    const logs = await host.call("podman", "logs", [db()], { lines: 10, own: true });
    assert.equal(logs.items[0].command!.argv.at(-1), "CONTAINER_NAME=khutulun.shop.db-0");
  });
});

Deno.test("podman reconcile quotes any value so that systemd parses it unchanged", async () => {
  await withPodman({ version: "4.3.1" }, async (host, podman) => {
    podman.images.add(image);
    const text = fc.string({
      unit: fc.constantFrom(..." \t\n\"'\\%$;#{}aé漢🦊\u007f~=-".split(/(?:)/u)),
      maxLength: 12,
    });
    await fc.assert(
      fc.property(fc.array(text, { maxLength: 5 }), text, async (command, value) => {
        const values = { environment: { VALUE: value }, labels: { value }, user: `u${value}` };
        const { steps } = await host.call("podman", "reconcile", [db({ command, ...values })]);
        const [variables, written] = steps.flatMap((step) =>
          "write" in step.do ? [step.do.write.text!] : []
        );
        const words = splitCommand(written.match(/^ExecStart=(.*)$/m)![1]);
        assert.deepEqual(words.slice(words.indexOf(pin) + 1), command);
        if (value.includes("\n")) {
          assert.deepEqual(parseEnvironmentFile(variables), [`VALUE=${value}`]);
        } else assert.equal(variables, `VALUE=${value}\n`);
        for (const each of [`--label=value=${value}`, `--user=u${value}`]) {
          assert(words.includes(each), each);
        }
      }),
      { numRuns: 60 },
    );
  });
});

Deno.test("podman passes the user as an option, and an older quadlet changes only at a restart", async () => {
  for (const version of ["4.7.2", "5.4.2"]) {
    await withPodman({ version }, async (host) => {
      const { disk } = host.machine;
      const [[, path]] = forms;
      const writer = (revision: number) => db({ user: "writer" }, { revision });
      await host.apply("podman", "reconcile", [writer(1)]);
      const text = disk.texts()[path];
      assert.match(text, /^PodmanArgs=--user=writer$/m);
      disk.remove(path);
      const older = text.replace("PodmanArgs=--user=", "User=");
      disk.writeNew(path, new TextEncoder().encode(older), 0o644);
      host.machine.systemd!.run(["systemctl", "daemon-reload"]);
      const { steps, items } = await host.apply("podman", "reconcile", [writer(1)]);
      assert.deepEqual(steps, []);
      const isRoot = /runs as root.*service restart default\/shop db-0$/;
      assert.equal(isRoot.test(String(items[0].attributes?.notices)), version === "4.7.2");
      await host.apply("podman", "reconcile", [writer(2)]);
      assert.doesNotMatch(disk.texts()[path], /^User=/m);
    });
  }
});

Deno.test("a missing or failed image comes with advice on how to fix it", async () => {
  await withPodman({}, async (host) => {
    await assert.rejects(
      host.call("podman", "reconcile", [db({ pull: "never" })]),
      ({ problem }: ProblemError) =>
        /is not on the host, and pull is "never"/.test(problem.why!) &&
        /^Load it there with podman load/.test(problem.fix!),
    );
    const fixOf = async (wanted: Item, key: RegExp) => {
      const { steps } = await host.call("podman", "reconcile", [wanted]);
      return steps.find((step) => key.test(step.key))!.fix!;
    };
    assert.match(await fixOf(db(), /^pull/), /reaches its registry.*otherwise set registry_login/);
    const login = db({ registry_login: "registry" });
    assert.match(await fixOf(login, /^pull/), /the secret "registry" has a valid login/);
    const image = artifact("/state/app.tar", "sha256:0f3a51c09d2e77");
    const archive = db({ image: "app:1" }, { artifacts: { image } });
    assert.match(await fixOf(archive, /^load/), /podman save.* Or set image to the name/);
  });
});

Deno.test("podman observe suggests the restart command for a manually stopped container", async () => {
  await withPodman({}, async (host) => {
    await host.apply("podman", "reconcile", [db()]);
    await host.processes.run({ argv: ["systemctl", "stop", unit], timeoutMs: 1_000 });
    const [{ phase, why, fix }] = (await host.call("podman", "observe", [db()])).items;
    assert.deepEqual([phase, fix], [
      "stopped",
      "To start it again: khutulun service restart shop db-0",
    ]);
    assert.match(why!, /was stopped by hand/);
  });
});

Deno.test("with pull: always, the image is pulled only once per revision even if the container has artifacts", async () => {
  await withPodman({}, async (host) => {
    const artifacts = {
      site: artifact(
        "/state/site.conf",
        "sha256:e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855",
      ),
    };
    const always = db({ pull: "always", files: { "/etc/site.conf": "site" } }, { artifacts });
    host.machine.disk.makeDirectory("/state", 0o755, true);
    host.machine.disk.writeNew("/state/site.conf", new Uint8Array(), 0o644);
    await host.apply("podman", "reconcile", [always]);
    assert.deepEqual((await host.call("podman", "reconcile", [always])).steps, []);
  });
});

for (const version of ["5.4.2", "4.3.1"]) {
  Deno.test(`podman ${version} pulls a new image whose name is a prefix of the previous image's name`, async () => {
    await withPodman({ version }, async (host) => {
      await host.apply("podman", "reconcile", [db({ image: "localhost/db:17.2" })]);
      const { steps } = await host.apply("podman", "reconcile", [db({ image: "localhost/db:17" })]);
      assert(keys(steps).includes("pull localhost/db:17"), keys(steps).join());
    });
  });
}

Deno.test("the podman plugin does not change the SELinux label of a mounted host file", async () => {
  await withPodman({}, async (host, podman) => {
    podman.images.add(image);
    host.machine.disk.makeDirectory("/sys/fs/selinux", 0o755, true);
    host.machine.disk.writeNew("/sys/fs/selinux/enforce", new Uint8Array(), 0o644);
    host.machine.disk.makeDirectory("/state", 0o755, true);
    host.machine.disk.writeNew("/state/site.conf", new Uint8Array(), 0o644);
    const files = { "/etc/site.conf": "site", "/etc/localtime": "/etc/localtime" };
    const artifacts = {
      site: artifact(
        "/state/site.conf",
        "sha256:e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855",
      ),
    };
    await host.apply("podman", "reconcile", [db({ files }, { artifacts })]);
    const text = host.machine.disk.texts()[forms[0][1]];
    assert.match(text, /^Volume=.*site\.conf:\/etc\/site\.conf:ro,z$/m);
    assert.match(text, /^Volume=\/etc\/localtime:\/etc\/localtime:ro$/m);
  });
});

Deno.test("limits are reported as ineffective for a rootless container without a quadlet", async () => {
  const idle = async (version: string) => {
    let found: unknown;
    await withPodman({ version, systemd: "user" }, async (host, podman) => {
      podman.images.add(image);
      const { items } = await host.apply("podman", "reconcile", [
        db({ memory_limit: "1048576 B" }),
      ]);
      found = items[0].attributes!.idle_limits;
    });
    return found;
  };
  assert.equal(await idle("5.4.2"), undefined);
  assert.deepEqual(await idle("4.3.1"), {
    memory_limit: "podman before 4.6 runs the containers of users outside of their units",
  });
});

Deno.test("a unit of version 0.1.0 is not restarted for a pin, and its next revision pins the image that it ran", async () => {
  await withPodman({}, async (host, podman) => {
    const { items: [{ attributes }] } = await host.apply("podman", "reconcile", [
      db({ labels: { "io.containers.autoupdate": "registry" } }),
    ]);
    const running = podman.contents.get(image);
    podman.unnamed.add(running!);
    podman.contents.set(image, "of another service");
    await host.apply("podman", "reconcile", [db()]);
    assert(host.machine.disk.texts()[forms[0][1]].includes(`\nImage=${image}\n`));
    assert.deepEqual((await host.call("podman", "reconcile", [db()])).steps, []);
    await host.apply("podman", "reconcile", [
      db({ image_revision: 1 }, { revision: 2, attributes }),
    ]);
    assert.equal(podman.contents.get(pin), running);
  });
});

Deno.test("a removal deletes a container that its unit could not delete on a full disk", async () => {
  await withPodman({}, async (host, podman) => {
    await host.apply("podman", "reconcile", [db()]);
    await host.apply("podman", "reconcile", [db({}, { want: "stopped" })]);
    podman.containers.set("khutulun.shop.db-0", "");
    await host.apply("podman", "remove", [item({ id: "db-0", want: "absent" })]);
    assert.equal(podman.containers.size, 0);
  });
});
