/**
 * Runs a test step and throws if it fails, which `context.step()` does not. Later steps then do not wait for the results of the
 * failed step, and the harness prints the agents' logs.
 */
export async function requiredStep(
  context: Deno.TestContext,
  name: string,
  step: () => Promise<void>,
): Promise<void> {
  if (!await context.step(name, step)) throw new Error(`Step failed: ${name}`);
}
