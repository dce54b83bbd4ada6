/**
 * Withdraws DNS names from the networks that are being removed from this host. Containers use such a network until they restart, but
 * its own item only has removal steps. So a network that stays does the work, from its property `former_networks`.
 */
import { Host, Item, Json, Step } from "../../plugin-pdk/assemblyscript/mod";
import { linesOf, podmanLines } from "./aardvark";
import { LocalNames } from "./local_names";
import { podmanName } from "./names";
import { remoteNamesCommand, remoteNamesPath } from "./remote_names";

export class FormerNames {
  private readonly local: LocalNames;
  private readonly path: string;
  /** Empty if the file of remote names needs no change. */
  private lines: string[] = [];

  constructor(private readonly item: Item, host: Host, private readonly former: Json) {
    const network = former.at("network_name").asText();
    this.local = new LocalNames(item, host, network);
    this.path = remoteNamesPath(host, former.at("name").asText());
    // Without a container, the network may be removed at any moment, and a step could recreate its files.
    if (podmanLines(host, network).length > 0) this.observe();
  }

  private observe(): void {
    const former = this.former;
    this.local.observeDraining(former.at("draining").asList());
    const gone = former.at("gone").asTexts().map<string>((name: string): string =>
      podmanName(name)
    );
    const left = former.at("left").asTexts();
    for (let i = 0; i < left.length; i++) gone.push(`${left[i]}.${this.item.service}`);
    const found = linesOf(this.path);
    const kept: string[] = [];
    for (let i = 0; i < found.length; i++) {
      const names = found[i].slice(found[i].lastIndexOf(" ") + 1).split(",");
      if (!gone.includes(names[0])) kept.push(found[i]);
    }
    if (kept.length < found.length) this.lines = kept;
  }

  /** Appends the steps. Each network that stays requests the same steps, which the agent merges. */
  withdraw(after: string[]): void {
    const id = this.former.at("id").asText();
    this.local.withhold(after, id);
    if (this.lines.length == 0) return;
    new Step(`publish names of ${id}`, this.item.id, `update the DNS names of other hosts on ${id}`)
      .needingAll(after).exec(remoteNamesCommand(this.path, this.lines));
  }
}

/** Reads the host, so it must be called before the first step. */
export function observeFormerNames(item: Item, host: Host): FormerNames[] {
  const given = item.properties.find("former_networks");
  const networks: Json[] = given === null ? [] : given.asList();
  const found: FormerNames[] = [];
  for (let i = 0; i < networks.length; i++) found.push(new FormerNames(item, host, networks[i]));
  return found;
}
