/**
 * Deferred teardowns: a moved source keeps its grant at its former address until the old replica has stopped.
 *
 * 1. The agent lists the addresses of the old replicas that still serve in the property `serving_addresses`.
 * 2. If the stored teardown is for a listed address, the teardown is kept in the teardown file, and only the new setup runs.
 * 3. When the address is no longer listed, the teardown runs. The setup then runs again, because the teardown may have undone it.
 */
import { Item, Json } from "../../plugin-pdk/assemblyscript/mod";
import { formerKey, OperationsFolder } from "./folder";

const undoing = "remove_source";
const namePrefix = "remove_source for ";

/** Returns the address in the name of a deferred teardown, or an empty string for any other operation. */
export function formerAddressIn(name: string): string {
  return name.startsWith(namePrefix) ? name.substring(namePrefix.length) : "";
}

export class FormerSources {
  /** By address: the stored `call`, and the marker of the `setup` that the call undoes. */
  private readonly entries: Map<string, Json> = new Map();
  private readonly serving: string[];

  /** `current` is the teardown of the desired setup, or `null` if the item has none. */
  constructor(item: Item, folder: OperationsFolder, current: Json | null) {
    const isRunning = item.kind == "edge" && item.want == "running";
    this.serving = isRunning ? item.properties.textsOr("serving_addresses", []) : [];
    const stored = folder.teardown.objectOr(formerKey);
    const addresses = stored.keys();
    const desired = isRunning && current !== null ? current.toString() : "";
    for (let i = 0; i < addresses.length; i++) {
      const entry = stored.at(addresses[i]);
      // If the source has moved back, its setup is current again.
      if (entry.at("call").toString() != desired) this.entries.set(addresses[i], entry);
    }
    this.deferStored(folder);
  }

  /** Defers the stored teardown if its replica still serves. */
  private deferStored(folder: OperationsFolder): void {
    const call = folder.teardown.find(undoing);
    if (call === null) return;
    const address = call.at("variables").textOr("SOURCE_ADDRESS", "");
    const setup = call.at("after").asText();
    if (!this.serving.includes(address) || !folder.hasBegun(setup) || folder.isUndone(undoing)) {
      return;
    }
    const entry = Json.object().set("call", call).setText("setup", folder.markOf(setup));
    this.entries.set(address, entry);
  }

  /** Whether the teardown of the setup with this marker is deferred. */
  defers(mark: string): bool {
    const entries = this.entries.values();
    for (let i = 0; i < entries.length; i++) {
      if (entries[i].at("setup").asText() == mark) return true;
    }
    return false;
  }

  /** Returns the names of the deferred teardowns whose replicas have stopped. */
  due(): string[] {
    const due: string[] = [];
    const addresses = this.entries.keys();
    for (let i = 0; i < addresses.length; i++) {
      if (!this.serving.includes(addresses[i])) due.push(namePrefix + addresses[i]);
    }
    return due;
  }

  /** Removes a deferred teardown from the list, and returns its call. */
  take(address: string): Json {
    const call = this.entries.get(address).at("call");
    this.entries.delete(address);
    return call;
  }

  /** Returns the content of a teardown file with the current list of deferred teardowns. */
  addedTo(teardown: Json): Json {
    const all = Json.object();
    const names = teardown.keys();
    for (let i = 0; i < names.length; i++) {
      if (names[i] != formerKey) all.set(names[i], teardown.at(names[i]));
    }
    const former = Json.object();
    const addresses = this.entries.keys();
    for (let i = 0; i < addresses.length; i++) {
      former.set(addresses[i], this.entries.get(addresses[i]));
    }
    return addresses.length > 0 ? all.set(formerKey, former) : all;
  }
}
