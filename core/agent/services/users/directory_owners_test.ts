import { deepEqual } from "node:assert/strict";
import { item, relation } from "../../../../tests/support/plugins/plugin_requests.ts";
import { directoryUses } from "./directory_owners.ts";
import { withRunAs } from "./run_as.ts";
import { serviceUserOf } from "./service_user.ts";

const typesOf = (name, ...bases) =>
  [`1.1::${name}`, `1.0::${name}`, ...bases].map((each) => `org.khutulun:${each}`);

const kinds = {
  process: ["Process", {}],
  mapped: ["Container", { user_namespace: true }],
  plain: ["Container", {}],
};

/** Each user of the volume runs on a host of its own. Returns whether each host would set the owner, give it back, or leave it. */
function decisions(users, path = "/mnt/shared/team.crm/files") {
  const volume = { types: typesOf("Directory"), properties: { path, shared_volume: true } };
  const nodes = users.map((each) => {
    const [kind, access] = each.split(" ");
    const [type, properties] = kinds[kind];
    const use = { read_only: access === "reads" };
    const edges = [{
      target: "files",
      metadata: new Map(),
      properties: new Map(Object.entries(use)),
    }];
    return { types: typesOf(type, "1.0::Workload"), properties, use, edges };
  });
  const vertexOf = (node) => ({ ...node, properties: new Map(Object.entries(node.properties)) });
  const clout = {
    vertexes: new Map(
      [...nodes.entries(), ["files", volume]].map(([id, it]) => [id, vertexOf(it)]),
    ),
  };
  return nodes.map((node) => {
    const [{ isManaged, owners }] = directoryUses([
      item({ id: "files-0", namespace: "team", service: "crm", ...volume }),
      item({
        id: "app-0",
        types: node.types,
        properties: withRunAs(vertexOf(node), node.properties, serviceUserOf(70_001)),
        relations: [relation({ properties: node.use, other: { id: "files-0" } })],
      }),
    ], clout);
    return isManaged ? owners.length > 0 ? "set" : "give back" : "leave";
  });
}

Deno.test("the hosts of a shared volume's users agree on its owner", () => {
  deepEqual(decisions(["mapped", "mapped"]), ["set", "set"]);
  deepEqual(decisions(["process", "mapped reads"]), ["set", "leave"]);
  deepEqual(decisions(["mapped", "plain reads"]), ["set", "leave"]);
  deepEqual(decisions(["process", "mapped"]), ["leave", "leave"]);
  deepEqual(decisions(["plain", "plain"]), ["give back", "give back"]);
  deepEqual(decisions(["process"], "/mnt/shared/www/files"), ["leave"]);
});
