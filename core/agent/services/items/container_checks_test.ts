import { deepEqual, equal } from "node:assert/strict";
import { ContainerChecks } from "./container_checks.ts";

const process = {
  user: { uid: 70 },
  env: ["A=b"],
  cwd: "/app",
  noNewPrivileges: true,
  args: ["serve"],
  terminal: true,
};

/** `check` returns the commands of one health check, followed by its result. */
function container(enter = ["podman", "exec", "web"]) {
  const it = { crun: { exit: 0 }, podman: { exit: 0 }, pid: 1 };
  const calls = [];
  const run = ({ argv, stdin, outputBytesMax }) => {
    it.keepsOutput = outputBytesMax !== 0;
    calls.push(argv[1] === "container" ? "inspect" : argv[0]);
    if (stdin) {
      deepEqual(JSON.parse(stdin), {
        ...process,
        env: ["A=b", "CHECK=1"],
        args: ["ping"],
        terminal: false,
      });
    }
    return Promise.resolve({
      exit: 0,
      stdout: "abc crun /bundle/config.json\n",
      ...it[calls.at(-1)],
    });
  };
  const checks = new ContainerChecks({ run, which: () => "/bin/crun" }, {
    readText: () => Promise.resolve(JSON.stringify({ process })),
  }, { run: (_instance, withVariable) => run(withVariable("CHECK=1")) });
  it.check = async () => {
    const { exit, failure } = await checks.run({ enter, pid: it.pid }, ["ping"], 1_000);
    return [...calls.splice(0), failure ?? exit].join(" ");
  };
  return it;
}

Deno.test("the runtime checks a healthy container with the container's own rights, and podman decides on a failure", async () => {
  const it = container();
  for (const expected of ["podman 0", "inspect crun 0", "crun 0"]) {
    equal(await it.check(), expected);
  }
  it.crun = it.podman = { exit: 1 };
  for (const expected of ["crun podman 1", "crun podman 1"]) equal(await it.check(), expected);
  it.crun = it.podman = { exit: 0 };
  it.pid++;
  for (const expected of ["podman 0", "inspect crun 0"]) equal(await it.check(), expected);
  it.crun = { exit: undefined, failure: "timeout" };
  for (const expected of ["crun timeout", "crun timeout"]) equal(await it.check(), expected);
});

Deno.test("a runtime that does not work is tried once, and never for rootless podman", async () => {
  const it = container();
  it.crun = { exit: 255 };
  for (const expected of ["podman 0", "inspect crun podman 0", "podman 0"]) {
    equal(await it.check(), expected);
  }
  const rootless = container(["env", "A=b", "podman", "exec", "web"]);
  for (const expected of ["env 0", "env 0"]) equal(await rootless.check(), expected);
});

Deno.test("the output of a check is read only if the check has not passed last time", async () => {
  const it = container();
  const keepsOutput = async () => await it.check() && it.keepsOutput;
  deepEqual([await keepsOutput(), await keepsOutput(), await keepsOutput()], [true, false, false]);
  it.crun = { exit: undefined, failure: "timeout" };
  deepEqual([await keepsOutput(), await keepsOutput()], [false, true]);
});
