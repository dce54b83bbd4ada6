import { Json, parseJson } from "../../plugin-pdk/assemblyscript/mod";
import { noSuchContainer, probe } from "../_shared/probe";

/** Looks up a podman container for `khutulun adopt`. Returns `null` if no container has that name. */
export function findPodmanContainer(name: string): Json | null {
  const result = probe(["podman", "container", "inspect", "--", name], noSuchContainer);
  if (!result.isOk) return null;
  const container = parseJson(result.stdout).asList()[0];
  const state = container.at("State");
  return Json.object()
    .set("name", container.at("Name"))
    .set("pid", state.at("Pid"))
    .set("since", state.at("StartedAt"))
    .set("ports", Json.texts(publishedPorts(container.at("NetworkSettings").find("Ports"))))
    .setText("cgroup", `libpod-${container.at("Id").asText()}`);
}

/** Converts podman's `{"80/tcp": [{"HostPort": "8080"}]}` to `["tcp/8080"]`. */
function publishedPorts(mappings: Json | null): string[] {
  const ports: string[] = [];
  if (mappings === null || mappings.isNull) return ports;
  const containerPorts = mappings.keys();
  for (let i = 0; i < containerPorts.length; i++) {
    const bindings = mappings.find(containerPorts[i]);
    if (bindings === null || bindings.isNull) continue;
    const protocol = containerPorts[i].split("/")[1];
    const list = bindings.asList();
    for (let j = 0; j < list.length; j++) {
      ports.push(`${protocol}/${list[j].at("HostPort").asText()}`);
    }
  }
  return ports;
}
