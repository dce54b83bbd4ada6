import { fail } from "../../base/mod.ts";
import { sameBytes } from "./bytes.ts";

/** Limits the keyring's size, because every key may be tried on every packet (memberlist has no limit). */
const keysMax = 16;

/**
 * The gossip encryption keys. The first key is the primary key, which encrypts. All keys are tried for decryption.
 *
 * To rotate, `add` the new key on every member, then `use` it on every member, then `remove` the old key.
 */
export class Keyring {
  #keys: readonly Uint8Array[];

  /** The first key becomes the primary key. */
  constructor(keys: readonly Uint8Array[]) {
    if (keys.length === 0) invalid("the keyring is empty", "Set at least one key");
    this.#keys = [];
    for (const key of keys) this.add(key);
  }

  get primary(): Uint8Array {
    return this.#keys[0];
  }

  /** All keys, in the order in which they are tried for decryption. */
  get keys(): readonly Uint8Array[] {
    return this.#keys;
  }

  /** Appends a key, unless the keyring already has it. */
  add(key: Uint8Array): void {
    if (![16, 24, 32].includes(key.length)) {
      invalid(`it has ${key.length} bytes`, "Give 16, 24 or 32 bytes (AES-128, AES-192, AES-256)");
    }
    if (this.#has(key)) return;
    if (this.#keys.length >= keysMax) {
      invalid(`the keyring already has ${keysMax} keys`, "Remove keys that are no longer in use");
    }
    this.#keys = [...this.#keys, key.slice()];
  }

  /** Makes an installed key the primary key. */
  use(key: Uint8Array): void {
    if (!this.#has(key)) invalid("it is not in the keyring", "Add it on every member first");
    this.#keys = [key.slice(), ...this.#without(key)];
  }

  /** Removes a key. Throws for the primary key, and ignores an unknown key. */
  remove(key: Uint8Array): void {
    if (sameBytes(key, this.primary)) invalid("it is the primary key", "Use another key first");
    this.#keys = this.#without(key);
  }

  #has(key: Uint8Array): boolean {
    return this.#keys.some((each) => sameBytes(each, key));
  }

  #without(key: Uint8Array): Uint8Array[] {
    return this.#keys.filter((each) => !sameBytes(each, key));
  }
}

function invalid(why: string, fix: string): never {
  fail("GOSSIP_KEY_INVALID", { what: "Cannot use the gossip key", why, fix });
}
