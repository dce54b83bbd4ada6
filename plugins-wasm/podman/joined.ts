import { Answer, Item, Json } from "../../plugin-pdk/assemblyscript/mod";
import { ContainerFile } from "./container_file";

const attribute = "joined";

/**
 * Reports the podman networks and the pod's unit that an item's unit names. While the item waits for its turn in an update,
 * they can differ from the networks and the pod in the graph.
 */
export function reportJoined(answer: Answer, item: Item, form: ContainerFile): void {
  const words = form.text.split("\n").join(" ").split('"').join("").split(" ");
  const prefixes = ["Network=", "--network=", "Requisite="];
  const joined: string[] = [];
  for (let i = 0; i < words.length; i++) {
    const at = words[i].indexOf("=") + 1;
    const word = words[i].startsWith("PodmanArgs=") ? words[i].substring(at) : words[i];
    for (let k = 0; k < prefixes.length; k++) {
      if (word.startsWith(prefixes[k])) {
        joined.push(word.substring(prefixes[k].length).split(":")[0]);
      }
    }
  }
  // An empty list is reported too, because a missing attribute means that the networks are unknown.
  if (form.text != "" || item.attributes.has(attribute)) {
    answer.attribute(attribute, Json.texts(joined));
  }
}
