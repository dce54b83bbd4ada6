/** Request and response types by operation name. Type-only, so that a client does not load the schemas. */

import type { declarations, Infer, RequestOf } from "../agent/mod.ts";
import type { OperationName } from "./operations.ts";

export type InputOf<Name extends OperationName> = RequestOf<typeof declarations[Name]>;

/** The response of an operation, or each event of a stream. */
export type AnswerOf<Name extends OperationName> = OwnedList<
  Infer<typeof declarations[Name]["response"]>
>;

/** The client owns a list that it has parsed, and may sort it. */
type OwnedList<T> = T extends readonly (infer Item)[] ? Item[] : T;
