import { formatEndpoint, toProblem } from "../../../base/mod.ts";
import type { Endpoint } from "../../../ports/mod.ts";
import type { Kernel } from "../../engine/mod.ts";
import { type Controller, onStart } from "../../runtime/controllers/controller.ts";
import { NameDesk } from "./name_desk.ts";
import { namesInState } from "./name_sources.ts";
import { serveNames } from "./serve_names.ts";

/** The retry interval while another program uses the port. */
const retryMs = 60_000;

/** Opens the DNS server. The agent works without the server if the port is in use. */
export function namesController(kernel: Kernel, at: Endpoint): Controller {
  const { cluster, logger, ports } = kernel;
  const desk = new NameDesk(ports, cluster.name, namesInState(kernel));
  let server: Awaited<ReturnType<typeof serveNames>> | undefined;
  let hasWarned = false;
  return {
    name: "dns",
    action: "listen",
    triggers: [onStart],
    runsWhileIsolated: true,
    async reconcile() {
      try {
        server = await serveNames(ports, at, (message, over) => desk.answer(message, over));
      } catch (error) {
        const { why, what } = toProblem(error, "listen");
        if (!hasWarned) {
          logger.log("warning", `Cannot answer DNS names on ${formatEndpoint(at)}`, {
            why: why ?? what,
            fix: `Stop the program that uses the port: ss -tulpn 'sport = :${at.port}'`,
          });
        }
        hasWarned = true;
        return { ms: retryMs };
      }
    },
    stop: async () => await server?.close(),
  };
}
