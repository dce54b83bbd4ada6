import assert from "node:assert/strict";
import { denoCompileArguments } from "../../../scripts/release/executable/deno_compile.ts";
import { runtimePackages, runtimeVersion } from "../../../scripts/release/executable/runtime.ts";
import { checkMachineAuthorities } from "../../../scripts/release/executable/runtime_checks.ts";
import { smokeTestError } from "../../../scripts/release/executable/try_executable.ts";
import { must } from "../../lab/command.ts";
import { RealAgent } from "../../support/system/real_agent.ts";

async function withFolder(work) {
  const folder = await Deno.makeTempDir();
  try {
    await work(folder);
  } finally {
    await Deno.remove(folder, { recursive: true });
  }
}

Deno.test("deno compile turns the code cache off, and the smoke test refuses an executable with one", () =>
  withFolder(async (folder) => {
    const [bundleFolder, output] = [`${folder}/bundle`, `${folder}/khutulun`];
    await Deno.mkdir(bundleFolder);
    await Deno.writeTextFile(`${bundleFolder}/main.js`, "");
    const { target } = runtimePackages.find(({ machine }) => machine === Deno.build.arch);
    const args = denoCompileArguments({ target, bundleFolder, output });
    // Deno's base runtime is not on npm. With a stand-in, the output has the real settings, but cannot run.
    const errorWith = async (args) => {
      await must([Deno.execPath(), ...args], { env: { DENORT_BIN: "/bin/false" } });
      return await smokeTestError([output]);
    };
    assert.match(await errorWith(args), /^version: /);
    assert.match(await errorWith(args.filter((it) => it !== "--no-code-cache")), /^code cache: /);
  }));

Deno.test("the smoke test refuses a runtime that is not the pinned version", () =>
  withFolder(async (folder) => {
    const path = `${folder}/khutulun`;
    await Deno.writeTextFile(path, `#!/bin/sh\necho '{"runtime":"Deno 2.8.0"}'\n`, { mode: 0o755 });
    assert.equal(
      await smokeTestError([path]),
      `version: The runtime is Deno 2.8.0, not Deno ${runtimeVersion}`,
    );
  }));

Deno.test("the program trusts the machine's certificate authorities without the help of its launcher", () =>
  RealAgent.with(async (agent) => {
    const runWith = (more) => async (args, env) => {
      const { code, stdout, stderr } = await agent.run(args, {
        through: ["env", "-u", "DENO_TLS_CA_STORE", ...more],
        env,
      });
      if (code !== 0) throw new Error(stderr);
      return stdout;
    };
    const check = (...more) => checkMachineAuthorities(runWith(more), agent.directory);
    await check();
    await assert.rejects(check("DENO_TLS_CA_STORE=mozilla"), /certificate|UnknownIssuer/);
    // An unreadable store must not disable TLS: the handshake still reaches the certificate's check.
    for (const store of [`${agent.directory}/missing`, agent.directory]) {
      await assert.rejects(check(`SSL_CERT_FILE=${store}`), /UnknownIssuer/);
    }
  }));

Deno.test("a process executes itself again after its file has been replaced", () =>
  withFolder(async (folder) => {
    const module = new URL("../../../core/platform/reexecute.ts", import.meta.url);
    await Deno.copyFile(Deno.execPath(), `${folder}/runtime`);
    await Deno.writeTextFile(
      `${folder}/main.js`,
      `import { reexecute } from "${module}";
       if (Deno.env.has("FIRST_PID")) console.log(Deno.env.get("FIRST_PID") === String(Deno.pid));
       else {
         Deno.env.set("FIRST_PID", String(Deno.pid));
         Deno.removeSync("${folder}/runtime");
         reexecute();
       }`,
    );
    const argv = [`${folder}/runtime`, "run", "-A", "--no-config", `${folder}/main.js`];
    assert.equal((await must(argv, { env: { NO_COLOR: "1" } })).trim(), "true");
  }));
