import type { AuditEntry } from "../../agent/mod.ts";
import type { Problem } from "../../base/mod.ts";
import { callerHeader } from "../attach_through.ts";
import { toProblems } from "../problems_error.ts";
import { type AuditDetails, detailsOf, formatDetails, limitDetails } from "./audit_details.ts";
import { type Caller, formatCaller } from "./caller.ts";

/** The maximum length of a path in the audit log. */
const subjectCharactersMax = 200;

/** Collects the audit entry of one request. */
export class RequestAudit {
  /** The caller. For a forwarded request, this is the original caller instead of the forwarding host. */
  readonly who: string;
  /** Dry runs are audited only if they are refused. */
  isDryRun = false;
  #subject: string;
  #details: AuditDetails = {};

  constructor(
    private readonly write: (entry: Omit<AuditEntry, "at" | "host">) => Promise<void>,
    private readonly caller: Caller,
    private readonly what: string,
    { path, headers }: { readonly path: string; readonly headers: Headers },
  ) {
    const original = caller.role === "host" ? headers.get(callerHeader) ?? "" : "";
    const isForwarded = /^[a-z]{1,16}:[\w.@-]{1,140}$/.test(original);
    this.who = isForwarded ? original : formatCaller(caller);
    if (isForwarded) this.#details = { via: formatCaller(caller) };
    this.#subject = path.replace("/v1/", "");
  }

  /** Adds the facts of the validated request. */
  addRequest(input: unknown): void {
    const { query, body } = input as Partial<Record<"query" | "body", { dryRun?: boolean }>>;
    this.isDryRun = body?.dryRun === true || query?.dryRun === true;
    this.#details = { ...this.#details, ...detailsOf(input) };
  }

  /** Adds facts that only the handler knows. `name` is appended to the subject. */
  add({ name, ...details }: { readonly name?: string; readonly [key: string]: unknown }): void {
    if (name !== undefined) this.#subject += `/${name}`;
    this.#details = { ...this.#details, ...formatDetails(details) };
  }

  /** Whether the problems mean that the caller was not allowed to make the request. */
  isRefusal([first]: readonly Problem[]): boolean {
    return first !== undefined && (this.caller.role === "none" ||
      first.code.startsWith("TRUST_ROLE_") || first.code === "API_TOO_MANY_CHANGES");
  }

  /** Runs `prepare` and records its outcome, so that the entry exists before the caller uses the result. */
  async recordAfter<Result>(prepare: () => Promise<Result>): Promise<Result> {
    let result: Result;
    try {
      result = await prepare();
    } catch (error) {
      await this.record(toProblems(error, "handle the request"));
      throw error;
    }
    await this.record();
    return result;
  }

  record(problems: readonly Problem[] = []): Promise<void> {
    const first = problems.find(({ severity }) => severity === "error") ?? problems.at(0);
    return this.write({
      who: this.who,
      from: this.caller.from,
      what: this.what.slice(0, subjectCharactersMax),
      subject: this.#subject.slice(0, subjectCharactersMax),
      outcome: first === undefined ? "done" : this.isRefusal(problems) ? "refused" : "failed",
      ...(first && { code: first.code }),
      ...(Object.keys(this.#details).length > 0 && { details: limitDetails(this.#details) }),
    });
  }
}
