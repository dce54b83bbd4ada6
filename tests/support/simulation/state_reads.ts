/** Measures how often an idle agent reads shared storage, on a simulated host in virtual time. */
import assert from "node:assert/strict";
import { observedFiles } from "./observed_files.ts";
import { SimulatedHost } from "./simulated_host.ts";
import { helloRequest } from "./simulated_service.ts";

/** The read-only file operations. */
const readOperations: ReadonlySet<string> = new Set([
  "list",
  "readText",
  "readBytes",
  "stat",
]);

/** Returns the shared storage reads per second of an agent with the given number of converged services. */
export async function stateReadsPerSecond(
  { services, seconds }: { readonly services: number; readonly seconds: number },
): Promise<number> {
  const host = await SimulatedHost.seeded();
  let count = 0;
  const onOperation = (operation: string, path: string) => {
    if (readOperations.has(operation) && !isCached(operation, path)) count++;
  };
  host.surroundings = { stateFiles: (files) => observedFiles(files, onOperation) };
  const life = await host.start();
  const { handlers } = life.agent;
  for (let index = 0; index < services; index++) {
    const ref = { namespace: "default", service: `s${index}` };
    const request = { ...helloRequest({ isAlone: true, port: { port: 10_000 + index } }), ref };
    const { problems } = await host.clock.run(handlers.services.deploy(request));
    assert.deepEqual(problems, []);
  }
  // Skip the extra reads that follow shortly after each deploy.
  await host.clock.advance(600_000);
  const views = await host.clock.run(handlers.services.list());
  assert.deepEqual(views.map(({ phase }) => phase), Array(services).fill("ready"));
  count = 0;
  await host.clock.advance(seconds * 1_000);
  await life.stop();
  return count / seconds;
}

/**
 * Whether an NFS client would serve the operation from its cache. Each heartbeat checks that `cluster.yaml` exists, and
 * the attributes of an unchanged file are cached for a minute (nfs(5), `acregmax`).
 */
function isCached(operation: string, path: string): boolean {
  return operation === "stat" && path.endsWith("/cluster.yaml");
}
