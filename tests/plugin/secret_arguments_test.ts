/** Runs the shell scripts that insert secrets into the arguments of processes, containers and health checks. */
import { deepEqual, equal, notEqual } from "node:assert/strict";
import { renderStartScript } from "../../core/agent/features/hosts/boot/start_script.ts";
import { insertingCommand } from "../../core/agent/services/state/argument_secrets.ts";
import { splitCommand } from "../../core/sim/mod.ts";
import { item } from "../support/plugins/plugin_requests.ts";
import { withPodman } from "../support/plugins/podman_host.ts";

const value = `"a" 'b' \\ \\n $x \${y} \`z\` %s & * @secret:key@ "],"env":[\r\x1bé😀\n\n`;
const words = ["", "it's $1 @secret:key@", "<\0key\0\0key\0>"];
const expected = ["", "it's $1 @secret:key@", `<${value}${value}>`];

async function withSecret(test: (directory: string) => Promise<void>): Promise<void> {
  const directory = await Deno.makeTempDir({ prefix: "khutulun-test-" });
  try {
    await Deno.writeTextFile(`${directory}/key`, value);
    await test(directory);
  } finally {
    await Deno.remove(directory, { recursive: true });
  }
}

async function run([program, ...args]: readonly string[], input = "") {
  const options = { args, stdin: "piped", stdout: "piped", stderr: "null" } as const;
  const child = new Deno.Command(program, options).spawn();
  await new Blob([input]).stream().pipeTo(child.stdin);
  const { code, stdout } = await child.output();
  return { code, text: new TextDecoder().decode(stdout) };
}

const printing = ["printf", "%s\\0"];
const printed = async (argv: readonly string[]) => (await run(argv)).text.split("\0").slice(0, -1);

/** Returns the lines of the unit or quadlet that a plugin writes. */
async function unitLines(type: string, directory: string, more: object): Promise<string[]> {
  let lines: string[] = [];
  await withPodman({}, async (host) => {
    const properties = { ...more, secret_arguments: { directory, names: ["key"] } };
    const web = item({ id: "web-0", types: [`org.khutulun:1.0::${type}`], properties });
    const { steps } = await host.call(type === "Process" ? "process" : "podman", "reconcile", [
      web,
    ]);
    lines = steps.flatMap((step) => "write" in step.do ? step.do.write.text!.split("\n") : []);
  });
  return lines;
}

function commandIn(lines: readonly string[], start: string): string[] {
  return splitCommand(lines.findLast((line) => line.startsWith(start))!.replace(/^\w+=/, ""));
}

Deno.test("a process gets a secret's exact value, and does not start without the secret", () =>
  withSecret(async (directory) => {
    const lines = await unitLines("Process", directory, { command: [...printing, ...words] });
    const argv = commandIn(lines, "ExecStart=");
    deepEqual(await printed(argv), expected);
    await Deno.remove(`${directory}/key`);
    deepEqual(await run(argv), { code: 1, text: "" });
  }));

Deno.test("a container's hook changes only the marked arguments, and fails without the secret", () =>
  withSecret(async (directory) => {
    const lines = await unitLines("Container", directory, { image: "a/b:1", command: words });
    equal((await run(commandIn(lines, "ExecStartPre="))).code, 0);
    const { hook } = JSON.parse(await Deno.readTextFile(`${directory}/.arguments.json`));
    const args = commandIn(lines, "Exec=").map((word) => word.replace("%i", ""));
    // The image's entrypoint and the other settings may have text that looks like a placeholder.
    await Deno.writeTextFile(`${directory}/login`, "not for the image");
    const others = ['"args":["],"env":[', "@secret2:login@", "@secret2:../key@"];
    const config = (list: readonly string[]) => ({
      process: { args: [...others, ...list], env: [args[2]] },
      mounts: [{ destination: args[2] }],
    });
    const edit = () => run([hook.path, ...hook.args.slice(1)], JSON.stringify(config(args)));
    deepEqual(JSON.parse((await edit()).text), config(expected));
    await Deno.remove(`${directory}/key`);
    notEqual((await edit()).code, 0);
  }));

Deno.test("a health check gets the value that a secret had at the latest start", () =>
  withSecret(async (directory) => {
    const check = insertingCommand(directory, printing, words);
    deepEqual(await printed(check), expected);
    const secrets = { directory, above: [], mode: 0o400, each: [], inArguments: ["key"] };
    const script = renderStartScript({ title: "web-0", mode: "system", awaited: [], secrets });
    await run(["sh", "-c", script]);
    await Deno.writeTextFile(`${directory}/key`, "new");
    deepEqual(await printed(check), expected);
    await run(["sh", "-c", script]);
    equal((await printed(check))[2], "<newnew>");
  }));
