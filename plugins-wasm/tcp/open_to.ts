import {
  Answer,
  callPlugin,
  Item,
  Json,
  JsonKind,
  Request,
} from "../../plugin-pdk/assemblyscript/mod";

/** Resource prefix for the rules that the firewall plugin has added. */
const rule = "rule:";

/**
 * Calls the firewall plugin for ports that have or had `open_to`, and merges its answers. No rules are added while
 * another program holds the port, because they could lock users out of a service such as sshd.
 *
 * @param answers The items' answers so far, in the order of the items.
 */
export function openPorts(request: Request, answers: Answer[]): void {
  const given: Json[] = [];
  for (let i = 0; i < request.items.length; i++) {
    const item = request.items[i];
    const isHeld = answers[i].json.textOr("phase", "") == "failed";
    if (item.kind == "instance" && (hasOpenTo(item) && !isHeld || hasRules(item))) {
      given.push(Json.object().setText("id", item.id));
    }
  }
  if (given.length == 0) return;
  const found = callPlugin("firewall", request.verb, given).at("items").asList();
  for (let i = 0; i < found.length; i++) {
    const id = found[i].at("id").asText();
    for (let a = 0; a < answers.length; a++) {
      if (answers[a].json.at("id").asText() == id) mergeAnswer(answers[a], found[i]);
    }
  }
}

/**
 * Whether a port restricts its clients, which needs nftables. Derived types are skipped, as they may use `open_to`
 * differently.
 */
export function restrictsClients(item: Item): bool {
  if (!hasOpenTo(item) || item.types[0] != "org.khutulun:1.0::Port") return false;
  return !item.properties.at("open_to").asTexts().includes("all");
}

function hasOpenTo(item: Item): bool {
  const openTo = item.properties.find("open_to");
  return item.want != "absent" && openTo !== null && openTo.kind == JsonKind.List;
}

function hasRules(item: Item): bool {
  for (let i = 0; i < item.owned.length; i++) if (item.owned[i].startsWith(rule)) return true;
  return false;
}

/** Merges the firewall's answer into the port's answer. A port conflict takes priority over a firewall problem. */
function mergeAnswer(answer: Answer, found: Json): void {
  const phase = found.at("phase").asText();
  if (answer.json.at("phase").asText() == "ready" && phase != "ready") {
    answer.phase(phase, found.textOr("why", ""));
    if (found.has("fix")) answer.fix(found.at("fix").asText());
  }
  answer.owned(answer.json.at("owned").asTexts().concat(found.at("owned").asTexts()));
}
