import { fail, type Json, type JsonObject, ProblemError } from "../../base/mod.ts";
import { parseData, writeYaml } from "../../yaml/mod.ts";
import { withChecksum } from "./checksum.ts";
import { type StateDocument, stateFormat } from "../schemas/documents.ts";

/** Encodes and decodes one kind of document. */
export interface SpecCodec<Spec> {
  readonly kind: string;
  encode(spec: Spec): JsonObject;
  decode(json: JsonObject): Spec;
}

/** Returns the identity codec, for a spec that is plain JSON. */
export function plainCodec<Spec>(kind: string): SpecCodec<Spec> {
  return {
    kind,
    encode: (spec) => spec as unknown as JsonObject,
    decode: (json) => json as unknown as Spec,
  };
}

/** Serialises a document. The envelope comes first, so that a reader of the file sees its kind at the top. */
export function formatDocument<Spec>(
  codec: SpecCodec<Spec>,
  document: StateDocument<Spec>,
): string {
  const { format, kind, generation, epoch, writer, spec } = document;
  const json = { format, kind, generation, epoch, writer, spec: codec.encode(spec) };
  return withChecksum(writeYaml(json));
}

/** Parses a document. Invalid text throws a `STATE_…` problem that names the file. */
export function parseDocument<Spec>(
  codec: SpecCodec<Spec>,
  text: string,
  path: string,
): StateDocument<Spec> {
  const json = parseObject(text, path);
  const { format, kind, generation, epoch, writer, spec } = json;
  checkFormat(format, path);
  if (kind !== codec.kind || typeof generation !== "number" || typeof epoch !== "number") {
    damaged(
      path,
      `The file is not a document of kind "${codec.kind}" with a generation and an epoch`,
    );
  }
  if (!isObject(writer) || !isObject(spec)) damaged(path, "Its writer or its spec is missing");
  return {
    format: format as number,
    kind,
    generation,
    epoch,
    writer: writer as unknown as StateDocument<Spec>["writer"],
    spec: decodeSpec(codec, spec, path),
  };
}

/** Parses a YAML map, or throws `STATE_DAMAGED`. */
export function parseObject(text: string, path: string): JsonObject {
  let json: Json;
  try {
    json = parseData(text, path);
  } catch (error) {
    if (!(error instanceof ProblemError)) throw error;
    return damaged(path, "It is not well-formed YAML", error.problem);
  }
  return isObject(json) ? json : damaged(path, "It does not contain a map");
}

/** Rejects a document in a newer format, because rewriting it could lose fields that this version does not know. */
export function checkFormat(format: Json | undefined, path: string): void {
  if (typeof format !== "number") damaged(path, "Its format version is missing");
  if (format <= stateFormat) return;
  fail("STATE_FORMAT_NEWER", {
    what: `Cannot read "${path}": its format is ${format}`,
    where: { subject: path },
    why: `This version reads formats up to ${stateFormat}`,
    fix: "Upgrade khutulun on this host",
  });
}

/** Throws `STATE_DAMAGED` for a file that Khutulun cannot have written. */
export function damaged(path: string, why: string, cause?: ProblemError["problem"]): never {
  fail("STATE_DAMAGED", {
    what: `Cannot read "${path}": the file is damaged`,
    where: { subject: path },
    why,
    fix: "It was edited by hand, or the disk is failing: restore a copy, or move the file away " +
      "to return to the generation before it",
    cause,
  });
}

/** Decodes a document's spec. Throws `STATE_DAMAGED` if the codec rejects the spec. */
export function decodeSpec<Spec>(codec: SpecCodec<Spec>, spec: JsonObject, path: string): Spec {
  try {
    return codec.decode(spec);
  } catch (error) {
    if (!(error instanceof ProblemError)) throw error;
    return damaged(path, error.problem.what, error.problem);
  }
}

function isObject(json: Json | undefined): json is JsonObject {
  return typeof json === "object" && json !== null && !Array.isArray(json);
}

/** Reads the epoch from the envelope at the top of a document, without parsing the rest. */
export function epochOf(text: string, path: string): number {
  const epoch = /^epoch: (\d+)$/m.exec(text.slice(0, 1_000))?.[1];
  return epoch === undefined ? damaged(path, "Its epoch is missing") : Number(epoch);
}

/** Whether an error reports a damaged document. */
export function isDamaged(error: unknown): error is ProblemError {
  return error instanceof ProblemError && error.problem.code === "STATE_DAMAGED";
}

/** A `catch` handler that treats a damaged document as missing, so that the other documents can still be read. */
export function skipDamaged(error: unknown): undefined {
  if (!isDamaged(error)) throw error;
}
