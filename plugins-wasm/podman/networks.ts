import {
  Answer,
  callPlugin,
  Drift,
  Finding,
  Json,
  Plugin,
  Request,
} from "../../plugin-pdk/assemblyscript/mod";
import { checkPodman } from "./doctor";
import { findPathDrift } from "./drift/find_drift";
import { elasticSuffix } from "./elastic_segment";
import { podmanName } from "./names";
import { Network, networkPrefix } from "./podman_network";
import { networkType } from "./network";

/**
 * Handles Network items, and delegates all other items to the wrapped plugin. A network's existence is rechecked only
 * if a container on it is not running, because only an unused network can be pruned.
 */
export class WithNetworks extends Plugin {
  constructor(private readonly inner: Plugin) {
    super();
  }

  describe(): string {
    return this.inner.describe();
  }

  override doctor(request: Request): Finding[] {
    return checkPodman(request);
  }

  override findDrift(request: Request): Drift {
    return findPathDrift(request);
  }

  override place(request: Request): Answer[] {
    const networks = takeNetworks(request);
    const answers = request.items.length > 0 ? this.inner.place(request) : [];
    for (let i = 0; i < networks.length; i++) answers.push(networks[i].place());
    return answers;
  }

  override reconcile(request: Request): Answer[] {
    const networks = takeNetworks(request);
    for (let i = 0; i < networks.length; i++) networks[i].observe(request.items);
    const answers = request.items.length > 0 ? this.inner.reconcile(request) : [];
    for (let i = 0; i < networks.length; i++) networks[i].create();
    callSystemd("remove", networks.filter((each: Network) => each.isShrinking));
    return answers.concat(report("reconcile", networks));
  }

  override observe(request: Request): Answer[] {
    const networks = takeNetworks(request);
    for (let i = 0; i < networks.length; i++) networks[i].isolation.observe();
    const answers = request.items.length > 0 ? this.inner.observe(request) : [];
    return answers.concat(report("observe", networks));
  }

  override remove(request: Request): Answer[] {
    const networks = takeNetworks(request);
    for (let i = 0; i < networks.length; i++) networks[i].observeRemoval();
    const answers = request.items.length > 0 ? this.inner.remove(request) : [];
    const units = callSystemd("remove", networks);
    for (let i = 0; i < networks.length; i++) {
      const id = networks[i].item.id;
      answers.push(networks[i].remove(units.has(id) ? units.get(id) : null));
    }
    return answers;
  }

  override interact(request: Request): Answer[] {
    takeNetworks(request);
    return request.items.length > 0 ? this.inner.interact(request) : [];
  }

  override logs(request: Request): Answer[] {
    takeNetworks(request);
    return request.items.length > 0 ? this.inner.logs(request) : [];
  }
}

/**
 * Removes the networks from the request and returns them. A network that is being removed may have no type, so
 * ownership counts too.
 */
function takeNetworks(request: Request): Network[] {
  const networks: Network[] = [];
  for (let i = request.items.length - 1; i >= 0; i--) {
    const item = request.items[i];
    const resource = networkPrefix + podmanName(item.name);
    const isOwner = item.owns(resource) || item.owns(resource + elasticSuffix);
    if (!item.types.includes(networkType) && !isOwner) continue;
    networks.push(new Network(item, request.host));
    request.items.splice(i, 1);
  }
  return networks.reverse();
}

function report(verb: string, networks: Network[]): Answer[] {
  const units = callSystemd(verb, networks.filter((each: Network) => !each.isShrinking));
  const answers: Answer[] = [];
  for (let i = 0; i < networks.length; i++) {
    const id = networks[i].item.id;
    answers.push(networks[i].report(units.has(id) ? units.get(id) : null));
  }
  return answers;
}

/** Calls the systemd plugin for the units of cross-host networks, and returns its answers by item id. */
function callSystemd(verb: string, networks: Network[]): Map<string, Json> {
  const found = new Map<string, Json>();
  const given: Json[] = [];
  for (let i = 0; i < networks.length; i++) {
    const properties = networks[i].unitProperties();
    if (properties === null) continue;
    given.push(Json.object().setText("id", networks[i].item.id).set("properties", properties));
  }
  if (given.length == 0) return found;
  const answers = callPlugin("systemd", verb, given).at("items").asList();
  for (let i = 0; i < answers.length; i++) found.set(answers[i].at("id").asText(), answers[i]);
  return found;
}
