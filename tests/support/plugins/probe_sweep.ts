/**
 * The probe sweep: repeats a plugin call while each of its commands times out, is killed or fails in turn. The plugin must report that
 * it cannot check the host, or else return no step and no phase that the true answers would not have produced.
 *
 * Every test on a `PluginHost` takes part. Each kind of answer is swept once per process, or always if `KHUTULUN_PROBE_LOG` names a
 * file, which then lists the swept commands.
 */
import assert from "node:assert/strict";
import { ProblemError, stableJson } from "../../../core/base/mod.ts";
import type { PluginAnswer } from "../../../core/plugin_host/mod.ts";
import type { Command, CommandResult } from "../../../core/ports/mod.ts";

type Run = (command: Command) => Promise<CommandResult>;

const logPath = Deno.env.get("KHUTULUN_PROBE_LOG");
const swept = new Set<string>();

/** Returns the answer of the undisturbed call. */
export async function withProbeSweep(
  name: string,
  run: Run,
  call: (run: Run) => Promise<PluginAnswer>,
): Promise<PluginAnswer> {
  const results = new Map<string, CommandResult>();
  const undisturbed = call(async (command) => {
    const result = await run(command);
    results.set(stableJson(command.argv), result);
    return result;
  });
  // If the true answer is a refusal, a disturbed call must not succeed.
  const truth = await undisturbed.catch(() => undefined);
  for (const [key, { exit }] of results) {
    const argv: string[] = JSON.parse(key);
    const detail = logPath ? truth?.steps.map((each) => each.key) : truth?.steps.length === 0;
    const kind = stableJson([
      name,
      argv.slice(0, logPath ? undefined : 3),
      exit === 0,
      detail ?? null,
    ]);
    if (swept.has(kind)) continue;
    swept.add(kind);
    if (logPath) await Deno.writeTextFile(logPath, `${key}\n`, { append: true });
    for (const fault of faultsOf(argv)) {
      const failed = { stdout: "", stderr: "", truncated: false, ...fault };
      const disturbed: Run = (command) => {
        const own = stableJson(command.argv);
        return Promise.resolve(own === key ? failed : results.get(own) ?? failed);
      };
      await check(`${name}, if ${key} ends with ${stableJson(fault)}`, truth, call(disturbed));
    }
  }
  return await undisturbed;
}

function faultsOf(argv: readonly string[]): Partial<CommandResult>[] {
  const error = { exit: argv.includes("exists") ? 125 : 1, stderr: "error: Input/output error\n" };
  return [{ failure: "timeout" }, error, ...(logPath ? [{ exit: 137 }] : [])];
}

async function check(
  name: string,
  truth: PluginAnswer | undefined,
  call: Promise<PluginAnswer>,
): Promise<void> {
  const answer = await call.catch((error) => {
    if (!(error instanceof ProblemError)) throw error;
    if (truth) {
      assert.equal(error.problem.code, "PLUGIN_CANNOT_CHECK", `${name}: ${error.problem.why}`);
    }
  });
  if (!answer) return;
  assert(truth, `no refusal by ${name}`);
  const effects = ({ steps }: PluginAnswer) => new Set(steps.map((each) => stableJson(each.do)));
  assert.deepEqual([...effects(answer).difference(effects(truth))], [], `new steps of ${name}`);
  const phases = ({ response }: PluginAnswer) => response.items.map((each) => each.phase);
  assert.deepEqual(phases(answer), phases(truth), `the phases of ${name}`);
}
