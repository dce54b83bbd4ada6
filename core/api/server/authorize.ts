/**
 * Authorization. The agent that receives a request checks the operation's access declaration, before it opens a stream
 * or a socket. Requests that the agent forwards to other hosts carry the host's certificate, never the caller's.
 */
import type { Access, AnyOperation, ApiHandlers, Permissions } from "../../agent/mod.ts";
import {
  commonNamespace,
  type ContextRole,
  coversNamespace,
  fail,
  includesRole,
  message,
  ProblemError,
  type ServiceRef,
  suggest,
} from "../../base/mod.ts";
import type { Caller } from "./caller.ts";

/** Throws unless the caller's role and scope allow the operation. Runs before the request's body is read. */
export function checkRole({ role, scope }: Access, summary: string, caller: Caller): void {
  if (role === "anyone" || caller.role === "host") return;
  if (caller.refused) throw new ProblemError(caller.refused);
  if (caller.role === "none") {
    fail("TRUST_CERTIFICATE_MISSING", {
      what: "Access denied: the request has no client certificate from this cluster",
      fix: message(
        "Use a context (",
        suggest("context create", "host"),
        ", on a host), or run the command on a host",
      ),
    });
  }
  const what = `Access denied for "${caller.name}": ${summary.toLowerCase()}`;
  if (role === "host") {
    fail("TRUST_ROLE_REFUSED", { what, why: "Only the agents of hosts may do this" });
  }
  if (!includesRole(caller.role, role)) {
    const needed = role === "reader" ? "deployer" : role;
    fail("TRUST_ROLE_REFUSED", {
      what,
      why: caller.role === "reader"
        ? "The caller's context is read-only"
        : `The context has the role "${caller.role}", and this needs the role "${needed}"`,
      fix: message(
        "Use a context with that right (",
        suggest(`context create NAME --role ${needed}`, "host"),
        ", on a host), or run the command on a host",
      ),
    });
  }
  if (caller.namespaces !== undefined && scope === "cluster") {
    fail("TRUST_ROLE_REFUSED", {
      what,
      why: `This concerns the whole cluster, and ${formatLimit(caller)}`,
      fix: "Use a context that was created without --namespace, or run the command on a host",
    });
  }
}

/** A part of a validated request: its path, query or body. */
interface RequestPart {
  readonly namespace?: string;
  readonly name?: string;
  readonly plan?: { readonly ref: ServiceRef; readonly request: { readonly ref: ServiceRef } };
}

type ValidatedRequest = Partial<Record<"path" | "query" | "body", RequestPart>>;

type Handler = (request: ValidatedRequest) => Promise<unknown>;

/** The rights of one request's caller in each namespace. */
export class CallerPermissions implements Permissions {
  readonly contextRole: ContextRole;
  readonly namespaces: readonly string[] | undefined;

  constructor(private readonly caller: Caller, private readonly agent: ApiHandlers) {
    const { role, namespaces } = caller;
    // A caller without a certificate reaches only `join`, and gets the least role.
    this.contextRole = role === "host" ? "admin" : role === "none" ? "metrics" : role;
    this.namespaces = namespaces;
  }

  /** Throws unless the caller has the declared role in every namespace that the request names. */
  async checkRequest(access: Access, summary: string, input: unknown): Promise<void> {
    if (access.scope === undefined) return;
    for (const namespace of namedNamespaces(input as ValidatedRequest)) {
      if (access.readsCommon && namespace === commonNamespace) continue;
      await this.require(access.role, summary, namespace);
    }
    if (
      access.role !== "reader" || !await this.#hasPrivateValues((input as ValidatedRequest).path!)
    ) return;
    fail("TRUST_ROLE_REFUSED", {
      what: `Access denied for "${this.caller.name}": ${summary.toLowerCase()}`,
      why: "The service has values from env files, which only roles that may deploy can read",
      fix: "Use the context of a deployer or an administrator",
    });
  }

  readonly may = async (role: ContextRole, namespace: string): Promise<boolean> =>
    includesRole(this.contextRole, role) && coversNamespace(this, namespace) &&
    (!this.#needsConfinement(role) || await this.#isOpenToDeployers(namespace));

  /** The error for another namespace is the same whether or not that namespace exists. */
  readonly require = async (
    role: ContextRole,
    action: string,
    namespace?: string,
  ): Promise<void> => {
    const { caller } = this;
    checkRole(role === "admin" ? { role } : { role, scope: "filtered" }, action, caller);
    if (namespace === undefined || await this.may(role, namespace)) return;
    if (!coversNamespace(caller, namespace)) {
      fail("TRUST_ROLE_REFUSED", {
        what: `Access denied for "${caller.name}": namespace "${namespace}"`,
        why: `The request is for another namespace: ${formatLimit(caller)}`,
        fix: `Use --namespace ${caller.namespaces![0]}, or a context for namespace "${namespace}"`,
      });
    }
    const isCommon = namespace === commonNamespace;
    fail("TRUST_ROLE_REFUSED", {
      what: `Access denied for "${caller.name}": ${action.toLowerCase()}`,
      why: isCommon
        ? `All namespaces use the packages of "${namespace}", so only administrators change it`
        : `Namespace "${namespace}" is not confined, and a deployer works only in confined namespaces`,
      fix: isCommon ? "Use another namespace" : message(
        "Ask an administrator to run: ",
        suggest(`namespace confine ${namespace}`, "administrator"),
      ),
    });
  };

  readonly seesValues = async (path: RequestPart): Promise<boolean> =>
    await this.may("reader", path.namespace!) && await this.#hasPrivateValues(path) === false;

  /** Whether a service has values that a reader must not see. Returns `undefined` if the path names no service. */
  async #hasPrivateValues(
    { namespace = "", name: service = "" }: RequestPart,
  ): Promise<boolean | undefined> {
    return this.contextRole === "reader" &&
      await this.agent.services.hasPrivateValues({ namespace, service });
  }

  /** Calls an operation's handler, and returns the part of the response that the caller may see. */
  async handle(
    { access, hideInputs }: AnyOperation,
    input: unknown,
    handle: Handler,
  ): Promise<unknown> {
    const request = input as ValidatedRequest;
    if (access.scope === "list") return await this.#list(access.role, request, handle);
    const isHidden = hideInputs && !await this.seesValues(request.path!);
    const response = await handle(request);
    return isHidden ? hideInputs(response as never) : response;
  }

  /** Concatenates the lists of the namespaces in which the caller has `role`. */
  async #list(role: ContextRole, request: ValidatedRequest, handle: Handler): Promise<unknown> {
    const isUnlimited = this.namespaces === undefined && !this.#needsConfinement(role);
    if (isUnlimited || request.query?.namespace !== undefined) return await handle(request);
    const candidates = this.namespaces ?? (await this.agent.namespaces()).map(({ name }) => name);
    const rows: unknown[][] = [];
    let unknownService: ProblemError | undefined;
    for (const namespace of candidates) {
      if (!await this.may(role, namespace)) continue;
      try {
        rows.push(
          await handle({ ...request, query: { ...request.query, namespace } }) as unknown[],
        );
      } catch (error) {
        // A named service must exist in only one of the namespaces.
        if (!(error instanceof ProblemError) || error.problem.code !== "AGENT_SERVICE_UNKNOWN") {
          throw error;
        }
        unknownService ??= error;
      }
    }
    if (rows.length === 0 && unknownService) throw unknownService;
    return rows.flat();
  }

  /** Outside confined namespaces, a deployer has only the rights of an operator. */
  #needsConfinement(role: ContextRole): boolean {
    return this.contextRole === "deployer" && !includesRole("operator", role);
  }

  async #isOpenToDeployers(namespace: string): Promise<boolean> {
    return namespace !== commonNamespace && await this.agent.confinement.isConfined(namespace);
  }
}

/** A deploy runs the request inside its saved plan, so the plan's namespaces count too. */
function namedNamespaces({ path, query, body }: ValidatedRequest): ReadonlySet<string> {
  const named = [path, query, body].flatMap((part) => [
    part?.namespace,
    part?.plan?.ref.namespace,
    part?.plan?.request.ref.namespace,
  ]);
  return new Set(named.filter((each) => each !== undefined));
}

function formatLimit({ namespaces = [] }: Caller): string {
  return `the context is limited to ${namespaces.map((each) => `"${each}"`).join(", ")}`;
}
