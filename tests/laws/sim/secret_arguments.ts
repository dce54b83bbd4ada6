/** Inserts secrets into the arguments of a simulated program, as the host's shell or podman's hook would. */
import type { FakeMachine } from "../../../core/sim/mod.ts";
import { optionValues, readText } from "./disk.ts";

/** Returns the command that a process's wrapper executes, or `argv` if there is no wrapper. */
export function unwrapped({ disk }: FakeMachine, argv: readonly string[]): readonly string[] {
  const at = argv.indexOf("/bin/bash");
  if (at < 0) return argv;
  const [, , script, , directory, ...prefix] = argv.slice(at);
  const values = [...script.matchAll(/cat "\$1"\/(\S+)/g)]
    .map(([, name]) => readText(disk, `${directory}/${name}`) ?? `! no secret ${name}`);
  const words = script.split('exec "$@" ')[1].match(/('[^']*'|\\'|[^ '])+/g)!.map((word) =>
    word.replaceAll(
      /'([^']*)'|\\(')|"\$\{khutulun_(\d+)%\.\}"/g,
      (_, quoted, quote, index) => quoted ?? quote ?? values[index],
    )
  );
  return [...prefix, ...words];
}

/** Replaces the placeholders in a container's arguments, if `options` name a folder with hooks. */
export function afterHook(
  { disk }: FakeMachine,
  options: readonly string[],
  argv: readonly string[],
): readonly string[] {
  const directory = optionValues(options, "--hooks-dir").at(-1);
  const insert = (text: string, name: string): string =>
    readText(disk, `${directory}/${name}`) ?? text;
  return argv.map((word) => word.replaceAll(/@secret:([\w-]+)@/g, insert));
}
