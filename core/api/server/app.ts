import { Hono } from "hono";
import type { Context } from "hono";
import type { z } from "zod";
import {
  type AnyOperation,
  type ApiHandlers,
  type CallContext,
  declarations,
  type PeerHandlers,
  refOf,
} from "../../agent/mod.ts";
import {
  fail,
  hasErrors,
  isUnhandled,
  message,
  type Problem,
  problem,
  suggest,
} from "../../base/mod.ts";
import type { AttachedProcess, Logger, TerminalOptions } from "../../ports/mod.ts";
import { type OperationName, operations, type OperationShape } from "../operations.ts";
import type { InputOf } from "../operation_types.ts";
import { statusOf } from "../problem_kind.ts";
import { toProblems } from "../problems_error.ts";
import { type Caller, contextOf, formatCaller, localCaller, roleOf } from "./caller.ts";
import { attachSocket } from "./attach_socket.ts";
import { CallerPermissions, checkRole } from "./authorize.ts";
import { ChangeLimiter } from "./change_limiter.ts";
import { compressed } from "./compress.ts";
import { copyProcess } from "./copy_process.ts";
import { eventStream, WithId } from "./event_stream.ts";
import { exportProcess } from "./export_process.ts";
import type { Attach } from "./log_lines.ts";
import { metricsResponse } from "./metrics_text.ts";
import { openApi } from "./openapi.ts";
import { pageResponse, pages, type ReadPage } from "./pages.ts";
import { readBody } from "./read_body.ts";
import { readLogs } from "./read_logs.ts";
import { RequestAudit } from "./request_audit.ts";
import { withStepTexts } from "./shown_plans.ts";

/** The maximum request body size. Uploads are base64 in JSON. */
const bodyBytesMax = 128 * 1024 * 1024;
/** The maximum body size for an unauthenticated caller, enough for a join request. */
const anonymousBodyBytesMax = 16 * 1024;
/** The flow-control window of a copy: enough for 100 MB/s at 100 ms of latency. */
const copyWindowBytes = 16 * 1024 * 1024;

export interface ApiServerOptions {
  readonly agent: ApiHandlers;
  /** Handles requests from the agents of other hosts. */
  readonly peer?: PeerHandlers;
  readonly attach: Attach;
  /** Upgrades a request to a WebSocket. */
  readonly upgrade: (
    request: Request,
  ) => { readonly socket: WebSocket; readonly response: Response };
  /** Reads the dashboard's files. If absent, no dashboard is served. */
  readonly readPage?: ReadPage;
  readonly version: string;
  readonly logger: Logger;
  readonly bodyBytesMax?: number;
}

/** The agent's HTTP API as a request handler. It opens no socket. */
export class ApiServer {
  readonly #app = new Hono<ApiEnvironment>();
  readonly #closing = new AbortController();
  readonly #sockets = new Set<WebSocket>();
  readonly #limiter = new ChangeLimiter();

  constructor(private readonly options: ApiServerOptions) {
    this.#app.get("/v1/openapi.json", (context) => context.json(openApi(options.version)));
    for (const [name, shape] of Object.entries(operations) as [OperationName, OperationShape][]) {
      const path = shape.path.replaceAll(/\{(\w+)\}/g, ":$1");
      this.#app.on(shape.method, path, (context) => this.#serve(name, shape, context));
    }
    for (const [path, name] of Object.entries(pages)) {
      this.#app.get(path, async (context) => {
        const bytes = await options.readPage?.(name);
        return bytes ? await pageResponse(context.req.raw, name, bytes) : this.#notFound(context);
      });
    }
    this.#app.notFound((context) => this.#notFound(context));
    this.#app.onError((error) => this.#errorResponse(toProblems(error, "handle the request")));
  }

  /** Handles one request, and never rejects. A caller on the agent's Unix socket is an administrator. */
  async fetch(request: Request, caller: Caller = localCaller): Promise<Response> {
    return await compressed(request, await this.#fetch(request, caller));
  }

  async #fetch(request: Request, caller: Caller): Promise<Response> {
    const { pathname } = new URL(request.url);
    const isOpen = (Object.keys(operations) as OperationName[]).some((name) =>
      operations[name].path === pathname && declarations[name].access.role === "anyone"
    );
    if (caller.role !== "none" || isOpen) return await this.#app.fetch(request, { caller });
    try {
      checkRole({ role: "admin" }, "ask", caller);
    } catch (error) {
      const problems = toProblems(error, "handle the request");
      await this.#audit(caller, `${request.method} ${pathname}`, pathname, request).record(
        problems,
      );
      return this.#errorResponse(problems);
    }
    return await this.#app.fetch(request, { caller });
  }

  /** Ends every stream that is still open, so that the listener can shut down. */
  close(): void {
    this.#closing.abort();
    for (const socket of this.#sockets) socket.close(1001);
  }

  /** Handles a request, and audits it if it is a change or access is denied. */
  async #serve(name: OperationName, shape: OperationShape, context: ApiContext): Promise<Response> {
    const { caller } = context.env;
    const isChange = !shape.isReading && (shape.kind === "duplex" || shape.method !== "GET");
    const audit = this.#audit(caller, name, context.req.path, context.req.raw);
    try {
      checkRole(declarations[name].access, shape.summary, caller);
      if (isChange) this.#limiter.admit(audit.who);
      const response = await this.#dispatch(name, shape, context, audit);
      // A WebSocket operation writes its own entry, before its process starts.
      if (isChange && !audit.isDryRun && shape.kind !== "duplex") {
        await audit.record(response.status < 400 ? [] : await problemsIn(response.clone()));
      }
      return response;
    } catch (error) {
      const problems = toProblems(error, "handle the request");
      if (isChange && !audit.isDryRun || audit.isRefusal(problems)) await audit.record(problems);
      throw error;
    }
  }

  #audit(caller: Caller, what: string, path: string, { headers }: Request): RequestAudit {
    const { trust } = this.options.agent;
    return new RequestAudit((entry) => trust.audit(entry), caller, what, { path, headers });
  }

  async #dispatch(
    name: OperationName,
    shape: OperationShape,
    context: ApiContext,
    audit: RequestAudit,
  ): Promise<Response> {
    const { agent } = this.options;
    const { caller } = context.env;
    const declaration: AnyOperation = declarations[name];
    const input = await readInput(declaration, context, this.options);
    audit.addRequest(input);
    const permissions = new CallerPermissions(caller, agent);
    await permissions.checkRequest(declaration.access, shape.summary, input);
    const call = this.#callContext(caller, permissions, audit);
    if (shape.kind === "events") {
      return eventStream((signal) => this.#events(name, input, signal, call), {
        doing: shape.summary.toLowerCase(),
        closing: this.#closing.signal,
      });
    }
    if (name === "metrics") {
      const { query } = input as InputOf<"metrics">;
      const { namespaces } = caller;
      const families = await agent.metrics({ ...query, ...(namespaces && { namespaces }) });
      return metricsResponse(families, context.req.header("accept"));
    }
    if (name === "exec" || name === "forward") {
      return this.#exec(input as never, context.req.raw, audit);
    }
    if (name === "exportData") {
      const { path, query } = input as InputOf<"exportData">;
      const options = {
        directory: path.directory,
        isRunning: query.running,
        by: formatCaller(caller),
      };
      const start = async () => {
        await audit.record();
        return exportProcess(agent, refOf(path), options);
      };
      return this.#attach(context.req.raw, start, copyWindowBytes);
    }
    if (name === "copyData") {
      const { id } = (input as InputOf<"copyData">).path;
      const start = () => Promise.resolve(copyProcess(this.#peer(), id));
      return this.#attach(context.req.raw, start, copyWindowBytes);
    }
    const response = await permissions.handle(
      declaration,
      input,
      (request) => declaration.handle!(agent as never, request as never, call),
    );
    const problems = declaration.failsOnErrors
      ? (response as { problems: readonly Problem[] }).problems
      : [];
    if (hasErrors(problems)) return this.#errorResponse(problems);
    return context.json(
      declaration.hasPlans ? withStepTexts(response as object) : response as object | null,
    );
  }

  #callContext(
    caller: Caller,
    { contextRole, namespaces, may, require, seesValues }: CallerPermissions,
    audit: RequestAudit,
  ): CallContext {
    return {
      ...{ contextRole, namespaces, may, require, seesValues },
      by: formatCaller(caller),
      role: roleOf(caller),
      context: contextOf(caller),
      audit: (facts) => audit.add(facts),
      isLocal: caller.from === localCaller.from,
      peer: () => this.#peer(),
    };
  }

  #events(
    name: OperationName,
    input: unknown,
    signal: AbortSignal,
    call: CallContext,
  ): AsyncIterable<unknown> {
    const { agent, attach } = this.options;
    if (name === "logs") {
      const { path, query } = input as InputOf<"logs">;
      return readLogs(agent, refOf(path), query, attach, signal);
    }
    const declaration: AnyOperation = declarations[name];
    const open = () => declaration.stream!(agent as never, input as never, signal, call);
    return name === "watchEvents" ? withEventIds(open() as AsyncIterable<{ id: string }>) : open();
  }

  #peer(): PeerHandlers {
    return this.options.peer ??
      fail("API_NOT_FOUND", { what: "This agent does not accept requests from other agents" });
  }

  #exec(
    { path, query }: InputOf<"exec"> | InputOf<"forward">,
    request: Request,
    audit: RequestAudit,
  ): Response {
    return this.#attach(request, async () => {
      const { services } = this.options.agent;
      const terminal = "port" in query ? undefined : terminalOf(query);
      const command = await audit.recordAfter(() =>
        "port" in query
          ? services.forward(refOf(path), query)
          : services.exec(refOf(path), query.instance, query.argv, {
            here: query.here,
            ...(query.oneOff && { oneOff: true }),
            terminal: terminal !== undefined,
          })
      );
      const elsewhere = command.elsewhere && { ...command.elsewhere, by: audit.who };
      return this.options.attach({ ...command, ...(elsewhere && { elsewhere }) }, terminal);
    });
  }

  /** Upgrades a request to a WebSocket, and connects a process to it. */
  #attach(
    request: Request,
    start: () => Promise<AttachedProcess>,
    windowBytes?: number,
  ): Response {
    if (request.headers.get("upgrade")?.toLowerCase() !== "websocket") {
      fail("API_BAD_REQUEST", {
        what: "Cannot run a command without a WebSocket",
        why: "The input and output of a command need a WebSocket",
        fix: message("Use ", suggest("service exec"), ", or a WebSocket client"),
      });
    }
    const { socket, response } = this.options.upgrade(request);
    this.#sockets.add(socket);
    socket.addEventListener("close", () => this.#sockets.delete(socket));
    attachSocket(socket, start, windowBytes);
    return response;
  }

  #notFound({ req }: ApiContext): Response {
    return this.#errorResponse([problem("API_NOT_FOUND", {
      what: `Cannot ${req.method} "${req.path}": no such endpoint`,
      fix: "See /v1/openapi.json for all endpoints",
    })]);
  }

  #errorResponse(problems: readonly Problem[]): Response {
    for (const each of problems) {
      if (isUnhandled(each)) {
        this.options.logger.log("error", each.what, { why: each.why });
      }
    }
    return Response.json({ problems }, { status: statusOf(problems) });
  }
}

/** Uses each event's own id as its SSE id, so that a client can resume the stream. */
async function* withEventIds(events: AsyncIterable<{ id: string }>): AsyncIterable<unknown> {
  for await (const event of events) yield new WithId(event.id, event);
}

function terminalOf(
  { rows, columns, term }: InputOf<"exec">["query"],
): TerminalOptions | undefined {
  if (rows === undefined || columns === undefined) return undefined;
  return { rows, columns, type: term ?? "dumb" };
}

interface ApiEnvironment {
  readonly Bindings: { readonly caller: Caller };
}

type ApiContext = Context<ApiEnvironment>;

async function problemsIn(response: Response): Promise<readonly Problem[]> {
  return (await response.json() as { problems: readonly Problem[] }).problems;
}

/** Validates and returns a request's input. Throws `API_BAD_REQUEST` or `API_BODY_TOO_LARGE`. */
async function readInput(
  schemas: AnyOperation,
  context: ApiContext,
  options: ApiServerOptions,
): Promise<unknown> {
  const query = Object.fromEntries(
    Object.entries(context.req.queries()).map((
      [name, values],
    ) => [name, values?.length === 1 ? values[0] : values]),
  );
  const lastEvent = context.req.header("last-event-id");
  const isResumed = schemas === declarations.watchEvents || schemas === declarations.logs;
  if (lastEvent && isResumed) query.after ??= lastEvent;
  return {
    path: schemas.path && check(schemas.path, context.req.param(), "address"),
    query: schemas.query && check(schemas.query, query, "query"),
    body: schemas.body && check(
      schemas.body,
      await readBody(
        context.req.raw,
        context.env.caller.role === "none"
          ? anonymousBodyBytesMax
          : options.bodyBytesMax ?? bodyBytesMax,
      ),
      "body",
    ),
  };
}

function check(schema: z.ZodType, value: unknown, part: string): unknown {
  const result = schema.safeParse(value);
  if (result.success) return result.data;
  const [issue] = result.error.issues;
  const path = issue.path.map(String).join(".");
  fail("API_BAD_REQUEST", {
    what: `Invalid ${part} of the request: ${path ? `"${path}": ` : ""}${issue.message}`,
    where: { path: path || part },
    fix: "See /v1/openapi.json for the request's schema",
  });
}
