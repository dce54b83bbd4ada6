import * as z from "zod";
import {
  type InstanceRef,
  jsonObject,
  type MeshOperations,
  ProposalRefused,
} from "../../agent/mod.ts";
import { fail, problem } from "../../base/mod.ts";
import { statusOf } from "../problem_kind.ts";
import { toProblems } from "../problems_error.ts";
import { eventStream } from "./event_stream.ts";
import { readBody } from "./read_body.ts";

/** The maximum request body size. */
const bodyBytesMax = 64 * 1024;
/** The maximum number of concurrent watch streams per instance. */
const watchersMax = 8;

const proposal = z.strictObject({
  inputs: jsonObject,
  if: jsonObject,
  generation: z.number().int().optional(),
  why: z.string(),
});

const childRequest = z.strictObject({
  template: z.string().min(1),
  inputs: jsonObject.default({}),
  why: z.string().optional(),
});

const reason = z.strictObject({ why: z.string().optional() });

/** No shutdown signal is needed, because a stream ends when the instance's socket is closed. */
const neverClosing = new AbortController().signal;

const addresses = "GET /v1/self, GET /v1/self/watch, PUT /v1/self/attributes, POST /v1/propose, " +
  "GET /v1/services, PUT and DELETE /v1/services/NAME";

/**
 * The API on an instance's socket: the instance's view, and changes to its service and child services. The socket
 * identifies the caller.
 */
export class MeshApp {
  readonly #watchers = new Map<string, number>();

  constructor(private readonly mesh: () => MeshOperations) {}

  /** Handles one request, and never rejects. */
  async fetch(request: Request, instance: InstanceRef): Promise<Response> {
    try {
      return await this.#handle(request, instance);
    } catch (error) {
      const problems = toProblems(error, "handle the request");
      const { inputs, retryAfterMs } = error instanceof ProposalRefused ? error.refusal : {};
      const wait = retryAfterMs !== undefined && {
        "retry-after": String(Math.ceil(retryAfterMs / 1_000)),
      };
      const body = { problems, inputs, retryAfterMs };
      return Response.json(body, { status: statusOf(problems), headers: { ...wait } });
    }
  }

  async #handle(request: Request, instance: InstanceRef): Promise<Response> {
    const { pathname, searchParams } = new URL(request.url);
    const mesh = this.mesh();
    const dryRun = searchParams.has("dryRun") && searchParams.get("dryRun") !== "false";
    switch (`${request.method} ${pathname}`) {
      case "GET /v1/self":
        return Response.json(await mesh.self(instance));
      case "GET /v1/self/watch":
        return this.#watch(mesh, instance);
      case "PUT /v1/self/attributes":
        await mesh.report(instance, read(jsonObject, await readBody(request, bodyBytesMax)));
        return new Response(null, { status: 204 });
      case "POST /v1/propose": {
        const body = read(proposal, await readBody(request, bodyBytesMax));
        return Response.json(await mesh.propose(instance, body, { dryRun }));
      }
      case "GET /v1/services":
        return Response.json(await mesh.services(instance));
    }
    const [, service] = /^\/v1\/services\/([^/]+)$/.exec(pathname) ?? [];
    if (service !== undefined && request.method === "PUT") {
      const body = read(childRequest, await readBody(request, bodyBytesMax));
      return Response.json(await mesh.deployService(instance, service, body, { dryRun }));
    }
    if (service !== undefined && request.method === "DELETE") {
      const body = read(reason, await readBody(request, bodyBytesMax, {}));
      return Response.json(await mesh.deleteService(instance, service, body, { dryRun }));
    }
    fail("API_NOT_FOUND", {
      what: `Cannot ${request.method} "${pathname}": no such endpoint`,
      fix: `Use one of: ${addresses}`,
    });
  }

  #watch(mesh: MeshOperations, instance: InstanceRef): Response {
    const key = `${instance.namespace}/${instance.service}/${instance.instance}`;
    const count = this.#watchers.get(key) ?? 0;
    if (count >= watchersMax) {
      throw new ProposalRefused({
        problem: problem("MESH_TOO_SOON", {
          what: `Cannot watch: ${instance.instance} has ${count} streams open`,
          fix: "Close one of them first",
        }),
      });
    }
    // Count the stream at its first read, because an unread stream never reports its end.
    return eventStream((signal) => {
      this.#count(key, 1);
      signal.addEventListener("abort", () => this.#count(key, -1), { once: true });
      return mesh.watch(instance, signal);
    }, { doing: "watch", closing: neverClosing });
  }

  #count(key: string, by: 1 | -1): void {
    const now = (this.#watchers.get(key) ?? 0) + by;
    if (now === 0) this.#watchers.delete(key);
    else this.#watchers.set(key, now);
  }
}

/** Validates a request body against a schema. */
function read<T>(schema: z.ZodType<T>, body: unknown): T {
  const { success, data, error } = schema.safeParse(body);
  if (success) return data;
  const [{ path, message }] = error.issues;
  fail("MESH_BAD_REQUEST", {
    what: "Cannot read the request",
    why: path.length > 0 ? `"${path.map(String).join(".")}": ${message}` : message,
    fix: 'A proposal is {"inputs": {…}, "if": {…}, "why": "…"}, a child service is ' +
      '{"template": "…", "inputs": {…}, "why": "…"}, attributes are {"load": 0.4}',
  });
}
