/** The declaration of an API operation. Its method and path are in `core/api/operations.ts`. */

import type { z } from "zod";
import type { ServiceRef } from "../../../base/mod.ts";
import type { PeerHandlers } from "../members/peers.ts";
import type { Access, Permissions } from "./access.ts";
import type { Infer } from "./schemas.ts";

/** Information about the caller, which the API server passes to each handler. */
export interface CallContext extends Permissions {
  /** The caller's name in the audit log, such as `admin:root`. */
  readonly by: string;
  readonly role: "administrator" | "reader";
  /** The caller's certificate, if the caller is a remote context. */
  readonly context?: CallingContext;
  /** Adds facts to the request's audit entry. `name` completes a subject that the path does not name. */
  audit(facts: { readonly name?: string; readonly [key: string]: unknown }): void;
  /** Whether the caller may see the input values of the service in a request's path. */
  seesValues(path: { readonly namespace: string; readonly name: string }): Promise<boolean>;
  /** The request arrived on the agent's Unix socket. */
  readonly isLocal: boolean;
  /** Returns the handlers for requests from other agents. */
  peer(): PeerHandlers;
}

/** Identifies one certificate among the certificates with the same name. */
export interface CallingContext {
  readonly name: string;
  readonly notBeforeMs: number;
}

type Part<Key extends string, Schema> = Schema extends z.ZodType
  ? { readonly [K in Key]: Infer<Schema> }
  : unknown;
type Request<Path, Query, Body> = Part<"path", Path> & Part<"query", Query> & Part<"body", Body>;

/** Logs, metrics and WebSocket operations have neither `handle` nor `stream`: the API server adapts them to their transports. */
interface Operation<Handlers, Path, Query, Body, Response, Input = Request<Path, Query, Body>> {
  readonly access: Access;
  readonly path?: Path;
  readonly query?: Query;
  readonly body?: Body;
  /** The response, or each event of a stream. */
  readonly response: Response;
  /** The response contains plans. The server adds a readable text to each step. */
  readonly hasPlans?: true;
  /** An error in the response's `problems` means that nothing was changed, so the server sends an error status. */
  readonly failsOnErrors?: true;
  /** A valid request for the API tests. Required only if the default path parameters and an empty body are not valid. */
  readonly example?: object;
  /** Removes input values from the response, for a caller who lacks the rights of a reader in the path's namespace. */
  readonly hideInputs?: (response: NoInfer<Infer<Response>>) => NoInfer<Infer<Response>>;
  readonly handle?: (
    handlers: Handlers,
    request: Input,
    call: CallContext,
  ) => Promise<NoInfer<Infer<Response>>>;
  readonly stream?: (
    handlers: Handlers,
    request: Input,
    signal: AbortSignal,
    call: CallContext,
  ) => AsyncIterable<NoInfer<Infer<Response>>>;
}

type Schema = z.ZodType | undefined;
export type AnyOperation =
  & Omit<Operation<never, Schema, Schema, Schema, z.ZodType, never>, "hideInputs">
  & { readonly hideInputs?: (response: never) => unknown };

/** The validated request of a declared operation. */
export type RequestOf<Declared extends AnyOperation> = Parameters<
  NonNullable<Declared["handle"]>
>[1];

/** Returns a function that declares an operation on `Handlers`, and infers the handler's types from the schemas. */
export function operationFactory<Handlers>() {
  return <
    Response extends z.ZodType,
    Path extends Schema = undefined,
    Query extends Schema = undefined,
    Body extends Schema = undefined,
  >(
    operation: Operation<Handlers, Path, Query, Body, Response>,
  ): Operation<Handlers, Path, Query, Body, Response> => operation;
}

/** Returns the named methods as a plain object of bound functions. */
export function bindMethods<Owner extends Record<Name, CallableFunction>, Name extends keyof Owner>(
  owner: Owner,
  ...names: Name[]
): Pick<Owner, Name> {
  const entries = names.map((
    name,
  ) => [name, (owner[name] as unknown as () => unknown).bind(owner)]);
  return Object.fromEntries(entries);
}

export function refOf(path: { readonly namespace: string; readonly name: string }): ServiceRef {
  return { namespace: path.namespace, service: path.name };
}
