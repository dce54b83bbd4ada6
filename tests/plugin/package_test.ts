/** Tests for the package plugin, on hosts with fake package managers. */
import assert from "node:assert/strict";
import type { JsonObject, ProblemError } from "../../core/base/mod.ts";
import type { Item } from "../../core/plugin/mod.ts";
import type { FakeCommand } from "../../core/sim/mod.ts";
import { sha256 } from "../../core/store/files/sha256.ts";
import { PluginHost } from "../support/plugins/plugin_host.ts";
import { item } from "../support/plugins/plugin_requests.ts";

const files = "/var/lib/khutulun/data/khutulun.shop.java-0";
const notes = "/var/lib/khutulun/data/khutulun.packages";

function java(parts: Partial<Item> = {}): Item {
  const names = { debian: "default-jre", fedora: "java-latest" };
  return item({
    id: "java-0",
    types: ["org.khutulun:1.0::Package"],
    properties: { names },
    ...parts,
  });
}

/** Returns the package names in an install command, which lists names or `NAME_VERSION.deb` files. */
const installed = (argv: readonly string[]) =>
  argv.slice(argv.findLastIndex((each) => /^-|::/.test(each)) + 1)
    .map((each) => each.replace(/^.*\//, "").replace(/[_.].*$/, ""));

/** Returns fake package manager commands for a host with these packages installed. */
function commands(packages: Set<string>): Record<string, FakeCommand> {
  const automatic = new Set<string>();
  const query: FakeCommand = (argv) => ({
    stdout: argv.slice(4).filter((each) => packages.has(each))
      .map((each) => `${each}\tinstalled\t1.2-3\n`).join(""),
    exit: argv.slice(4).every((each) => packages.has(each)) ? 0 : 1,
  });
  const install: FakeCommand = (argv) => {
    if (argv.includes("install")) { for (const each of installed(argv)) packages.add(each); }
    return { stdout: argv.includes("--version") ? "dnf5 version 5.2.8\n" : "" };
  };
  return {
    "dpkg-query": query,
    rpm: query,
    env: install,
    sh: install,
    unshare: install,
    dnf: install,
    "apt-get": () => ({ exit: 100, stderr: "E: The repository does not answer\n" }),
    "apt-mark": (argv) => {
      if (argv[1] === "auto") automatic.add(argv[2]);
      if (argv[1] === "manual") automatic.delete(argv[2]);
      return { stdout: argv[1] === "showauto" ? `${[...automatic].join("\n")}\n` : "" };
    },
  };
}

interface Options {
  readonly distribution?: string;
  readonly packages?: readonly string[];
  readonly systemd?: "user";
}

async function onHost(
  { distribution = "debian", packages = [], systemd }: Options,
  run: (host: PluginHost, packages: Set<string>) => Promise<void>,
): Promise<void> {
  const there = new Set(packages);
  const options = { commands: commands(there), facts: { distribution } as JsonObject };
  await PluginHost.with({ ...options, systemd }, (host) => run(host, there));
}

/** Returns an installation without the shell that shields it from signals, and checks that the shell is there. */
function unshielded(argv: readonly string[]): readonly string[] {
  if (!argv.includes("install")) return argv;
  const shell = argv.indexOf("sh");
  assert.match(argv[shell + 2], /^trap exit TERM;.* setsid --wait "\$@"$/);
  return argv.toSpliced(shell, 4);
}

/** Formats steps as shell commands. */
const formatSteps = (steps: readonly { do: object }[]) =>
  steps.map(({ do: effect }) => {
    const { exec, write, remove } = effect as Record<string, { argv: string[]; path: string }>;
    return exec
      ? unshielded(exec.argv).join(" ")
      : write
      ? `write ${write.path}`
      : `remove ${remove.path}`;
  });

const saying = (why: RegExp) => (error: ProblemError) => why.test(error.problem.why ?? "");

const aptInstall =
  "env DEBIAN_FRONTEND=noninteractive NEEDRESTART_SUSPEND=1 apt-get install --yes " +
  "--no-install-recommends --no-remove --option APT::Cmd::Pattern-Only=true " +
  "--option DPkg::Lock::Timeout=300 --option Dpkg::Options::=--force-confold";

Deno.test("a missing package is installed, and is marked as automatically installed when no service needs it", async () => {
  await onHost({}, async (host, packages) => {
    const made = await host.apply("package", "reconcile", [java()]);
    assert.deepEqual(formatSteps(made.steps), [
      `write ${notes}/default-jre`,
      "apt-get update",
      `${aptInstall} default-jre`,
    ]);
    assert.deepEqual(made.items, [{
      id: "java-0",
      phase: "ready",
      attributes: { version: "1.2-3" },
      owned: ["other:package:default-jre"],
    }]);
    const gone = java({ want: "absent", properties: {} });
    const { steps } = await host.apply("package", "remove", [gone]);
    assert.deepEqual(formatSteps(steps), [
      `remove ${notes}/default-jre`,
      "apt-mark auto default-jre",
    ]);
    assert(steps.every(({ sole }) => sole === "other:package:default-jre"));
    assert(packages.has("default-jre"));
    // A package that is needed again before autoremove runs is marked as manually installed.
    const again = await host.apply("package", "reconcile", [java()]);
    assert.deepEqual(formatSteps(again.steps), [
      "apt-mark manual default-jre",
      `write ${notes}/default-jre`,
    ]);
  });
});

Deno.test("a pre-existing package is neither owned nor changed", async () => {
  await onHost({ packages: ["default-jre"] }, async (host) => {
    const { items, steps } = await host.apply("package", "reconcile", [java()]);
    assert.deepEqual([steps, items[0].phase, items[0].owned], [[], "ready", []]);
    assert.deepEqual((await host.apply("package", "remove", [java()])).steps, []);
  });
});

Deno.test("apt-mark is queried only for packages that apt's file of marks lists", async () => {
  for (const [marked, expected] of [["default-jre-headless", 0], ["default-jre", 1]] as const) {
    let queries = 0;
    const counting = { ...commands(new Set(["default-jre"])), "apt-mark": () => (queries++, {}) };
    await PluginHost.with(
      { commands: counting, facts: { distribution: "debian" } },
      async (host) => {
        const marks = `Package: ${marked}\nArchitecture: amd64\nAuto-Installed: 1\n\n`;
        host.machine.disk.makeDirectory("/var/lib/apt", 0o755, true);
        host.machine.disk.writeNew(
          "/var/lib/apt/extended_states",
          new TextEncoder().encode(marks),
          0o644,
        );
        await host.call("package", "reconcile", [java()]);
      },
    );
    assert.equal(queries, expected);
  }
});

Deno.test("a half-configured package is installed again, unless another program is still changing it", async () => {
  let locks = "";
  const halfConfigured: Record<string, FakeCommand> = {
    ...commands(new Set()),
    "dpkg-query": () => ({ stdout: "default-jre\thalf-configured\t1.3\n" }),
    lslocks: () => ({ stdout: `7 /run/other.lock\n${locks}` }),
  };
  const options = { commands: halfConfigured, facts: { distribution: "debian" } };
  await PluginHost.with(options, async (host) => {
    const { disk } = host.machine;
    for (const [pid, unit] of [[8, "khutulun-step-1.service"], [9, "apt-daily-upgrade.service"]]) {
      disk.makeDirectory(`/proc/${pid}`, 0o755, true);
      const text = new TextEncoder().encode(`0::/system.slice/${unit}\n`);
      disk.writeNew(`/proc/${pid}/cgroup`, text, 0o644);
    }
    for (locks of ["", "8 /var/lib/dpkg/lock-frontend\n"]) {
      const { steps } = await host.call("package", "reconcile", [java()]);
      assert.equal(steps.at(-1)?.key, "install package default-jre");
    }
    locks = "9 /var/lib/dpkg/lock-frontend\n";
    await assert.rejects(
      host.call("package", "reconcile", [java()]),
      ({ problem }: ProblemError) => problem.code === "PLUGIN_CANNOT_CHECK",
    );
  });
});

Deno.test("a virtual package counts as installed if a provider is installed, and the provider is protected from autoremove", async () => {
  const awk = java({ properties: { names: { debian: "awk", fedora: "awk" } } });
  const provides = (automatic: string): Record<string, FakeCommand> => ({
    ...commands(new Set()),
    "dpkg-query": (argv) => ({
      stdout: argv.length > 4
        ? argv.slice(4).map((each) =>
          each === "mawk" ? "mawk\tinstalled\t1.3\n" : `${each}\tnot-installed\t\n`
        ).join("")
        : "gawk\tconfig-files\t5\tawk\nmawk\tinstalled\t1.3\tawk, mail (= 2)\ntar\tinstalled\t1\t\n",
      exit: 0,
    }),
    rpm: (argv) => ({ stdout: argv.includes("--whatprovides") ? "mawk\t1.3\n" : "", exit: 0 }),
    "apt-mark": (argv) => ({ stdout: argv[1] === "showauto" ? `${automatic}\n` : "" }),
  });
  for (const distribution of ["debian", "fedora"]) {
    await PluginHost.with({ commands: provides(""), facts: { distribution } }, async (host) => {
      const { items, steps } = await host.apply("package", "reconcile", [awk]);
      assert.deepEqual([steps, items[0].phase, items[0].attributes], [[], "ready", {
        version: "1.3",
      }]);
    });
  }
  await PluginHost.with(
    { commands: provides("mawk"), facts: { distribution: "debian" } },
    async (host) => {
      const { items, steps } = await host.apply("package", "reconcile", [awk]);
      assert.deepEqual(formatSteps(steps), ["apt-mark manual mawk", `write ${notes}/mawk`]);
      assert.deepEqual(items[0].owned, ["other:package:mawk"]);
      const { steps: last } = await host.apply("package", "remove", [awk]);
      assert.deepEqual(formatSteps(last), [`remove ${notes}/mawk`, "apt-mark auto mawk"]);
    },
  );
});

Deno.test("services share ownership of an installed package, and a package that is not needed any more is released", async () => {
  await onHost({}, async (host) => {
    await host.apply("package", "reconcile", [java()]);
    const other = java({ id: "jre-0", name: "khutulun.other.jre-0" });
    const { items, steps } = await host.apply("package", "reconcile", [other]);
    assert.deepEqual(steps.map(({ owns }) => owns), [["other:package:default-jre"]]);
    assert.deepEqual(items[0].owned, ["other:package:default-jre"]);
    const changed = java({ properties: { names: { debian: "openjdk" } } });
    const { steps: next } = await host.apply("package", "reconcile", [changed]);
    assert.deepEqual(formatSteps(next).filter((each) => !/update|write/.test(each)), [
      `${aptInstall} openjdk`,
      `remove ${notes}/default-jre`,
      "apt-mark auto default-jre",
    ]);
  });
});

Deno.test("a package in use is protected from autoremove, even after an agent crash during an earlier removal", async () => {
  await onHost({}, async (host) => {
    await host.apply("package", "reconcile", [java()]);
    const { steps } = await host.call("package", "remove", [java()]);
    await host.carryOut(steps.slice(0, 1));
    host.ledger.clear(); // The agent clears the ledger after the first step that releases a shared resource.
    await host.apply("package", "reconcile", [java()]);
    const argv = ["apt-mark", "showauto"];
    const { stdout } = await host.processes.run({ argv, timeoutMs: 1_000 });
    assert.equal(stdout.trim(), "");
  });
});

Deno.test("a package name with a trailing dash is rejected, because apt would remove that package", async () => {
  await onHost({ packages: ["nginx"] }, async (host) => {
    const nginx = java({ properties: { names: { debian: "nginx-" } } });
    const call = host.call("package", "reconcile", [nginx]);
    await assert.rejects(call, saying(/names must contain valid package names, found "nginx-"/));
  });
});

Deno.test("package files from the template are installed without a repository, and reinstalled when they change", async () => {
  await onHost({}, async (host) => {
    const { disk } = host.machine;
    disk.makeDirectory("/state", 0o755, true);
    const withFile = (version: string) => {
      const fileName = `default-jre_${version}.deb`;
      const path = `/state/${fileName}`;
      disk.writeNew(path, new TextEncoder().encode(version), 0o644);
      const artifact = { types: [], path, digest: sha256(version), fileName, properties: {} };
      const file = { ...artifact, hostPath: `${files}/${fileName}` };
      const other = { ...artifact, hostPath: `${files}/java.rpm` };
      return java({ artifacts: { file, other } });
    };
    for (const version of ["1", "2"]) {
      const path = `${files}/default-jre_${version}.deb`;
      const { steps } = await host.apply("package", "reconcile", [withFile(version)]);
      assert.deepEqual(formatSteps(steps), [
        `write ${path}`,
        `write ${notes}/default-jre`,
        `${aptInstall} --allow-downgrades --reinstall ${path}`,
        `write ${notes}/default-jre`,
        `write ${files}/installed`,
        ...version === "2" ? [`remove ${files}/default-jre_1.deb`] : [],
      ]);
    }
    await host.apply("package", "remove", [java()]);
    assert.equal(disk.stat(files), undefined);
  });
});

Deno.test("the package plugin uses dnf on Fedora-like distributions", async () => {
  await onHost({ distribution: "rocky rhel centos fedora" }, async (host) => {
    const { steps } = await host.apply("package", "reconcile", [java()]);
    assert.deepEqual(formatSteps(steps), [
      `write ${notes}/java-latest`,
      "dnf install --assumeyes --setopt=install_weak_deps=False java-latest",
    ]);
    const { steps: last } = await host.apply("package", "remove", [java()]);
    assert.equal(formatSteps(last)[1], "dnf --assumeyes mark dependency java-latest");
  });
});

Deno.test("the package plugin reports unsupported distributions, and shows the install command in user mode", async () => {
  await onHost({ distribution: "arch" }, async (host) => {
    const call = host.call("package", "reconcile", [java()]);
    await assert.rejects(
      call,
      saying(/packages are installed with apt or dnf, which "arch" lacks/),
    );
  });
  await onHost({}, async (host) => {
    const other = java({ properties: { names: { fedora: "java" } } });
    const call = host.call("package", "reconcile", [other]);
    await assert.rejects(call, saying(/names has no package for "debian"/));
  });
  await onHost({ systemd: "user" }, async (host) => {
    const { items, steps } = await host.call("package", "reconcile", [java()]);
    assert.deepEqual([steps, items[0].phase], [[], "pending"]);
    assert.match(items[0].fix!, /apt-get install default-jre$/);
  });
});

for (const distribution of ["debian", "fedora"]) {
  Deno.test(`start: false installs in a private mount namespace with a disabling preset on ${distribution}`, async () => {
    const properties = { names: { [distribution]: "haproxy" }, start: false };
    await onHost({ distribution }, async (host, packages) => {
      const { steps, items } = await host.apply("package", "reconcile", [java({ properties })]);
      const { argv } = (steps.at(-1)!.do as { exec: { argv: readonly string[] } }).exec;
      assert.deepEqual(argv.slice(0, 2), ["unshare", "--mount"]);
      assert.match(argv[6], /"disable \*".*SYSTEMD_OFFLINE=1 exec "\$@"$/);
      assert.match(unshielded(argv.slice(8)).join(" "), /(apt-get|dnf) install .* haproxy$/);
      assert.deepEqual([[...packages], items[0].phase], [["haproxy"], "ready"]);
    });
    await onHost({ distribution, packages: ["haproxy"] }, async (host) => {
      const { steps } = await host.apply("package", "reconcile", [java({ properties })]);
      assert.deepEqual(steps, [], "a pre-existing package is not changed");
    });
  });
}
