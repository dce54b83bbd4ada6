/**
 * The tcp plugin reserves ports. A reservation is only a claim, and changes nothing on the host. Before a workload
 * starts, the plugin checks the listening sockets, so that a port conflict is reported with the name of the other
 * program.
 */
import {
  Answer,
  Host,
  Item,
  Json,
  panic,
  Plugin,
  Request,
  serve,
} from "../../plugin-pdk/assemblyscript/mod";
import { connect } from "./connection";
import { holderFix } from "./holder_fix";
import { findListeners, hasUncertainHolder, isAnyAddress, Listener } from "./listeners";
import { openPorts, restrictsClients } from "./open_to";
import { isHeldByReplaced } from "./replaced";
import { isHeldByWorkload } from "./port_holders";

const claimName = "port";

class Tcp extends Plugin {
  describe(): string {
    return "Reserves TCP and UDP ports";
  }

  override place(request: Request): Answer[] {
    const answers: Answer[] = [];
    for (let i = 0; i < request.items.length; i++) {
      const item = request.items[i];
      answers.push(item.kind == "edge" ? connect(item) : placePort(item, request.host));
    }
    return answers;
  }

  override reconcile(request: Request): Answer[] {
    return this.observe(request);
  }

  override observe(request: Request): Answer[] {
    const answers = observe(request);
    openPorts(request, answers);
    return answers;
  }

  /** Removes only the firewall rules, because the placer releases the claim. */
  override remove(request: Request): Answer[] {
    const answers: Answer[] = [];
    for (let i = 0; i < request.items.length; i++) answers.push(absent(request.items[i]));
    openPorts(request, answers);
    return answers;
  }
}

function absent(item: Item): Answer {
  return new Answer(item.id).phase("absent").owned([]);
}

function placePort(item: Item, host: Host): Answer {
  const answer = new Answer(item.id);
  const protocol = protocolOf(item);
  const fixed = item.properties.integerOr("port", -1);
  if (fixed >= 0) answer.claimKey(claimName, protocol, checkedPort(item, fixed).toString());
  else {
    const from = checkedPort(item, item.properties.integerOr("from", 20000));
    const to = checkedPort(item, item.properties.integerOr("to", 29999));
    if (from > to) panic(`${item.id}: "from" (${from}) is greater than "to" (${to})`);
    answer.claimRange(claimName, protocol, from, to);
  }
  if (host.mode == "system" && restrictsClients(item)) answer.requires(["open_to"]);
  return item.claims.has(claimName) ? addPortAttributes(answer, item, host.address) : answer;
}

/** Adds the number and address of a claimed port to the answer. */
function addPortAttributes(answer: Answer, item: Item, hostAddress: string): Answer {
  const bound = item.properties.textOr("address", "");
  return answer.attribute("port", Json.number(claimedPort(item) as f64))
    .attribute("address", Json.text(isAnyAddress(bound) ? hostAddress : bound));
}

function observe(request: Request): Answer[] {
  let listeners: Listener[] = [];
  let isLookedUp = false;
  const answers: Answer[] = [];
  for (let i = 0; i < request.items.length; i++) {
    const item = request.items[i];
    if (item.want == "absent") answers.push(absent(item));
    else if (item.kind == "edge") answers.push(connect(item));
    else {
      if (!isLookedUp) listeners = findListeners();
      isLookedUp = true;
      let answer = observePort(item, request, listeners);
      // A proxy's worker may exit after the listing, and pass its socket to the next worker.
      if (
        answer.json.textOr("phase", "") == "failed" &&
        hasUncertainHolder(listeners, claimedPort(item))
      ) {
        listeners = findListeners();
        answer = observePort(item, request, listeners);
      }
      answers.push(answer);
    }
  }
  return answers;
}

/** Reports a port as ready unless a program other than the reserving workload listens on it. */
function observePort(item: Item, request: Request, listeners: Listener[]): Answer {
  const port = claimedPort(item);
  const answer = addPortAttributes(new Answer(item.id), item, request.host.address)
    .owned([`claim:${protocolOf(item)}/${port}`]);
  const bound = item.properties.textOr("address", "");
  for (let i = 0; i < listeners.length; i++) {
    const each = listeners[i];
    if (each.protocol != protocolOf(item) || each.port != port) continue;
    if (!isAnyAddress(bound) && !isAnyAddress(each.address) && each.address != bound) continue;
    if (isHeldByWorkload(item, each, request.host)) continue;
    if (isHeldByReplaced(item, each, request.host)) continue;
    return answer.phase("failed", `Port ${port} is held by ${each.describe()}`)
      .fix(holderFix(item, each, request.host));
  }
  return answer.phase("ready");
}

function protocolOf(item: Item): string {
  const protocol = item.properties.textOr("protocol", "tcp");
  if (protocol != "tcp" && protocol != "udp") {
    panic(`${item.id}: protocol must be "tcp" or "udp", found "${protocol}"`);
  }
  return protocol;
}

function checkedPort(item: Item, port: i64): i64 {
  if (port < 1 || port > 65535) panic(`${item.id}: port must be in 1–65535, found ${port}`);
  return port;
}

function claimedPort(item: Item): i64 {
  return I64.parseInt(item.claims.at(claimName).asText());
}

export function call(): i32 {
  return serve(new Tcp());
}
