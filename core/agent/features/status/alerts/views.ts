import type { ReceiverSpec } from "../../../../store/mod.ts";

/** Who is told of causes, and how. */
export type Receiver = ReceiverSpec;

export interface ReceiverView extends Receiver {
  /** How many news it is still to be told. */
  readonly waiting: number;
  /** When it got its last message, RFC 3339. */
  readonly sent?: string;
  /** Why the last attempt to send has failed. */
  readonly why?: string;
}

/** What an agent does to tell people of what they have to fix. */
export interface AlertUseCases {
  list(): Promise<ReceiverView[]>;
  /** Adds a receiver, or replaces the one of its name. */
  add(receiver: Receiver): Promise<ReceiverView>;
  remove(name: string): Promise<void>;
  /** Sends a message from this host at once, and fails where that does. */
  test(name: string): Promise<void>;
}
