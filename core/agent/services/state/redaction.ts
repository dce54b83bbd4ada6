/**
 * Loads the values that this host redacts for a service: its secret inputs, and the secrets of its local instances.
 *
 * A running program keeps a secret's value after `secret set` has replaced the file. Replaced values are therefore
 * stored beside the instance's secrets, so that they are still redacted after the agent restarts.
 */
import type { Redactor } from "../../../base/mod.ts";
import { resourceName, slotOf } from "../../../plan/mod.ts";
import { type Files, ifMissing } from "../../../ports/mod.ts";
import type { AgentContext } from "../../runtime/context/agent_context.ts";
import { readSecretInputs, secretInputsOf } from "./secret_inputs.ts";
import { valuesFile } from "./secret_values.ts";
import { secretsDirectory, secretsNamedIn } from "./secrets_read.ts";
import type { ServiceState } from "./service_state.ts";

/** The number of replaced values that are redacted for each secret of an instance. */
const replacedValuesMax = 16;

type Context = Pick<AgentContext, "files" | "host" | "options" | "redactors" | "store">;

/** Returns the source for the values that an item's latest script has received. They are redacted until the service is gone. */
export function scriptSource(item: string): string {
  return `script ${item}`;
}

/** Updates `context.redactors` for a service. Each source is read once; `SecretFiles` reports later changes. */
export async function loadRedactor(context: Context, state: ServiceState): Promise<Redactor> {
  const { files, host, options, redactors, store } = context;
  const { ref, asked, graph } = state;
  const load = async (source: string, read: () => Promise<readonly (string | Uint8Array)[]>) => {
    if (redactors.has(ref, source)) return;
    const values = await read();
    if (!redactors.has(ref, source)) redactors.set(ref, source, values);
  };
  const inputs = `inputs ${asked?.generation} ${asked?.spec.asked.at} ${graph?.generation}`;
  if (secretInputsOf(state).length > 0) await load(inputs, () => readSecretInputs(store, state));
  const items = new Set(
    state.instances.filter((each) => each.host === host).map((each) =>
      resourceName(ref, slotOf(each))
    ),
  );
  for (const item of graph && secretsNamedIn(graph.spec.clout).size > 0 ? items : []) {
    await load(item, () => readProvidedValues(files, options.paths.runtime, item));
  }
  redactors.retain(
    ref,
    (source) => source === inputs || items.has(source) || source.startsWith(scriptSource("")),
  );
  return redactors.of(ref);
}

/** Returns the current and the replaced values of an item's secrets. */
export async function readProvidedValues(
  files: Files,
  runtime: string,
  item: string,
): Promise<Uint8Array[]> {
  const directory = secretsDirectory(runtime, item);
  const values: Uint8Array[] = [];
  for (const name of await files.list(directory).catch(ifMissing([]))) {
    if (name === valuesFile || name.startsWith(".")) continue;
    values.push(await files.readBytes(`${directory}/${name}`).catch(ifMissing(new Uint8Array())));
  }
  const replaced = await readReplaced(files, runtime, item);
  return [...values, ...replaced.map((line) => Uint8Array.fromBase64(line.split(" ")[1]))];
}

/** The file has one line `SECRET BASE64` for each replaced value, oldest first. It is outside the workload's directory. */
export function replacedValuesPath(runtime: string, item: string): string {
  return `${secretsDirectory(runtime, item)}.replaced`;
}

/** Returns the text of an item's file of replaced values, with one more value. */
export async function withReplacedValue(
  files: Files,
  { runtime, item, secret }: Readonly<Record<"runtime" | "item" | "secret", string>>,
  value: Uint8Array,
): Promise<string> {
  const added = `${secret} ${value.toBase64()}`;
  const lines = (await readReplaced(files, runtime, item)).filter((line) => line !== added);
  const dropped = lines.filter((line) => line.startsWith(`${secret} `))
    .slice(0, 1 - replacedValuesMax);
  return [...lines.filter((line) => !dropped.includes(line)), added].join("\n");
}

async function readReplaced(files: Files, runtime: string, item: string): Promise<string[]> {
  const text = await files.readText(replacedValuesPath(runtime, item)).catch(ifMissing(""));
  return text.split("\n").filter(Boolean);
}
