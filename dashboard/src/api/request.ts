import type { Problem } from "./types.ts";

/** The displayed fields of a problem, which may come from the agent, a proxy or the dashboard itself. */
export type ProblemText = Pick<Problem, "what" | "why" | "fix">;

/** A failed API request: an error response, or no response at all. */
export class ApiError extends Error {
  override readonly name = "Refused";

  /** `status` is the HTTP status, or 0 if there was no response. */
  constructor(readonly status: number, readonly problems: readonly ProblemText[]) {
    super(problems[0]?.what);
  }

  /** Whether the agent itself rejected the request, in which case a retry would not help. */
  get isRejection(): boolean {
    return this.status >= 400 && this.status !== 502 && this.status !== 503;
  }
}

export interface RequestOptions {
  readonly method?: "GET" | "PUT" | "POST" | "DELETE";
  readonly body?: unknown;
  readonly signal?: AbortSignal;
}

/** Sends an API request and returns the parsed JSON response. Throws `ApiError` if the request fails. */
export async function request<T>(address: string, options: RequestOptions = {}): Promise<T> {
  const { method = "GET", body, signal } = options;
  const payload = body !== undefined && {
    headers: { "content-type": "application/json" },
    body: JSON.stringify(body),
  };
  let response: Response;
  let text: string;
  try {
    response = await fetch(address, { method, ...payload, ...(signal && { signal }) });
    text = await response.text();
  } catch (error) {
    if (signal?.aborted) throw error;
    throw new ApiError(0, [unreachable]);
  }
  const json = parse(text);
  if (response.ok && json !== undefined) return json as T;
  const { problems } = (json ?? {}) as { problems?: readonly ProblemText[] };
  throw new ApiError(
    response.status,
    problems?.length ? problems : [unexpectedStatus(response.status)],
  );
}

const unreachable: ProblemText = {
  what: "The agent is unreachable",
  fix: "No change was confirmed. Check the result after the dashboard reconnects",
};

function unexpectedStatus(status: number): ProblemText {
  return { what: `The agent returned HTTP status ${status} without details` };
}

function parse(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}
