/**
 * The label is a cluster name that precedes every packet and stream, so that clusters on one network stay separate. It
 * is not secret. With encryption, it is also authenticated.
 */
import { fail } from "../../base/mod.ts";
import { bounds } from "./bounds.ts";
import { concatBytes, sameBytes } from "./bytes.ts";
import { malformed, otherCluster } from "./malformed.ts";
import { messageType } from "./message.ts";
import { utf8 } from "./msgpack.ts";
import type { ByteReader } from "./reader.ts";

/** Encodes a label. Throws if it is too long. */
export function labelBytes(label: string): Uint8Array {
  const bytes = utf8(label);
  if (bytes.length > bounds.labelBytesMax) {
    fail("GOSSIP_SETTING_INVALID", {
      what: `Cannot use the gossip label "${label}"`,
      why: `It has ${bytes.length} bytes, the limit is ${bounds.labelBytesMax}`,
      fix: "Choose a shorter label",
    });
  }
  return bytes;
}

/** Returns the label header, which is empty if the label is empty. */
export function labelHeader(label: Uint8Array): Uint8Array {
  if (label.length === 0) return label;
  return concatBytes(Uint8Array.of(messageType.label, label.length), label);
}

/** Options for checking the label of incoming data. */
export interface LabelCheck {
  readonly label: Uint8Array;
  /** Set if a proxy strips labels. Incoming data must then have no label, and is assumed to belong to this cluster. */
  readonly skipLabelCheck?: boolean;
}

/** Consumes the label header. Throws if the label is not the expected one. */
export function takeLabel(reader: ByteReader, check: LabelCheck): void {
  const hasLabel = reader.peek() === messageType.label;
  if (check.skipLabelCheck) {
    if (hasLabel) otherCluster("it has an unexpected label");
    return;
  }
  if (!hasLabel) {
    if (check.label.length > 0) otherCluster("it has no label");
    return;
  }
  reader.byte();
  const length = reader.byte();
  if (length === 0) malformed("its label is empty");
  if (!sameBytes(reader.take(length), check.label)) {
    otherCluster("it has the label of another cluster");
  }
}
