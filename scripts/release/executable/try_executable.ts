/**
 * The smoke test of an executable. `deno compile` repackages the bundle, so the test uses the parts that load in their own
 * way: the plugin and template workers, the TLS and certificate libraries, and the embedded files. It also checks
 * the runtime's version and settings.
 */
import { Session } from "../../../core/demo/session.ts";
import { checkMachineAuthorities, checkNoCodeCache, checkPinnedRuntime } from "./runtime_checks.ts";

/** A command that runs this long is hanging. */
const commandMsMax = 300_000;

const template = `tosca_definitions_version: tosca_2_0
imports:
  - profile: org.khutulun:1.0
service_template:
  node_templates:
    reader:
      type: Process
      properties:
        command: [sh, -c, 'cp "$0" "$1"; exec sleep 600', { $get_artifact: [SELF, text] }, COPY]
      artifacts:
        text: { type: RenderedFile, file: text.j2 }
`;

const checks: Readonly<Record<string, (session: Session) => Promise<unknown>>> = {
  "code cache": ({ program }) => checkNoCodeCache(program.argv.at(-1)!),
  "version": (session) => checkPinnedRuntime((args) => runCommand(session, args)),
  "machine's certificate authorities": (session) =>
    checkMachineAuthorities((args, env) => runCommand(session, args, env), session.directory),
  "agent": (session) => session.startAgent(["--name", "trial", "--address", "127.0.0.1"]),
  "request over TLS": checkTls,
  "dashboard": checkDashboard,
  "rendered file": checkRenderedFile,
  "demo": (session) => runCommand(session, ["demo"]),
};

/**
 * Runs the checks in a temporary directory. `argv` ends with the executable's path. Returns a one-line error that names
 * the failed check, or `undefined` on success.
 */
export async function smokeTestError(argv: readonly string[]): Promise<string | undefined> {
  const session = await Session.open("trial", { argv }, undefined, false);
  try {
    for (const [name, check] of Object.entries(checks)) {
      try {
        await check(session);
      } catch (error) {
        return `${name}: ${(error as Error).message.replaceAll(/\s*\n\s*/g, " ").trim()}`;
      }
    }
  } finally {
    await session.close();
  }
}

async function checkTls(session: Session): Promise<void> {
  await runCommand(session, ["context", "create", "trial", "--root", session.directory]);
  const status = await runCommand(session, ["--context", "trial", "cluster", "status"]);
  if (!status.includes("Cluster trial")) throw new Error(`Unexpected status: ${status}`);
}

async function checkRenderedFile(session: Session): Promise<void> {
  const [folder, copy] = [`${session.directory}/template`, `${session.directory}/rendered`];
  await Deno.mkdir(folder);
  await Deno.writeTextFile(
    `${folder}/service.yaml`,
    template.replace("COPY", () => JSON.stringify(copy)),
  );
  await Deno.writeTextFile(`${folder}/text.j2`, "{{ instance | upper }} {{ 6 * 7 }}");
  await session.read("service", "deploy", "smoke-test", folder, "--timeout", "60s");
  await session.until(
    "the program has its rendered file",
    () => Deno.readTextFile(copy).then((text) => text === "READER-0 42", () => false),
  );
}

async function checkDashboard(session: Session): Promise<void> {
  await using child = spawn(session, ["dashboard", "--no-open", "--root", session.directory]);
  const errors = new Response(child.stderr).text();
  let link = "";
  for await (const text of child.stdout.pipeThrough(new TextDecoderStream())) {
    link += text;
    if (link.includes("\n")) break;
  }
  link = link.trim();
  if (!URL.canParse(link)) throw new Error(`The command printed no link: ${link || await errors}`);
  const signIn = await fetch(`${link}/now`, { redirect: "manual" });
  await signIn.body?.cancel();
  const headers = { cookie: signIn.headers.get("set-cookie")?.split(";")[0] ?? "" };
  const get = async (path: string): Promise<string> => {
    const response = await fetch(new URL(path, link), { headers });
    const text = await response.text();
    if (!response.ok) throw new Error(`"${path}" answered ${response.status}`);
    return text;
  };
  const assets = [...(await get("/")).matchAll(/(?:href|src)="([^"]+)"/g)].map(([, path]) => path);
  if (assets.length === 0) throw new Error("The page loads no script");
  for (const path of assets) await get(path);
}

/** Returns the command's stdout. Throws if the command fails. */
async function runCommand(
  session: Session,
  args: readonly string[],
  env?: Readonly<Record<string, string>>,
): Promise<string> {
  const { code, stdout, stderr } = await spawn(session, args, env).output();
  if (code === 0) return new TextDecoder().decode(stdout);
  throw new Error(
    `khutulun ${args.join(" ")} exited with code ${code}: ${new TextDecoder().decode(stderr)}`,
  );
}

/** Starts a command that sees neither the user's contexts nor the session's root, which would override a context. */
function spawn(
  { directory, program }: Session,
  args: readonly string[],
  env?: Readonly<Record<string, string>>,
): Deno.ChildProcess {
  const [command, ...first] = program.argv;
  return new Deno.Command(command, {
    args: [...first, ...args],
    cwd: directory,
    env: { XDG_CONFIG_HOME: `${directory}/user`, KHUTULUN_ROOT: "", KHUTULUN_CONTEXT: "", ...env },
    stdin: "null",
    stdout: "piped",
    stderr: "piped",
    signal: AbortSignal.timeout(commandMsMax),
  }).spawn();
}
