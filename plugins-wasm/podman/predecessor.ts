import { Item } from "../../plugin-pdk/assemblyscript/mod";

/** The replica on this host that an item replaces in a start-first update. Without such a replica, it owns nothing. */
export class Predecessor {
  readonly owned: string[];
  /** The name under which the replica runs its image. Empty if version 0.1.0 has started the replica. */
  readonly image: string;
  /** Whether the update is an explicit restart, which selects a new image. */
  readonly isRestart: bool;

  constructor(item: Item) {
    const json = item.properties.objectOr("image_store").objectOr("replaces");
    this.owned = json.textsOr("owned", []);
    this.image = json.textOr("image", "");
    this.isRestart = json.booleanOr("isRestart", false);
  }
}
