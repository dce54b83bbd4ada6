import { Item, Json } from "../../plugin-pdk/assemblyscript/mod";
import { healthAttribute } from "./health";
import { isJob, mayExit } from "./job";
import { isPod } from "./pod_members";

/** The facts about a container's current run that follow from its unit. They decide whether podman must be queried. */
export class ContainerRun {
  /** The container has exited with code 0, and still counts as ready. */
  readonly hasExited: bool;
  /** The container has started since the last observation. */
  readonly isNew: bool;
  readonly mayHaveCheck: bool;
  /** The health status to report without a successful inspection. An empty status ends the agent's polling. */
  readonly fallbackHealth: string;

  /** @param observed The process plugin's answer for the item. */
  constructor(item: Item, observed: Json) {
    const before = item.attributes;
    const now = observed.objectOr("attributes");
    const isReady = item.want == "running" && observed.textOr("phase", "") == "ready" &&
      !isPod(item);
    const hasExited = isReady && mayExit(item) && !now.has("pid");
    const isNew = isReady &&
      (!before.has("image_id") || before.integerOr("pid", 0) != now.integerOr("pid", 0));
    this.hasExited = hasExited;
    this.isNew = isNew;
    const lastHealth = before.textOr(healthAttribute, "");
    const mayHaveCheck = isReady && !isJob(item) && !hasExited && (isNew || lastHealth.length > 0);
    this.mayHaveCheck = mayHaveCheck;
    this.fallbackHealth = !mayHaveCheck ? "" : isNew ? "unknown" : lastHealth;
  }
}
