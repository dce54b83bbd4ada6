/** The checks of an executable's runtime and its settings, which differ between the forms of the executable. */
import {
  createAuthority,
  createKeyPair,
  exportKey,
  issueForEdge,
} from "../../../core/trust/mod.ts";
import { runtimeVersion } from "./runtime.ts";

/** Runs a command of the executable with further variables, and returns its stdout. Throws if the command fails. */
export type RunCommand = (
  args: readonly string[],
  env?: Readonly<Record<string, string>>,
) => Promise<string>;

/** `deno compile` embeds the runtime of the Deno that runs it, or the file in `DENORT_BIN`. */
export async function checkPinnedRuntime(run: RunCommand): Promise<void> {
  const { runtime } = JSON.parse(await run(["version", "-o", "json"])) as { runtime: string };
  if (runtime === `Deno ${runtimeVersion}`) return;
  throw new Error(`The runtime is ${runtime}, not Deno ${runtimeVersion}`);
}

/** `deno compile` stores its settings as JSON in the executable. The runtime uses a code cache if they have a key. */
export async function checkNoCodeCache(path: string): Promise<void> {
  const content = new TextDecoder("latin1").decode(await Deno.readFile(path));
  if (!/"code_cache_key":\d/.test(content)) return;
  throw new Error("The executable loads code from the shared temporary directory");
}

/** Downloads a template from a loopback server whose private CA is installed only in the machine's store. */
export async function checkMachineAuthorities(run: RunCommand, folder: string): Promise<void> {
  const [nowMs, pair] = [Date.now(), await createKeyPair()];
  const authority = await createAuthority({ cluster: "company", nowMs });
  const cert = await issueForEdge(authority, pair.publicKey, {
    ...{ name: "files", service: "company", names: ["127.0.0.1"], side: "target" },
    ...{ serial: "11", nowMs, lifeMs: 3_600_000 },
  });
  const store = `${folder}/machine-authorities.pem`;
  await Deno.writeTextFile(store, authority.certificate);
  await using server = Deno.serve(
    { hostname: "127.0.0.1", port: 0, cert, key: await exportKey(pair.privateKey), onListen() {} },
    () => new Response("tosca_definitions_version: tosca_2_0\n"),
  );
  const url = `https://127.0.0.1:${server.addr.port}/types.yaml`;
  await run(["tosca", "validate", url], { SSL_CERT_FILE: store });
}
